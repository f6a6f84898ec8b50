package servicetest

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"

	"nines/bench"
	"nines/bench/servicetest/internal/memnet"
	"nines/chaos"
)

// keyPrefix precedes the 16 hexadecimal digits of a key.
const keyPrefix = "key-"

// A value is the hexadecimal digits of its ID, and padding.
const idDigits = 16

func encodeValue(id uint64, size uint32) string {
	return string(bench.AppendTextPadding(fmt.Appendf(nil, "%0*x", idDigits, id), id, int(size)-idDigits))
}

func decodeValue(text string) uint64 {
	if text == "" {
		return bench.IdleValue
	}
	if len(text) < idDigits {
		return bench.CorruptValue
	}
	id, err := strconv.ParseUint(text[:idDigits], 16, 64)
	if err != nil || id == bench.IdleValue || !bench.ValidTextPadding(id, []byte(text[idDigits:])) {
		return bench.CorruptValue
	}
	return id
}

// A request is a Put, or a Get if it has no value.
type request struct{ key, value string }

// A session is an application that prefers one node, and tries the others if that is safe.
type session struct {
	cluster *cluster
	nodes   []string // its own node, and then the others, the last that served first
	clients map[string]*connection
	last    string // the node that got its latest request
}

// A connection is one client of the service, in a process of its own.
type connection struct {
	endpoint *memnet.Endpoint
	client   Client // nil until its first request; owned by the goroutine of the current request
}

// Dial implements [bench.Cluster]. A session connects when it has a request.
func (c *cluster) Dial(_ context.Context, name string, _ uint64) (bench.Client, error) {
	return c.newSession(name), nil
}

func (c *cluster) newSession(name string) *session {
	all := c.world.Nodes
	own := slices.Index(all, name)
	return &session{cluster: c, nodes: slices.Concat(all[own:], all[:own]), clients: make(map[string]*connection)}
}

// Do implements [bench.Client].
func (s *session) Do(ctx context.Context, op *bench.Op) (bench.Reply, error) {
	r := request{key: fmt.Sprintf("%s%016x", keyPrefix, op.Key)}
	if op.Kind == bench.Write {
		r.value = encodeValue(op.Arg, op.Size)
	}
	value, err := s.send(ctx, r)
	if !errors.Is(err, ErrRejected) {
		index := func(node string) uint16 { return uint16(slices.Index(s.cluster.world.Nodes, node)) }
		s.cluster.note(bench.Redirect{Node: index(s.nodes[0]), Writes: op.Kind == bench.Write, To: index(s.last)})
	}
	return bench.Reply{Value: decodeValue(value)}, err
}

// send tries one node after the other, for as long as the request has had no effect.
func (s *session) send(ctx context.Context, r request) (value string, err error) {
	var first error
	for i, name := range s.nodes {
		s.last = name
		value, err = s.sendTo(ctx, name, r)
		switch {
		case err == nil:
			if i > 1 {
				s.nodes[1], s.nodes[i] = name, s.nodes[1]
			}
			return value, nil
		case r.value != "" && !errors.Is(err, ErrRejected), ctx.Err() != nil:
			return "", err
		case i == 0:
			first = err
		}
	}
	return "", first
}

// sendTo sends a request to one node. Its error wraps ErrRejected if the client says so, or has sent nothing.
func (s *session) sendTo(ctx context.Context, name string, r request) (value string, err error) {
	c, reused := s.clients[name]
	if !reused {
		c = &connection{endpoint: s.cluster.Attach(chaos.Clients)}
		s.clients[name] = c
	}
	before := c.endpoint.Sent()
	value, err = s.call(ctx, name, c, r)
	if err == nil || errors.Is(err, ErrRejected) && c.endpoint.Sent() > before {
		return value, err
	}
	s.drop(name) // from now on, the client cannot send what it may have queued
	switch {
	case c.endpoint.Sent() > before:
		return "", err
	case reused && ctx.Err() == nil: // its connection was broken while it was idle
		return s.sendTo(ctx, name, r)
	}
	return "", fmt.Errorf("%w: %w: %w", ErrRejected, errNothingSent, err)
}

var errNothingSent = errors.New("nothing was sent")

// call runs the client on its own goroutine, because it may ignore ctx.
func (s *session) call(ctx context.Context, name string, c *connection, r request) (string, error) {
	type response struct {
		value string
		err   error
	}
	responses := make(chan response)
	s.cluster.running.Go(func() {
		value, err := c.perform(ctx, s.cluster.service, name, r)
		select {
		case responses <- response{value, err}:
		case <-ctx.Done():
			c.closeClient()
		}
	})
	select {
	case got := <-responses:
		return got.value, got.err
	case <-ctx.Done():
		c.endpoint.Close()
		delete(s.clients, name)
		return "", ctx.Err()
	}
}

func (c *connection) perform(ctx context.Context, s *Service, name string, r request) (string, error) {
	if c.client == nil {
		client, err := s.Client(name, c.endpoint.Dial)
		if err != nil {
			return "", err
		}
		c.client = client
	}
	if r.value == "" {
		return c.client.Get(ctx, r.key)
	}
	return "", c.client.Put(ctx, r.key, r.value)
}

func (c *connection) closeClient() {
	if closer, ok := c.client.(io.Closer); ok {
		_ = closer.Close() // its connections are already gone
	}
}

// drop ends the client of a node, if there is one.
func (s *session) drop(name string) {
	if c := s.clients[name]; c != nil {
		delete(s.clients, name)
		c.endpoint.Close()
		s.cluster.running.Go(c.closeClient)
	}
}

// Close implements [bench.Client].
func (s *session) Close() error {
	for name := range s.clients {
		s.drop(name)
	}
	return nil
}

// adviceOn says what to check if a new cluster fails a Put with this error.
func adviceOn(err error) string {
	switch {
	case errors.Is(err, errNothingSent):
		return "Check that the node listens with Node.Listen, and that the client connects to that port with the dialer that it was given."
	case errors.Is(err, ErrRejected):
		return "No node accepted it. Check that the nodes reach each other through Node.Dial."
	}
	return "If only the leader accepts writes, the client's error for that must wrap servicetest.ErrRejected."
}
