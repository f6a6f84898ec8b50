package nats

import (
	"context"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	natsgo "github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"nines/adapters/host"
	"nines/adapters/server/route"
	"nines/bench"
	"nines/internal/sleep"
)

// bucket is the name of the JetStream key-value bucket that holds all keys. It has a replica on each node, and so has
// the stream of the messages.
const bucket = "nines"

// Server is the adapter for NATS. All sessions with a node share one connection, as they would in an
// application. It implements [nines/adapters/server.Server].
type Server struct {
	Config
	monitor  http.Client
	alone    atomic.Bool // the cluster has one node
	messages bool        // a stream takes the place of the bucket

	mu      sync.Mutex
	conns   map[string]*natsgo.Conn       // by node name
	buckets map[string]jetstream.KeyValue // by node name
	reigns  route.Reigns
}

// New returns an adapter with the given settings.
func New(c Config) *Server {
	return &Server{
		Config: c, monitor: http.Client{Transport: new(http.Transport)},
		conns: make(map[string]*natsgo.Conn), buckets: make(map[string]jetstream.KeyValue),
	}
}

// Attach tells the adapter the workload. It is called before any other method.
func (s *Server) Attach(w *host.World) error {
	s.messages = w.Messages
	return nil
}

// retryInterval is the delay before a reconnect or a retry during setup. The library's default of two
// seconds would be measured as the server's downtime.
const retryInterval = 100 * time.Millisecond

func connect(at host.Place, more ...natsgo.Option) (*natsgo.Conn, error) {
	return natsgo.Connect("nats://"+at.ClientAt(Port), append([]natsgo.Option{
		natsgo.IgnoreDiscoveredServers(), // a session is pinned to one node
		natsgo.RetryOnFailedConnect(true), natsgo.MaxReconnects(-1), natsgo.ReconnectWait(retryInterval), natsgo.ReconnectJitter(0, 0),
		natsgo.Timeout(time.Second),
		natsgo.ReconnectBufSize(-1), // otherwise abandoned requests would be sent after a reconnect
		natsgo.ErrorHandler(func(*natsgo.Conn, *natsgo.Subscription, error) {}),
	}, more...)...)
}

// newJetStream returns a JetStream client whose requests wait until the caller's context is done,
// instead of the library's default of five seconds.
func newJetStream(conn *natsgo.Conn) (jetstream.JetStream, error) {
	return jetstream.New(conn, jetstream.WithDefaultTimeout(24*time.Hour))
}

// Open implements [nines/adapters/server.Opener]. It creates the bucket, which needs all nodes.
func (s *Server) Open(ctx context.Context, all []host.Place, _ *host.World) (bench.Dialer, error) {
	s.alone.Store(len(all) == 1)
	var login []natsgo.Option
	if s.Password != "" {
		login = append(login, natsgo.UserInfo(User, s.Password))
	}
	for i, p := range all {
		conn, err := connect(p, login...)
		if err != nil {
			return nil, fmt.Errorf("client of node %s: %w", p.Name, err)
		}
		s.mu.Lock()
		s.conns[p.Name] = conn
		s.mu.Unlock()
		js, err := newJetStream(conn)
		if err != nil {
			return nil, fmt.Errorf("client of node %s: %w", p.Name, err)
		}
		if s.messages {
			err := retry(ctx, func(ctx context.Context) error {
				_, err := createStream(ctx, js, jetstream.StreamConfig{Name: bucket, Subjects: []string{subjectOf(bucket)}, Replicas: len(all)})
				return err
			})
			if err != nil {
				return nil, fmt.Errorf("create a stream with %d replicas: %w", len(all), err)
			}
			continue
		}
		if i == 0 {
			c := jetstream.KeyValueConfig{Bucket: bucket, Replicas: len(all)}
			if err := retry(ctx, func(ctx context.Context) error { _, err := create(ctx, js, c, s.Reads); return err }); err != nil {
				return nil, fmt.Errorf("create a bucket with %d replicas: %w", len(all), err)
			}
		}
		err = retry(ctx, func(ctx context.Context) error {
			b, err := js.KeyValue(ctx, bucket)
			s.mu.Lock()
			defer s.mu.Unlock()
			s.buckets[p.Name] = b
			return err
		})
		if err != nil {
			return nil, fmt.Errorf("find the bucket through node %s: %w", p.Name, err)
		}
	}
	return nil, nil
}

// create creates a bucket for the given kind of reads.
func create(ctx context.Context, js jetstream.JetStream, config jetstream.KeyValueConfig, reads string) (jetstream.KeyValue, error) {
	b, err := js.CreateOrUpdateKeyValue(ctx, config)
	if err != nil || reads == OfAny {
		return b, err
	}
	return readFromLeader(ctx, js, config.Bucket)
}

// readFromLeader disables direct gets on a bucket's stream.
func readFromLeader(ctx context.Context, js jetstream.JetStream, bucket string) (jetstream.KeyValue, error) {
	stream, err := js.Stream(ctx, streamOf(bucket))
	if err != nil {
		return nil, err
	}
	if c := stream.CachedInfo().Config; c.AllowDirect {
		c.AllowDirect = false
		if _, err := js.UpdateStream(ctx, c); err != nil {
			return nil, err
		}
	}
	return js.KeyValue(ctx, bucket) // a new handle, which sees the changed setting
}

// streamOf returns the name of a bucket's stream.
func streamOf(bucket string) string { return "KV_" + bucket }

// streamFor returns the stream that holds a workload's data under a name.
func streamFor(name string, messages bool) string {
	if messages {
		return name
	}
	return streamOf(name)
}

// retry calls do until it succeeds, because a cluster rejects requests until it has formed. It returns
// the last error when ctx is done.
func retry(ctx context.Context, do func(context.Context) error) error {
	return sleep.Retry(ctx, retryInterval, func() error {
		try, cancel := context.WithTimeout(ctx, 2*time.Second)
		defer cancel()
		return do(try)
	})
}

// Dial implements [nines/adapters/server.Server]. It does not use the key prefix: the bucket
// belongs to the trial, and NATS refuses keys with characters that the name of a trial can have,
// such as parentheses.
func (s *Server) Dial(_ context.Context, at host.Place, _ string, _ uint64) (bench.Client, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if conn := s.conns[at.Name]; conn != nil && s.messages {
		js, err := newJetStream(conn)
		return &streamSession{conn: conn, js: js, stream: bucket}, err
	}
	b := s.buckets[at.Name]
	if b == nil {
		return nil, fmt.Errorf("node %s has no bucket yet", at.Name)
	}
	return &session{bucket: func(context.Context) (jetstream.KeyValue, error) { return b, nil }}, nil
}

// Close implements [nines/adapters/server.Server].
func (s *Server) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, c := range s.conns {
		c.Close()
	}
	clear(s.conns)
	clear(s.buckets)
	s.monitor.CloseIdleConnections()
	return nil
}

// Database is as in [nines/adapters/server.ClientFuncs].
func (*Server) Database(all []host.Place) route.Database {
	return route.Database{Scheme: route.NATS, Hosts: route.HostsOf(all), Port: Port}
}
