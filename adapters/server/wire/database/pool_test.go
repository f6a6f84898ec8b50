package database_test

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"nines/adapters/existing/reconnect"
	"nines/adapters/host"
	"nines/adapters/server/wire/database"
	"nines/bench"
)

// A blockedPool is a primary whose writes never complete. Each request occupies one of its connections.
type blockedPool struct {
	database.Pool
	connections chan struct{}
}

func (blockedPool) Role(context.Context) (database.Role, error) {
	return database.Role{Writable: true}, nil
}

func (blockedPool) Close() {}

func (p blockedPool) Do(ctx context.Context, _ database.Table, op *bench.Op) (bench.Reply, error) {
	select {
	case p.connections <- struct{}{}:
		defer func() { <-p.connections }()
	case <-ctx.Done():
	}
	if op.Kind != bench.Read {
		<-ctx.Done()
	}
	return bench.Reply{}, ctx.Err()
}

func TestBlockedWritesDoNotBlockReads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := database.NewClient(func(_ host.Place, _ database.DialFunc, size int) (database.Pool, error) {
			return blockedPool{connections: make(chan struct{}, size)}, nil
		}, false)
		defer c.Close()
		s, err := c.Dial(t.Context(), host.Place{Name: "n1"}, "", 1)
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		defer cancel()
		var writes sync.WaitGroup
		for range 100 {
			writes.Go(func() { _, _ = s.Do(ctx, &bench.Op{Kind: bench.Write}) })
		}
		time.Sleep(time.Second)
		if _, err := s.Do(ctx, &bench.Op{Kind: bench.Read}); err != nil {
			t.Errorf("read: %v", err)
		}
		writes.Wait()
	})
}

// A pausedPool is a primary whose requests hang once it is paused.
type pausedPool struct {
	database.Pool
	paused            atomic.Bool
	roles, operations atomic.Int64 // how many are hanging
}

func (p *pausedPool) wait(ctx context.Context, hanging *atomic.Int64) error {
	if p.paused.Load() {
		hanging.Add(1)
		defer hanging.Add(-1)
		<-ctx.Done()
	}
	return ctx.Err()
}

func (p *pausedPool) Role(ctx context.Context) (database.Role, error) {
	return database.Role{Writable: true}, p.wait(ctx, &p.roles)
}

func (p *pausedPool) Do(ctx context.Context, _ database.Table, _ *bench.Op) (bench.Reply, error) {
	return bench.Reply{}, p.wait(ctx, &p.operations)
}

func (*pausedPool) Create(context.Context, string) error { return nil }
func (*pausedPool) Close()                               {}

// A pooler serves its queue in order. A backlog of ours, or two requests for one probe, would outlast its pause.
func TestProbesDoNotPileUpDuringAPause(t *testing.T) {
	for _, polled := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			p := new(pausedPool)
			c := database.NewExisting(func(host.Place, database.DialFunc, int) (database.Pool, error) { return p, nil }, database.Access{})
			defer c.Close()
			at := host.Place{Name: "n1"}
			s, err := c.Dial(t.Context(), at, "nines/x/", 1)
			if err := errors.Join(err, c.Prepare(t.Context(), at, "nines/x/")); err != nil {
				t.Fatal(err)
			}
			p.paused.Store(true)
			time.Sleep(2 * time.Second)
			if polled {
				ctx, cancel := context.WithTimeout(t.Context(), time.Second)
				_, _ = c.Status(ctx, at)
				cancel()
			}
			for range 150 {
				for _, kind := range []bench.Kind{bench.Read, bench.Write} {
					go func() { _, _ = s.Do(reconnect.WithoutWaiting(t.Context()), &bench.Op{Kind: kind}) }()
				}
			}
			synctest.Wait()
			roles := p.roles.Load()
			if all := roles + p.operations.Load(); all != database.Connections || (roles == 0) != polled {
				t.Errorf("polled %t: %d requests are waiting, %d of them for the role", polled, all, roles)
			}
		})
	}
}
