package patroni

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"time"

	"nines/adapters/host"
)

// Transfer implements [nines/adapters/server.Transferrer] with the request that patronictl switchover
// sends.
func (s *Server) Transfer(ctx context.Context, from, to host.Place) error {
	request := map[string]string{"leader": from.Name}
	if _, chooses := s.Switchover(); !chooses {
		request["candidate"] = to.Name
	}
	body, err := json.Marshal(request)
	if err != nil {
		return err
	}
	resp, err := callREST(ctx, http.MethodPost, from, "/switchover", body)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	// With 503, Patroni accepted the request but has not seen it succeed. The nodes' status decides.
	if resp.StatusCode == http.StatusOK || resp.StatusCode == http.StatusServiceUnavailable {
		return nil
	}
	reason, _ := io.ReadAll(io.LimitReader(resp.Body, 1<<10)) // if the body cannot be read, the HTTP status is enough for the error
	return fmt.Errorf("the switchover was refused with %s: %s", resp.Status, bytes.TrimSpace(reason))
}

// Switchover returns a timeout that allows for three runs of Patroni's main loop. With synchronous
// replication Patroni chooses the successor, because only a synchronous standby may take over.
func (s *Server) Switchover() (timeout time.Duration, choosesSuccessor bool) {
	return max(3*s.LoopWait, 15*time.Second), s.Replication == Synchronous
}

// callREST sends a request to a node's Patroni, on a connection of its own.
func callREST(ctx context.Context, method string, at host.Place, path string, body []byte) (*http.Response, error) {
	req, err := http.NewRequestWithContext(ctx, method, "http://"+at.ClientAt(restPort)+path, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	client := http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	return client.Do(req)
}
