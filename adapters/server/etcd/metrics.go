package etcd

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"

	"nines/adapters/host"
)

// metrics returns etcd's own metrics of a node, by name and labels. They need no login.
func (s *Server) metrics(ctx context.Context, at host.Place) (map[string]int64, error) {
	r, err := s.httpGet(ctx, at, "/metrics")
	if err != nil {
		return nil, err
	}
	defer r.Body.Close()
	if r.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("status %d", r.StatusCode)
	}
	all := make(map[string]int64)
	lines := bufio.NewScanner(io.LimitReader(r.Body, 16<<20))
	for lines.Scan() {
		name, text, _ := strings.Cut(lines.Text(), " ")
		if !strings.HasPrefix(name, "etcd_") {
			continue
		}
		if value, err := strconv.ParseFloat(text, 64); err == nil {
			all[name] = int64(value)
		}
	}
	return all, lines.Err()
}
