package zookeeper

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/go-zookeeper/zk"

	"nines/adapters/host"
	"nines/adapters/server/internal/stored"
	"nines/bench"
	"nines/internal/sleep"
	"nines/workloads/election"
)

// NewCandidate returns a session with all nodes that runs the manual's recipe for leader election: each candidate
// creates an ephemeral sequential znode, and watches the one before its own.
func (s *Server) NewCandidate(all []host.Place, keys string, set election.Settings) (election.Candidate, error) {
	c := &candidate{server: s, parent: parentPath(keys), lease: set.Lease, nodes: map[string]string{}, changed: make(chan struct{}, 1)}
	// The Java client, from 3.9.3 on, gives up a session after 4/3 of its timeout without a byte from any server
	// (expirationTimeout in ClientCnxn). The Go library would wait for a server to say so.
	var expire context.CancelFunc
	c.inContact, expire = context.WithCancel(context.Background())
	c.silence = time.AfterFunc(set.Lease*4/3, expire)
	heard := func() { c.silence.Reset(set.Lease * 4 / 3) }
	var addresses []string
	for _, p := range all {
		addresses = append(addresses, p.ClientAt(Port))
		c.nodes[p.ClientAt(Port)] = p.Name
	}
	dial := func(network, address string, timeout time.Duration) (net.Conn, error) {
		raw, err := set.Dial(timeout, func(ctx context.Context) (net.Conn, error) { return s.dial(ctx, network, address) })
		if err != nil {
			return nil, err
		}
		// As in the Java client, each server gets its part of the session timeout to respond.
		limited := &handshakeConn{Conn: raw, timeout: set.Lease / time.Duration(len(all))}
		return &grantReader{Conn: limited, granted: &c.granted, heard: heard}, nil
	}
	conn, events, err := zk.Connect(addresses, set.Lease, zk.WithLogger(discardLogger{}), zk.WithDialer(dial))
	if err != nil {
		return nil, err
	}
	c.conn = conn
	s.calls.Go(func() {
		for range events {
			select {
			case c.changed <- struct{}{}:
			default:
			}
		}
	})
	return c, nil
}

// A candidate implements [election.Candidate].
type candidate struct {
	server  *Server
	conn    *zk.Conn
	parent  string
	lease   time.Duration
	nodes   map[string]string // by address
	changed chan struct{}
	granted atomic.Int64 // the session timeout, as a time.Duration

	inContact context.Context // done once silence has fired
	silence   *time.Timer

	session int64  // the library replaces a session that has expired, so the first one is kept here
	claim   string // the znode that won the election
}

// directory is outside the trial's keys, because a session can expire while the replicas are compared.
func (c *candidate) directory() string { return c.parent + "-election" }

func (c *candidate) Campaign(ctx context.Context) (token uint64, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(c.inContact, cancel)()
	if err := c.awaitSession(ctx); err != nil {
		return 0, err
	}
	for c.State() != election.Lost && ctx.Err() == nil {
		p, err := callWithContext(ctx, &c.server.calls, c.position)
		switch {
		case err != nil:
			sleep.For(ctx, election.RetryInterval)
		case p.predecessor != nil:
			select {
			case <-p.predecessor: // also when the session expires
			case <-ctx.Done():
			}
		case p.claim != "":
			c.claim = p.claim
			return p.token, nil
		}
	}
	return 0, errors.New("the session ended during the campaign")
}

func (c *candidate) awaitSession(ctx context.Context) error {
	for c.conn.State() != zk.StateHasSession {
		select {
		case <-c.changed:
		case <-ctx.Done():
			return errors.New("no server granted a session")
		}
	}
	c.session = c.conn.SessionID()
	if granted := time.Duration(c.granted.Load()); granted != c.lease {
		return fmt.Errorf("ZooKeeper granted a session timeout of %v instead of %v: set workload.lease to that: %w", granted, c.lease, bench.ErrFatal)
	}
	return nil
}

// A position is a candidate's place in the queue. The zero value means that the queue must be read again.
type position struct {
	predecessor <-chan zk.Event // a watch of the znode before the candidate's
	claim       string          // set if there is none
	token       uint64          // the zxid that created the claim
}

// position joins the queue if necessary. The znode's name has the session's ID, by which the candidate finds it if
// the response to its creation was lost.
func (c *candidate) position() (position, error) {
	anyone := zk.WorldACL(zk.PermAll)
	prefix := fmt.Sprintf("%016x-", uint64(c.session))
	queue, _, err := c.conn.Children(c.directory())
	if errors.Is(err, zk.ErrNoNode) {
		_, err = c.conn.Create(c.directory(), nil, 0, anyone)
		return position{}, err
	} else if err != nil {
		return position{}, err
	}
	queue = inOrder(queue)
	switch own := slices.IndexFunc(queue, func(name string) bool { return strings.HasPrefix(name, prefix) }); own {
	case -1:
		_, err = c.conn.Create(c.directory()+"/"+prefix, nil, zk.FlagEphemeralSequential, anyone)
		return position{}, err
	case 0:
		claim := c.directory() + "/" + queue[0]
		_, stat, err := c.conn.Get(claim)
		if err != nil {
			return position{}, err
		}
		return position{claim: claim, token: uint64(stat.Czxid)}, nil
	default:
		_, _, watch, err := c.conn.GetW(c.directory() + "/" + queue[own-1])
		if errors.Is(err, zk.ErrNoNode) {
			return position{}, nil
		}
		return position{predecessor: watch}, err
	}
}

// inOrder returns the znodes of candidates by their sequence numbers. It leaves out those that another client created.
func inOrder(children []string) []string {
	const prefixSize, sequenceSize = 17, 10
	queue := slices.DeleteFunc(children, func(name string) bool { return len(name) != prefixSize+sequenceSize })
	slices.SortFunc(queue, func(a, b string) int { return cmp.Compare(a[prefixSize:], b[prefixSize:]) })
	return queue
}

// State is Suspended while there is no connection, until the session has expired or has been given up.
func (c *candidate) State() election.State {
	connected := c.conn.State() == zk.StateHasSession
	switch {
	case c.conn.SessionID() != c.session || c.inContact.Err() != nil:
		return election.Lost
	case !connected:
		return election.Suspended
	}
	return election.Held
}

func (c *candidate) Changed() <-chan struct{} { return c.changed }

func (c *candidate) Write(ctx context.Context, op *bench.Op) (election.Written, error) {
	path, value := keyPath(c.parent, op.Key), stored.Value(op.Arg, op.Size)
	node := c.connectedTo()
	revision, err := callWithContext(ctx, &c.server.calls, func() (uint64, error) { return c.guardedSet(ctx, path, value) })
	if c.connectedTo() != node { // the library keeps an unsent request for the next server, so either may have got it
		node = ""
	}
	return election.Written{Revision: revision, Node: node}, err
}

// connectedTo returns the node that has the session, or "" while the library looks for one.
func (c *candidate) connectedTo() string {
	if c.conn.State() != zk.StateHasSession {
		return ""
	}
	return c.nodes[c.conn.Server()]
}

// guardedSet writes a znode in a transaction that first checks the claim. It creates the znode if necessary.
func (c *candidate) guardedSet(ctx context.Context, path string, value []byte) (zxid uint64, err error) {
	anyone := zk.WorldACL(zk.PermAll)
	check := &zk.CheckVersionRequest{Path: c.claim, Version: anyVersion}
	set := &zk.SetDataRequest{Path: path, Data: value, Version: anyVersion}
	ops := []any{check, set}
	for {
		results, err := c.conn.Multi(ops...)
		switch {
		case err == nil:
			return uint64(results[len(ops)-1].Stat.Mzxid), nil
		case len(results) > 0 && errors.Is(results[0].Error, zk.ErrNoNode):
			return 0, bench.ErrFenced
		case errors.Is(err, zk.ErrNoServer) && ctx.Err() == nil: // it was not sent, and the library goes on connecting
		case errors.Is(err, zk.ErrNodeExists):
			ops = []any{check, set}
		case errors.Is(err, zk.ErrNoNode):
			if err := createParent(c.conn, c.parent); err != nil {
				return 0, err
			}
			ops = []any{check, &zk.CreateRequest{Path: path, Acl: anyone}, set}
		default:
			return 0, err
		}
	}
}

func (c *candidate) Close() {
	c.conn.Close()
	c.silence.Stop()
}

// A grantReader reads the session timeout from the server's first message, because the library does not expose it.
type grantReader struct {
	net.Conn
	granted *atomic.Int64
	head    []byte
	heard   func() // called after each read of any data
}

func (r *grantReader) Read(b []byte) (int, error) {
	const timeoutAt, headSize = 8, 12 // after the length and the protocol version
	n, err := r.Conn.Read(b)
	if n > 0 {
		r.heard()
	}
	if len(r.head) == headSize {
		return n, err
	}
	r.head = append(r.head, b[:min(n, headSize-len(r.head))]...)
	if len(r.head) < headSize {
		return n, err
	}
	if millis := binary.BigEndian.Uint32(r.head[timeoutAt:]); millis > 0 { // 0 means that the session has expired
		r.granted.Store(int64(millis) * int64(time.Millisecond))
	}
	return n, err
}
