package nats

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	natsgo "github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"nines/adapters/existing/footprint"
	"nines/adapters/existing/refusal"
	"nines/adapters/host"
	"nines/bench"
)

// There is the adapter for an existing NATS cluster. The trial's keys are in a bucket of their own,
// which the first operation creates. It implements [nines/adapters/server.Server] and
// [nines/adapters/server.Cleaner].
type There struct {
	Config
	ReadOnly bool // create no bucket; must be set before the first session

	access      Access
	listed      int                         // the replicas that the endpoints call for
	balanced    atomic.Bool                 // an endpoint leads to several servers
	messages    bool                        // a stream takes the place of the bucket
	creating    chan struct{}               // a semaphore, held while the bucket is created or deleted
	touched     bool                        // the bucket may exist; guarded by creating
	store       atomic.Pointer[serverStore] // nil until it has been measured
	volume      footprint.Volume
	promised    atomic.Pointer[int64]  // what other streams had reserved at the start; nil until it is known
	maxBatch    atomic.Int64           // the server's limit on a pull request; 0 for none
	subject     atomic.Pointer[string] // of the stream; nil until it has been created
	undeletable atomic.Bool            // the user may not delete the bucket or stream
	mayLeave    bool                   // that is no reason to refuse

	mu       sync.Mutex
	conns    map[string]*nodeConn // by node name
	names    map[string]string    // node name by server name
	bucket   string               // the bucket's name; "" until the first attempt to create it
	streamed bool                 // the stream has been created
	size     size                 // of the bucket; written only while creating is held too
	removed  bool
	leader   string // the server name of the bucket's leader
	term     uint64 // counted here, because NATS does not expose terms
	since    time.Time
}

// nodeConn is the connection that all sessions with a node share.
type nodeConn struct {
	at      host.Place
	conn    *natsgo.Conn
	js      jetstream.JetStream
	bucket  jetstream.KeyValue // nil until the bucket has been looked up
	server  string             // the name of the server at the last status request
	denials denials
}

// NewThere returns an adapter for an existing NATS cluster. It uses only the client settings of c. The
// bucket gets the given number of replicas, up to [Replicas].
func NewThere(c Config, a Access, replicas int) *There {
	return &There{
		Config: c, access: a, listed: min(replicas, Replicas), creating: make(chan struct{}, 1),
		conns: make(map[string]*nodeConn), names: make(map[string]string),
	}
}

// Attach tells the adapter the workload. It is called before any other method.
func (s *There) Attach(w *host.World) error {
	s.messages = w.Messages
	return nil
}

// authOptions returns the options that authenticate a client.
func authOptions(a Access) ([]natsgo.Option, error) {
	var all []natsgo.Option
	if a.TLS != nil {
		all = append(all, natsgo.Secure(a.TLS))
	}
	switch {
	case a.Creds != "":
		all = append(all, natsgo.UserCredentials(a.Creds))
	case a.NKey != "":
		o, err := natsgo.NkeyOptionFromSeed(a.NKey)
		if err != nil {
			return nil, fmt.Errorf("NATS_NKEY: %w", err)
		}
		all = append(all, o)
	case a.Password != "":
		all = append(all, natsgo.UserInfo(a.User, a.Password))
	case a.User != "":
		all = append(all, natsgo.Token(a.User))
	}
	return all, nil
}

func (s *There) conn(at host.Place) (*nodeConn, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if p := s.conns[at.Name]; p != nil {
		return p, nil
	}
	if s.conns == nil {
		return nil, errors.New("the clients are closed")
	}
	p, err := s.newConn(at)
	if err == nil {
		s.conns[at.Name] = p
	}
	return p, err
}

// newConn connects to a node. If that fails, the connection keeps trying in the background.
func (s *There) newConn(at host.Place, more ...natsgo.Option) (*nodeConn, error) {
	o, err := authOptions(s.access)
	if err != nil {
		return nil, err
	}
	p := &nodeConn{at: at}
	if p.conn, err = connect(at, append(append(o, natsgo.ErrorHandler(p.denials.report)), more...)...); err == nil {
		p.js, err = newJetStream(p.conn)
	}
	if err != nil {
		return nil, fmt.Errorf("client of node %s: %w", at.Name, err)
	}
	return p, nil
}

// Dial implements [nines/adapters/server.Server].
func (s *There) Dial(_ context.Context, at host.Place, keys string, _ uint64) (bench.Client, error) {
	p, err := s.conn(at)
	if err != nil {
		return nil, err
	}
	if s.ReadOnly {
		return accountSession{p}, nil
	}
	name := bucketFor(keys)
	if s.messages {
		create := func(ctx context.Context) error { _, err := s.find(ctx, p, name); return err }
		session := &streamSession{conn: p.conn, js: p.js, stream: name, guest: &guest{create, &s.maxBatch, &s.subject}}
		return deniableSession{session, p}, nil
	}
	return deniableSession{&session{bucket: func(ctx context.Context) (jetstream.KeyValue, error) { return s.find(ctx, p, name) }}, p}, nil
}

// Prepare creates the bucket, without which no node reports a leader.
func (s *There) Prepare(ctx context.Context, at host.Place, keys string) error {
	p, err := s.conn(at)
	if err == nil && !s.ReadOnly {
		_, err = s.find(ctx, p, bucketFor(keys))
	}
	return err
}

// bucketFor returns the name of the bucket for a key prefix.
func bucketFor(keys string) string { return strings.ReplaceAll(strings.Trim(keys, "/"), "/", "_") }

// find returns a node's handle on the bucket, and creates the bucket if necessary. A stream has no handle.
func (s *There) find(ctx context.Context, p *nodeConn, name string) (jetstream.KeyValue, error) {
	s.mu.Lock()
	b, streamed := p.bucket, s.streamed
	s.mu.Unlock()
	if b != nil || streamed {
		return b, nil
	}
	if err := p.connected(); err != nil {
		return nil, err
	}
	select {
	case s.creating <- struct{}{}:
		defer func() { <-s.creating }()
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
	s.mu.Lock()
	b, streamed, removed := p.bucket, s.streamed, s.removed
	if !removed {
		s.bucket = name
	}
	s.mu.Unlock()
	switch {
	case removed:
		return nil, errors.New("the bucket was removed")
	case b != nil, streamed: // another session has looked up the bucket meanwhile
		return b, nil
	}
	b, err := s.createContainer(ctx, p, name)
	if err != nil {
		return nil, fmt.Errorf("create a %s for the data of this run, with %d replicas: %w", s.container(), s.replicas(), err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	p.bucket, s.streamed = b, s.messages
	return b, nil
}

func (s *There) container() string {
	if s.messages {
		return "stream"
	}
	return "bucket"
}

// connected returns an error if there is no connection.
func (p *nodeConn) connected() error {
	if p.conn.IsConnected() {
		return nil
	}
	return errors.Join(errors.New("there is no connection"), p.conn.LastError())
}

// Status implements [nines/adapters/server.Server]. The leader is the leader of the bucket's stream.
// Only that leader responds to stream requests, so without one the node is reported as up with no
// leader.
func (s *There) Status(ctx context.Context, at host.Place) (bench.Status, error) {
	p, err := s.conn(at)
	if err != nil {
		return bench.Status{}, err
	}
	if err := p.connected(); err != nil {
		return bench.Status{}, err
	}
	if err := p.conn.FlushWithContext(ctx); err != nil {
		return bench.Status{}, err
	}
	s.mu.Lock()
	server := p.conn.ConnectedServerName()
	if other := s.conns[s.names[server]]; other == nil || other.server != server { // load balancers may lead several endpoints there
		s.names[server] = at.Name
	}
	p.server = server
	name := s.bucket
	s.mu.Unlock()
	if name == "" {
		return bench.Status{Up: true}, nil
	}
	const streamTimeout = 200 * time.Millisecond // leave time to report that the node is up
	within, cancel := context.WithTimeout(ctx, streamTimeout)
	defer cancel()
	asked := time.Now()
	stream, err := p.streamStatus(within, streamFor(name, s.messages))
	if refusal.LacksPrivilege(err) {
		return bench.Status{Up: true}, err
	}
	if err != nil {
		return bench.Status{Up: true}, nil
	}
	leader := p.conn.ConnectedServerName()
	if c := stream.CachedInfo().Cluster; c != nil {
		leader = c.Leader
	}
	out := bench.Status{Up: true}
	out.Leader, out.Term = s.observeLeader(leader, asked)
	return out, nil
}

// observeLeader records the leader named in a response, and returns the current leader and term.
// Responses may arrive out of order, so `asked` gives the time at which the request was sent.
func (s *There) observeLeader(leader string, asked time.Time) (node string, term uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if leader != s.leader && asked.After(s.since) {
		s.leader, s.since = leader, time.Now()
		s.term++
	}
	return s.nodeName(s.leader), s.term
}

// nodeName returns the name of the endpoint that leads to a server. NATS may place the bucket on servers
// that are not among the endpoints, which keep their own names. The caller holds s.mu.
func (s *There) nodeName(server string) string {
	if name, ok := s.names[server]; ok || server == "" {
		return name
	}
	return "server " + server
}

// Clean implements [nines/adapters/server.Cleaner].
func (s *There) Clean(ctx context.Context, at host.Place, _ string) (left []string, err error) {
	select {
	case s.creating <- struct{}{}:
		defer func() { <-s.creating }()
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
	s.mu.Lock()
	name := s.bucket
	s.removed = true
	s.mu.Unlock()
	if !s.touched {
		return nil, nil
	}
	p, err := s.conn(at)
	if err == nil {
		err = p.deleteStream(ctx, streamFor(name, s.messages))
	}
	if err != nil {
		return []string{"the " + s.container() + " " + name}, fmt.Errorf("remove it through node %s: %w", at.Name, err)
	}
	return nil, nil
}

// Close implements [nines/adapters/server.Server].
func (s *There) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, p := range s.conns {
		p.conn.Close()
	}
	s.conns = nil
	return nil
}
