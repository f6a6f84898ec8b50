package servicetest_test

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/rpc"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"nines/bench/servicetest"
)

// joinOnce joins the first node, unless an earlier start did. Call it in Start. After an error, close the node and
// return the error, and Start is called again.
func joinOnce(n servicetest.Node, join func(first string) error) error {
	joined := filepath.Join(n.Dir, "joined")
	if _, err := os.Stat(joined); err == nil || n.Name == n.Peers[0] {
		return nil
	}
	if err := join(n.Peers[0]); err != nil {
		return err
	}
	return os.WriteFile(joined, nil, 0o600)
}

// dialHTTP is rpc.DialHTTP with a dialer. On the server, replace the global rpc.HandleHTTP with
// mux.Handle(rpc.DefaultRPCPath, server).
func dialHTTP(dial func(context.Context, string, string) (net.Conn, error), address string) (*rpc.Client, error) {
	conn, err := dial(context.Background(), "tcp", address)
	if err != nil {
		return nil, err
	}
	fmt.Fprintf(conn, "CONNECT %s HTTP/1.0\n\n", rpc.DefaultRPCPath)
	if _, err := http.ReadResponse(bufio.NewReader(conn), &http.Request{Method: "CONNECT"}); err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	return rpc.NewClient(conn), nil
}

// A mutex replaces sync.Mutex without stopping virtual time. Create it with make(mutex, 1) when the node starts.
type mutex chan struct{}

func (m mutex) Lock()   { m <- struct{}{} }
func (m mutex) Unlock() { <-m }

func TestGuideJoinsOnce(t *testing.T) {
	n := servicetest.Node{Name: "n2", Peers: []string{"n1", "n2"}, Dir: t.TempDir()}
	down := errors.New("n1 is down")
	for i, start := range []struct{ response, want error }{{down, down}, {nil, nil}, {down, nil}} {
		if err := joinOnce(n, func(string) error { return start.response }); !errors.Is(err, start.want) {
			t.Errorf("start %d: %v, want %v", i+1, err, start.want)
		}
	}
}

func TestGuideDialsHTTP(t *testing.T) {
	server := rpc.NewServer()
	web := httptest.NewServer(server)
	defer web.Close()
	c, err := dialHTTP(new(net.Dialer).DialContext, web.Listener.Addr().String())
	if err := errors.Join(err, server.Register(&Store{dir: t.TempDir()})); err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if err := (client{c}).Put(t.Context(), "k", "v"); err != nil {
		t.Error(err)
	}
}

func TestGuideMutexKeepsVirtualTime(t *testing.T) {
	synctest.Test(t, func(*testing.T) {
		m := make(mutex, 1)
		m.Lock()
		time.AfterFunc(time.Hour, m.Unlock)
		m.Lock()
	})
}
