package server

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"sync"
	"time"

	"nines/adapters/server/wire"
	"nines/bench"
	"nines/internal/sleep"
)

// ServiceInstances is an application whose instances are services of an [Adopted] cluster's site.
type ServiceInstances struct {
	*Instances
	site        ServiceSite
	stopPolling context.CancelFunc
	pollers     sync.WaitGroup
}

// AwaitApplication is like [Cluster.StartApplication] for instances that the site has started.
func (c *Adopted) AwaitApplication(ctx context.Context, app Application) (*ServiceInstances, error) {
	polling, cancel := context.WithCancel(context.Background())
	s := &ServiceInstances{Instances: &Instances{app: app}, site: c.site, stopPolling: cancel}
	c.application = s
	for index, at := range c.site.Instances() {
		client, err := app.NewClient(func(ctx context.Context, network, address string) (net.Conn, error) {
			_, port, _ := net.SplitHostPort(address) // the client has joined them
			return new(net.Dialer).DialContext(ctx, network, at.ClientAt(port))
		})
		if err != nil {
			return nil, err
		}
		silent := c.world
		silent.Events = func(time.Time, bench.Event) {} // the site reports an exit
		s.all = append(s.all, &instance{node: &node{place: at, poller: newPoller(instanceServer{of: s.Instances}, &silent, at, 0)}, index: index, client: client})
	}
	ctx, cancel = s.withStartTimeout(ctx)
	defer cancel()
	for _, in := range s.all {
		if err := s.await(ctx, in, func(ctx context.Context) error { return s.tryRequests(ctx, in) }); err != nil {
			return nil, &ApplicationError{err}
		}
		s.pollers.Go(func() { in.poller.run(polling) })
	}
	return s, nil
}

// await waits until try succeeds. An instance may have started before its database and a proxy were ready, so only a response
// that waiting would not change ends the wait early.
func (s *ServiceInstances) await(ctx context.Context, in *instance, try func(context.Context) error) error {
	for patient := time.Now(); ; {
		err := try(ctx)
		if err == nil {
			in.healthy.Store(true)
			return nil
		}
		if r, ok := errors.AsType[*wire.ResponseError](err); !ok || r.Status >= http.StatusInternalServerError {
			patient = time.Now()
		}
		if time.Since(patient) > applicationReadyTimeout {
			return fmt.Errorf("%s: %w", in.place.Name, err)
		}
		if !sleep.For(ctx, 100*time.Millisecond) {
			return fmt.Errorf("%s, on port %d: %w (%w)", in.place.Name, s.app.Port, err, context.Cause(ctx))
		}
	}
}

// Restart is like [Instances.Restart], but no instance waits for another.
func (s *ServiceInstances) Restart(ctx context.Context) error {
	stop := func(ctx context.Context, in *instance) {
		if s.site.Stop(ctx, in.place.Name) != nil {
			_ = s.site.Crash(in.place.Name) // Start reports a failure
		}
	}
	return s.restart(ctx, 1, stop, func(ctx context.Context, in *instance) error {
		if err := s.site.Start(in.place.Name); err != nil {
			return err
		}
		return s.await(ctx, in, in.ping)
	})
}

// close ends the health checks. s may be nil.
func (s *ServiceInstances) close() (err error) {
	if s == nil {
		return nil
	}
	s.stopPolling()
	s.pollers.Wait()
	for _, in := range s.all {
		err = errors.Join(err, in.client.Close())
	}
	return err
}
