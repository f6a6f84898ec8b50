package hashiraft_test

import (
	"fmt"
	"io"
	"net"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"nines/adapters/link"
	"nines/adapters/protocol/hashiraft"
	"nines/testbed/support/stocktest"
)

func TestAgainstNetworkTransport(t *testing.T) {
	for _, depth := range []int{hashiraft.DefaultPipeline, 1, 130} {
		t.Run(fmt.Sprint("pipeline ", depth), func(t *testing.T) {
			if testing.Short() && depth != hashiraft.DefaultPipeline {
				t.Skip("adds no coverage for the race detector")
			}
			cfg := hashiraft.DefaultConfig()
			cfg.Pipeline = depth
			open, err := hashiraft.Open(cfg)
			if err != nil {
				t.Fatal(err)
			}
			stocktest.Compare(t, stocktest.Adapter{Open: open}, func(t *testing.T, ports []*link.Endpoint) func() error {
				nodes := map[string]*raft.Raft{}
				done := make(chan struct{})
				for i, name := range stocktest.Nodes() {
					nodes[name] = startStock(t, name, ports[i], depth, done)
				}
				t.Cleanup(func() {
					// The library's pipeline can deadlock if its follower disappears, so the leader stops first.
					for _, name := range append([]string{stocktest.Leader}, stocktest.Nodes()...) {
						if err := nodes[name].Shutdown().Error(); err != nil {
							t.Error(err)
						}
					}
					close(done)
				})
				return func() error { return nodes[stocktest.Leader].Apply(make([]byte, stocktest.ValueSize), 0).Error() }
			})
		})
	}
}

func startStock(t *testing.T, name string, port *link.Endpoint, depth int, done <-chan struct{}) *raft.Raft {
	conf := raft.DefaultConfig()
	conf.LocalID = raft.ServerID(name)
	conf.LogOutput = io.Discard
	if name != stocktest.Leader {
		conf.HeartbeatTimeout, conf.ElectionTimeout = time.Hour, time.Hour
	}
	layer := &streamLayer{name: name, port: port, accepted: make(chan net.Conn, 16), done: done}
	port.Handle(layer.receive)
	transport := raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{
		Stream: layer, MaxPool: 3, MaxRPCsInFlight: depth, Logger: hclog.NewNullLogger(),
	})
	store := syncedStore{raft.NewInmemStore()}
	r, err := raft.NewRaft(conf, new(raft.MockFSM), store, store, raft.NewInmemSnapshotStore(), transport)
	if err != nil {
		t.Fatal(err)
	}
	var members raft.Configuration
	for _, member := range stocktest.Nodes() {
		members.Servers = append(members.Servers, raft.Server{ID: raft.ServerID(member), Address: raft.ServerAddress(member)})
	}
	if err := r.BootstrapCluster(members).Error(); err != nil {
		t.Fatal(err)
	}
	return r
}

type syncedStore struct{ *raft.InmemStore }

func (s syncedStore) StoreLogs(logs []*raft.Log) error {
	time.Sleep(stocktest.Fsync)
	return s.InmemStore.StoreLogs(logs)
}

// streamLayer implements [raft.StreamLayer] on a link. Each write to a connection is one message.
type streamLayer struct {
	name     string
	port     *link.Endpoint
	accepted chan net.Conn
	done     <-chan struct{}
}

// The messages of a streamLayer.
type (
	dial struct{ requests, responses chan []byte }
	data struct {
		to    chan []byte
		bytes []byte
	}
)

func (s *streamLayer) Addr() net.Addr { return &net.UnixAddr{Name: s.name} }
func (s *streamLayer) Close() error   { return nil }

func (s *streamLayer) Accept() (net.Conn, error) {
	select {
	case c := <-s.accepted:
		return c, nil
	case <-s.done:
		return nil, net.ErrClosed
	}
}

func (s *streamLayer) Dial(to raft.ServerAddress, _ time.Duration) (net.Conn, error) {
	d := dial{make(chan []byte, 1024), make(chan []byte, 1024)}
	s.port.Send(string(to), d, 0)
	return &streamConn{layer: s, peer: string(to), in: d.responses, out: d.requests}, nil
}

func (s *streamLayer) receive(from string, payload any) {
	switch m := payload.(type) {
	case dial:
		s.accepted <- &streamConn{layer: s, peer: from, in: m.requests, out: m.responses}
	case data:
		m.to <- m.bytes
	}
}

type streamConn struct {
	net.Conn // nil, because a transport without a timeout sets no deadlines
	layer    *streamLayer
	peer     string
	in, out  chan []byte
	unread   []byte
}

func (c *streamConn) RemoteAddr() net.Addr { return &net.UnixAddr{Name: c.peer} }
func (c *streamConn) Close() error         { return nil }

func (c *streamConn) Write(b []byte) (int, error) {
	c.layer.port.Send(c.peer, data{c.out, slices.Clone(b)}, len(b))
	return len(b), nil
}

func (c *streamConn) Read(b []byte) (int, error) {
	if len(c.unread) == 0 {
		select {
		case c.unread = <-c.in:
		case <-c.layer.done:
			return 0, io.EOF
		}
	}
	n := copy(b, c.unread)
	c.unread = c.unread[n:]
	return n, nil
}
