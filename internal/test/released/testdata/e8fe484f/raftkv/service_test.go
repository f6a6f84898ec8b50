package raftkv_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"nines/bench/servicetest"
	"user/raftkv"
)

var store = servicetest.Service{
	Start: func(n servicetest.Node) (io.Closer, error) {
		return raftkv.Start(raftkv.Config{Name: n.Name, Peers: n.Peers, Dir: n.Dir, Log: n.Log, Listen: n.Listen, Dial: n.Dial})
	},
	Client: func(node string, dial servicetest.Dialer) (servicetest.Client, error) {
		return client{"http://" + node + ":8080/kv/", &http.Client{Transport: &http.Transport{DialContext: dial}}}, nil
	},
	Leader:    func(node io.Closer) bool { return node.(*raftkv.Server).IsLeader() },
	SearchFor: 10 * time.Second,
}

func BenchmarkFailover(b *testing.B) { servicetest.Benchmark(b, store) }

func TestFaults(t *testing.T) { servicetest.Explore(t, store) }

type client struct {
	url  string
	http *http.Client
}

func (c client) Get(ctx context.Context, key string) (string, error) {
	return c.do(ctx, "GET", key, "")
}

func (c client) Put(ctx context.Context, key, value string) error {
	_, err := c.do(ctx, "PUT", key, value)
	return err
}

func (c client) do(ctx context.Context, method, key, value string) (string, error) {
	request, _ := http.NewRequestWithContext(ctx, method, c.url+key, strings.NewReader(value)) // the URL is valid
	response, err := c.http.Do(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	switch response.StatusCode {
	case http.StatusOK:
		return string(body), err
	case http.StatusMisdirectedRequest: // the node is not the leader
		return "", servicetest.ErrRejected
	}
	return "", fmt.Errorf("%s: %s", response.Status, body)
}
