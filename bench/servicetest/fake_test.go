package servicetest

import (
	"context"
	"io"
	"net"
	"net/rpc"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"go.uber.org/goleak"

	"nines/internal/testenv"
)

func TestMain(m *testing.M) {
	if os.Getenv(childVar) != "" {
		os.Exit(m.Run())
	}
	testenv.OmitPNG()
	goleak.VerifyTestMain(m)
}

// Files is an unreplicated store on net/rpc, with one file for each key.
type Files struct {
	node     Node
	listener net.Listener
	mu       sync.Mutex
	hooks    hooks
}

// hooks change the behavior of [Files].
type hooks struct {
	started func(*Files)
	put     func(*Files) error // runs before a write, with the mutex held
	closing func(*Files)
}

func (f *Files) Get(key string, value *string) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	text, err := os.ReadFile(filepath.Join(f.node.Dir, key))
	if *value = string(text); os.IsNotExist(err) {
		return nil
	}
	return err
}

func (f *Files) Put(pair [2]string, _ *bool) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.hooks.put != nil {
		if err := f.hooks.put(f); err != nil {
			return err
		}
	}
	next := filepath.Join(f.node.Dir, "next")
	if err := os.WriteFile(next, []byte(pair[1]), 0o600); err != nil {
		return err
	}
	return os.Rename(next, filepath.Join(f.node.Dir, pair[0]))
}

func (f *Files) Close() error {
	if f.hooks.closing != nil {
		f.hooks.closing(f)
	}
	return f.listener.Close()
}

func files(h hooks) Service {
	start := func(n Node) (io.Closer, error) {
		listener, err := n.Listen("tcp", ":1234")
		if err != nil {
			return nil, err
		}
		f, server := &Files{node: n, listener: listener, hooks: h}, rpc.NewServer()
		go func() {
			for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
				go server.ServeConn(conn)
			}
		}()
		if h.started != nil {
			h.started(f)
		}
		return f, server.Register(f)
	}
	connect := func(node string, dial Dialer) (Client, error) {
		conn, err := dial(context.Background(), "tcp", node+":1234")
		if err != nil {
			return nil, err
		}
		return rpcClient{rpc.NewClient(conn)}, nil
	}
	return Service{Start: start, Client: connect, Scenario: "nodes: 1"}
}

// An rpcClient ignores its context, as net/rpc does.
type rpcClient struct{ *rpc.Client }

func (c rpcClient) Get(_ context.Context, key string) (value string, err error) {
	err = c.Call("Files.Get", key, &value)
	return value, err
}

func (c rpcClient) Put(_ context.Context, key, value string) error {
	err := c.Call("Files.Put", [2]string{key, value}, new(bool))
	if err == rpc.ServerError(ErrRejected.Error()) {
		return ErrRejected
	}
	return err
}
