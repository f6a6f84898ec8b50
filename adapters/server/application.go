package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"time"

	"nines/adapters/host"
	"nines/adapters/server/route"
	"nines/adapters/server/wire"
	"nines/bench"
	"nines/internal/humanize"
	"nines/internal/sleep"
)

// An Application is the user's HTTP service, which runs in front of a [Cluster].
type Application struct {
	Port int
	// StartTimeout limits the start of all instances. If it is 0, a default applies, and an instance that listens on another
	// port or fails its requests is given up much sooner.
	StartTimeout time.Duration
	Keyed        bool   // a read returns the value that a write gave its key
	Absence      string // describes such a read that finds no value
	// Processes returns those of the instance with an index.
	Processes func(index int, at host.Place, db route.Database) ([]host.Process, error)
	// NewClient returns a client that opens its connections with dial.
	NewClient func(dial func(ctx context.Context, network, address string) (net.Conn, error)) (wire.Client, error)
}

const (
	applicationStartTimeout = 2 * time.Minute
	applicationReadyTimeout = 5 * time.Second  // with a wrong port or response, unless the user has set a timeout
	applicationStopTimeout  = 10 * time.Second // from SIGTERM to SIGKILL
)

// An instanceSite has hosts for the instances of an application.
type instanceSite interface {
	Instances() []host.Place
}

// Instances are the running instances of an application, behind a load balancer. Each is a node of a second cluster on the
// same site, so that it is started, supervised and signaled like one, but never counts as a node of the database.
type Instances struct {
	balancer
	app      Application
	database *Cluster
	cluster  *Cluster
}

// StartApplication starts the instances of [host.World.Instances], and tries the requests of each. They start in turn, because
// applications commonly create their tables then. From now on they are the cluster's [Cluster.Front], and stop with it.
func (c *Cluster) StartApplication(ctx context.Context, app Application) (*Instances, error) {
	site, ok := c.site.(instanceSite)
	if !ok || c.funcs.Database == nil {
		return nil, errors.New("an application needs a real server in the sandbox")
	}
	s := &Instances{app: app, database: c}
	s.cluster = &Cluster{server: instanceServer{of: s}, site: c.site, signal: c.signal, world: c.world, ctx: c.ctx}
	c.instances, c.front = s, &s.balancer
	ctx, cancel := s.withStartTimeout(ctx)
	defer cancel()
	for index, at := range site.Instances() {
		in := &instance{node: &node{cluster: s.cluster, place: at, launches: make(map[int]launch)}, index: index}
		in.poller = newPoller(s.cluster.server, &c.world, at, 0)
		var err error
		if in.client, err = app.NewClient(in.dial); err != nil {
			return nil, err
		}
		s.all = append(s.all, in)
		if c.funcs.StartProxies != nil {
			if in.proxy, err = c.funcs.StartProxies(ctx, c.world.Site.Places(), &c.world, at); err != nil {
				return nil, err
			}
		}
	}
	for _, in := range s.all {
		if err := s.start(ctx, in, func(ctx context.Context) error { return s.tryRequests(ctx, in) }); err != nil {
			return nil, &ApplicationError{err}
		}
		in.mu.Lock()
		in.neverGivenUp = true
		in.mu.Unlock()
	}
	return s, nil
}

// An ApplicationError says why an application that the user has described does not work.
type ApplicationError struct{ Err error }

func (e *ApplicationError) Error() string { return "application: " + e.Err.Error() }

// Unwrap returns the cause.
func (e *ApplicationError) Unwrap() error { return e.Err }

func (s *Instances) withStartTimeout(ctx context.Context) (context.Context, context.CancelFunc) {
	return withTimeout(ctx, "application.start_timeout", cmp.Or(s.app.StartTimeout, applicationStartTimeout))
}

// Restart stops all instances gracefully, and starts them again. They then have no cache that could hide a lost write, and no
// broken connection that could fake one. An instance that does not start gets no requests, and it is an error if none does.
func (s *Instances) Restart(ctx context.Context) error {
	stop := func(ctx context.Context, in *instance) {
		if in.stopGracefully(ctx) != nil {
			_ = in.kill() // it may be down already
		}
	}
	return s.restart(ctx, len(s.all), stop, func(ctx context.Context, in *instance) error {
		err := s.start(ctx, in, in.ping)
		if err != nil {
			_ = in.kill() // it may be down already
		}
		return err
	})
}

// restart restarts groups of instances side by side. The instances of a group stop at once, and then start in turn.
func (s *Instances) restart(ctx context.Context, groupSize int, stop func(context.Context, *instance), start func(context.Context, *instance) error) error {
	errs := make([]error, len(s.all))
	var groups sync.WaitGroup
	for group := range slices.Chunk(s.all, groupSize) {
		groups.Go(func() {
			stopping, cancel := context.WithTimeout(ctx, applicationStopTimeout)
			defer cancel()
			var stops sync.WaitGroup
			for _, in := range group {
				stops.Go(func() { stop(stopping, in) })
			}
			stops.Wait()
			starting, cancel := s.withStartTimeout(ctx)
			defer cancel()
			for _, in := range group {
				errs[in.index] = start(starting, in)
			}
		})
	}
	groups.Wait()
	if slices.Contains(errs, nil) {
		return nil
	}
	return fmt.Errorf("restart the application: %w", errs[0])
}

// start starts an instance, and waits until it listens and try succeeds.
func (s *Instances) start(ctx context.Context, in *instance, try func(context.Context) error) error {
	processes, err := s.app.Processes(in.index, in.place, s.database.databaseVia(in.proxy))
	if err != nil {
		return err
	}
	hosts := addressesByName(append([]host.Place{in.place}, s.database.world.Site.Places()...))
	for i := range processes {
		processes[i].Hosts = hosts
	}
	in.mu.Lock()
	in.processes = processes
	in.mu.Unlock()
	if record := s.database.world.Configured; record != nil && !in.started {
		if err := record(in.place.Name, processes); err != nil {
			return err
		}
	}
	ofProxies, err := listeningPorts(in.place)
	if err = cmp.Or(err, in.node.start(ctx)); err != nil {
		return err
	}
	for heard := time.Now(); ; { // the last time at which it listened nowhere
		ports, err := listeningPorts(in.place)
		ports = slices.DeleteFunc(ports, func(port int) bool { return slices.Contains(ofProxies, port) })
		switch {
		case err != nil:
			return err
		case len(ports) == 0:
			heard, err = time.Now(), fmt.Errorf("it does not listen on port %d, nor on any other", s.app.Port)
		case !slices.Contains(ports, s.app.Port):
			err = wrongPort(ports, s.app.Port)
		default:
			if err = try(ctx); err == nil {
				in.healthy.Store(true)
				return nil
			}
		}
		sleep.For(ctx, 100*time.Millisecond)
		switch exited := in.exitError(); {
		case exited != nil:
			return exited
		case ctx.Err() != nil:
			return fmt.Errorf("%s: %w (%w)%s", in.place.Name, err, context.Cause(ctx), in.details())
		case s.app.StartTimeout == 0 && time.Since(heard) > applicationReadyTimeout:
			advice := fmt.Sprintf("\n  if it needs more than %v to get ready, set application.start_timeout", applicationReadyTimeout)
			if r, ok := errors.AsType[*wire.ResponseError](err); ok && r.Status < http.StatusInternalServerError {
				advice = "" // it is ready, and waiting would not change the response
			}
			return fmt.Errorf("%s: %w%s%s", in.place.Name, err, in.details(), advice)
		}
	}
}

// awaitListener waits until a restarted instance listens, or has exited. Whether it serves is a result, and no part of healing.
func (s *Instances) awaitListener(ctx context.Context, in *instance) {
	for s.database.runs(in.place.Name) && in.exitError() == nil && sleep.For(ctx, pollInterval) {
		if ports, err := listeningPorts(in.place); err != nil || slices.Contains(ports, s.app.Port) {
			return
		}
	}
}

func wrongPort(ports []int, want int) error {
	var names []string
	for _, port := range ports {
		names = append(names, strconv.Itoa(port))
	}
	return fmt.Errorf("it listens on port %s, and not on %d: set application.port to %s, or make it listen on $PORT",
		humanize.All(names), want, humanize.Either(names))
}

// databaseVia returns how a process that starts now reaches the database. If proxy is "", its single host is the leader, or
// else the first node that is up.
func (c *Cluster) databaseVia(proxy string) route.Database {
	places := c.world.Site.Places()
	db := c.funcs.Database(places)
	if name, port, err := net.SplitHostPort(proxy); err == nil {
		db.Hosts, db.Port = []string{name}, port
	}
	db.Host = db.Hosts[0]
	var up, hosts []string
	for _, p := range places {
		if slices.Contains(db.Hosts, p.Client) && c.Status(p.Name).Up {
			up, hosts = append(up, p.Name), append(hosts, p.Client)
		}
	}
	if up != nil {
		db.Host = hosts[max(0, bench.Leads(c, up))]
	}
	return db
}

// tryRequests sends each request of the application to an instance, with keys that no workload and no probe uses. Every call
// writes a new key and reads an earlier one, so it succeeds in the end even if some writes are dropped or stored late.
// Those are findings of the trial.
func (s *Instances) tryRequests(ctx context.Context, in *instance) error {
	const firstKey, timeout = 1 << 62, 30 * time.Second
	ctx, cancel := withTimeout(ctx, "the timeout of the first requests", timeout)
	defer cancel()
	if err := in.ping(ctx); err != nil {
		return err
	}
	first := firstKey + uint64(in.index)<<32
	write := bench.Op{Kind: bench.Write, Key: first + in.tries, Arg: first + in.tries, Size: 32}
	read := bench.Op{Kind: bench.Read, Key: first + in.tries/2}
	in.tries++
	for _, op := range []bench.Op{write, read, {Kind: bench.Read, Key: first - 1}} {
		if !in.client.Supports(op.Kind) {
			continue
		}
		reply, err := in.do(ctx, &op)
		switch missing := op.Key < first; {
		case missing && !s.app.Keyed:
		case missing && err != nil:
			return fmt.Errorf("it fails a read of a key that does not exist: %w: set read.absent to that response", err)
		case err != nil:
			return fmt.Errorf("it fails its first %v: %w", op.Kind, err)
		case s.app.Keyed && op.Kind == bench.Read && !missing && reply.Value != op.Key:
			found := s.app.Absence
			if reply.Value != bench.IdleValue {
				found = "it responds with the value of another key"
			}
			return &wire.ResponseError{Err: fmt.Errorf("it acknowledges writes, but no read returns their values: %s: check the read request, and that it stores them", found)}
		}
	}
	return nil
}

// Instances returns the names of the application's instances, which faults can target.
func (c *Cluster) Instances() []string { return c.world.Instances }

// instance returns the instance with a name, or nil. s may be nil.
func (s *Instances) instance(name string) *instance {
	if s != nil {
		if i := slices.IndexFunc(s.all, func(in *instance) bool { return in.place.Name == name }); i >= 0 {
			return s.all[i]
		}
	}
	return nil
}

func (n *node) isInstance() bool { return n.place.Within != nil }

// instanceServer is the [Server] of the second cluster. Its only request is the health check of the load balancer.
type instanceServer struct {
	Server // nil
	of     *Instances
}

func (s instanceServer) Status(ctx context.Context, at host.Place) (bench.Status, error) {
	in := s.of.instance(at.Name)
	err := in.ping(ctx)
	in.healthy.Store(err == nil)
	return bench.Status{Up: err == nil}, err
}

// StatusTiming is as in [ClientFuncs].
func (instanceServer) StatusTiming() (interval, timeout time.Duration) {
	return time.Second, time.Second
}

func (instanceServer) Startup() Startup              { return Startup{} }
func (instanceServer) Inspect(context.Context) error { return nil }

// close kills the instances. s may be nil.
func (s *Instances) close() (err error) {
	if s != nil {
		for _, in := range s.all {
			err = errors.Join(err, in.node.close(), in.client.Close())
		}
	}
	return err
}
