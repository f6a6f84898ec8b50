package redis

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"nines/internal/suggest"

	goredis "github.com/redis/go-redis/v9"

	"nines/adapters/host"
	"nines/bench"
)

// sentinels directs the connections of an existing cluster to the master that its Sentinels name. As in
// an application, the connections to a master are closed as soon as a Sentinel names its successor.
type sentinels struct {
	name    string                             // the name under which the Sentinels monitor the master
	clients map[string]*goredis.SentinelClient // by node name
	first   host.Place                         // the endpoint whose connection string gives the user and the database

	masters directory

	mu     sync.Mutex
	master string // the address to which conns lead
	conns  map[*masterConn]bool
}

// sentinelMode is the mode that a Sentinel reports.
const sentinelMode = "sentinel"

// discoveryTimeout is how long detection waits for endpoints that do not respond.
const discoveryTimeout = 2 * time.Second

// DetectSentinels finds out whether the endpoints are Sentinels. If so, all sessions will use the master
// that they name. It must be called before the first session. If no endpoint responds, detection is
// repeated when a Sentinel does.
func (s *There) DetectSentinels(places []host.Place) error {
	s.detecting.Lock()
	defer s.detecting.Unlock()
	s.unidentified = places
	s.inspected = true
	return s.detect(context.Background())
}

// detectAgain handles a response from a Sentinel that was not detected at the start. It returns nil if
// new clients connect to the master.
func (s *There) detectAgain(ctx context.Context) error {
	s.detecting.Lock()
	defer s.detecting.Unlock()
	if err := s.detect(ctx); err != nil || s.sentinels.Load() != nil {
		return err
	}
	if s.unidentified != nil {
		return fmt.Errorf("no Sentinel responded within %v", discoveryTimeout)
	}
	return errors.New("this is a Sentinel: list only Sentinels, or only the master and its replicas")
}

// detect identifies the unidentified endpoints. The caller holds s.detecting.
func (s *There) detect(ctx context.Context) error {
	places := s.unidentified
	found := make([]endpoint, len(places))
	var all sync.WaitGroup
	for i, at := range places {
		all.Go(func() { found[i] = s.inspect(ctx, at) })
	}
	all.Wait()
	first := slices.IndexFunc(found, func(e endpoint) bool { return e.mode == sentinelMode })
	other := slices.IndexFunc(found, func(e endpoint) bool { return e.mode != sentinelMode && e.mode != "" })
	member := slices.IndexFunc(found, func(e endpoint) bool { return e.mode == clusterMode })
	single := slices.IndexFunc(found, func(e endpoint) bool { return e.mode != clusterMode && e.mode != "" })
	name := ""
	for _, at := range places {
		name = max(name, urlOf(at).Master)
	}
	switch {
	case other >= 0 && first >= 0:
		return fmt.Errorf("endpoints: %s is a Sentinel and %s is not: list only Sentinels, or only the master and its replicas", places[first].Name, places[other].Name)
	case other >= 0 && name != "":
		return fmt.Errorf("endpoints: %s is not a Sentinel: remove master_name", places[other].Name)
	case member >= 0 && single >= 0:
		return fmt.Errorf("endpoints: %s belongs to a Redis Cluster and %s does not: list the nodes of only one",
			places[member].Name, places[single].Name)
	case other >= 0:
		if member >= 0 {
			s.useCluster(places[member])
		}
		s.unidentified = nil
		return nil
	case first < 0:
		return nil
	}
	name, err := masterName(ctx, found[first].options, name)
	if err != nil {
		return fmt.Errorf("endpoints: Sentinel %s: %w", places[first].Name, err)
	}
	t := &sentinels{name: name, first: places[first], clients: make(map[string]*goredis.SentinelClient), conns: make(map[*masterConn]bool)}
	for i, at := range places {
		o := found[i].options
		o.Username, o.Password = found[first].options.Username, found[first].options.Password // this endpoint may be down now, so use the credentials of a Sentinel that responded
		c := goredis.NewSentinelClient(&o)
		c.AddHook(dialErrorHook{})
		t.clients[at.Name] = c
	}
	s.unidentified = nil
	s.mu.Lock()
	defer s.mu.Unlock()
	s.sentinels.Store(t)
	for _, p := range s.pools { // these connect to the Sentinels themselves
		p.close()
	}
	clear(s.pools)
	return nil
}

// An endpoint is the mode of a server ("" if it did not respond), and the options of a client for it.
type endpoint struct {
	mode    string
	options goredis.Options
}

// inspect identifies an endpoint. A Sentinel may have the credentials of its master, its own, or none.
func (s *There) inspect(ctx context.Context, at host.Place) (e endpoint) {
	const sentinelConnections = 4
	ctx, cancel := context.WithTimeout(ctx, discoveryTimeout)
	defer cancel()
	e.options = *options(at.ClientAt(Port), sentinelConnections)
	s.configure(&e.options, at)
	e.options.DB = 0
	for _, login := range [][2]string{{e.options.Username, e.options.Password}, {s.access.SentinelUser, s.access.SentinelPassword}} {
		e.options.Username, e.options.Password = login[0], login[1]
		o := e.options
		c := newClient(&o)
		id, err := identify(ctx, c)
		_ = c.Close()
		if e.mode = id.mode; !isErrorReply(err) {
			break
		}
	}
	return e
}

// masterName returns the name of the master to use, which must be given unless there is only one.
func masterName(ctx context.Context, o goredis.Options, given string) (string, error) {
	c := goredis.NewSentinelClient(&o)
	defer c.Close()
	masters := goredis.NewMapStringStringSliceCmd(ctx, "sentinel", "masters")
	if err := c.Process(ctx, masters); err != nil {
		return "", err
	}
	var names []string
	for _, m := range masters.Val() {
		names = append(names, m["name"])
	}
	slices.Sort(names)
	switch {
	case len(names) == 0:
		return "", errors.New("it monitors no master")
	case given == "" && len(names) == 1:
		return names[0], nil
	case given == "":
		return "", fmt.Errorf("it monitors %s: select one with redis://%s?master_name=NAME", strings.Join(names, ", "), o.Addr)
	case !slices.Contains(names, given):
		return "", suggest.Unknown("master", given, names)
	}
	return given, nil
}

// status queries one Sentinel. It reports the leader by address, because the master is not one of the
// endpoints and so has no node name.
func (t *sentinels) status(ctx context.Context, node string) (bench.Status, error) {
	v, _, err := querySentinel(ctx, t.clients[node], t.name)
	if err != nil {
		return bench.Status{}, err
	}
	t.masters.record(node, v)
	t.follow()
	return bench.Status{Up: true, Leader: v.master, Term: v.epoch}, nil
}

// follow closes the connections to the master if another one has been chosen.
func (t *sentinels) follow() {
	t.mu.Lock()
	defer t.mu.Unlock()
	chosen := t.masters.master(anySentinel)
	if chosen == t.master {
		return
	}
	t.master = chosen
	for c := range t.conns {
		_ = c.Conn.Close()
	}
	clear(t.conns)
}

// dialer returns a dialer that ignores the address, and connects to the master.
func (t *sentinels) dialer(node string, dial func(context.Context, string, string) (net.Conn, error)) func(context.Context, string, string) (net.Conn, error) {
	current := func() string {
		t.mu.Lock()
		defer t.mu.Unlock()
		return t.master
	}
	return func(ctx context.Context, network, _ string) (net.Conn, error) {
		if current() == "" { // no master is known yet; once one is, the status requests keep it current
			if _, err := t.status(ctx, node); err != nil {
				return nil, err
			}
		}
		address := current()
		conn, err := dial(ctx, network, address)
		if err != nil {
			return nil, err
		}
		t.mu.Lock()
		defer t.mu.Unlock()
		if address != t.master {
			return nil, errors.Join(errors.New("the master has changed"), conn.Close())
		}
		c := &masterConn{conn, t}
		t.conns[c] = true
		return c, nil
	}
}

// A masterConn is a connection that is closed when the master changes.
type masterConn struct {
	net.Conn
	sentinels *sentinels
}

// isCurrent reports whether the connection is still open.
func (c *masterConn) isCurrent() bool {
	c.sentinels.mu.Lock()
	defer c.sentinels.mu.Unlock()
	return c.sentinels.conns[c]
}

// Close implements [net.Conn].
func (c *masterConn) Close() error {
	c.sentinels.mu.Lock()
	open := c.sentinels.conns[c]
	delete(c.sentinels.conns, c)
	c.sentinels.mu.Unlock()
	if !open {
		return nil
	}
	return c.Conn.Close()
}

func (t *sentinels) close() (err error) {
	for _, c := range t.clients {
		err = errors.Join(err, c.Close())
	}
	return err
}
