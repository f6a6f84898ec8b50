package servicetest_test

import (
	"context"
	"fmt"
	"io"
	"net/rpc"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"nines/bench/servicetest"
)

// Store is a service of one node, with a file for each key.
type Store struct {
	mu  sync.Mutex
	dir string
}

func (s *Store) Put(pair [2]string, _ *bool) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	next := filepath.Join(s.dir, "next")
	if err := os.WriteFile(next, []byte(pair[1]), 0o600); err != nil {
		return err
	}
	return os.Rename(next, filepath.Join(s.dir, pair[0]))
}

func (s *Store) Get(key string, value *string) error {
	text, err := os.ReadFile(filepath.Join(s.dir, key))
	if os.IsNotExist(err) {
		return nil
	}
	*value = string(text)
	return err
}

func start(n servicetest.Node) (io.Closer, error) {
	server := rpc.NewServer()
	if err := server.Register(&Store{dir: n.Dir}); err != nil {
		return nil, err
	}
	listener, err := n.Listen("tcp", ":7000")
	if err != nil {
		return nil, err
	}
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			go server.ServeConn(conn)
		}
	}()
	return listener, nil
}

type client struct{ *rpc.Client }

func connect(node string, dial servicetest.Dialer) (servicetest.Client, error) {
	conn, err := dial(context.Background(), "tcp", node+":7000")
	if err != nil {
		return nil, err
	}
	return client{rpc.NewClient(conn)}, nil
}

func (c client) Get(_ context.Context, key string) (value string, err error) {
	err = c.Call("Store.Get", key, &value)
	return value, err
}

func (c client) Put(_ context.Context, key, value string) error {
	return c.Call("Store.Put", [2]string{key, value}, new(bool))
}

// This searches for crashes that make the store lose a write.
func Example() {
	store := servicetest.Service{Start: start, Client: connect, Scenario: "nodes: 1", SearchFor: time.Second}
	var failed bool
	testing.Benchmark(func(b *testing.B) { // in a test file, pass the *testing.T of your test
		servicetest.Explore(b, store, "crash")
		failed = b.Failed()
	})
	fmt.Println("found a bug:", failed)
	// Output: found a bug: false
}
