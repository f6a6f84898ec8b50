package server_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"nines/adapters/host"
	"nines/adapters/server"
	"nines/bench"
	"nines/testbed/support/golden"
)

// slow is a server whose nodes take a given time to form a cluster.
type slow struct {
	*fakeHosted
	takes time.Duration
}

func (s slow) Open(ctx context.Context, _ []host.Place, _ *host.World) (bench.Dialer, error) {
	select {
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	case <-time.After(s.takes):
		return nil, nil
	}
}

// Cluster formation may take minutes on a busy machine, but times out eventually.
func TestFormationTimeout(t *testing.T) {
	messages := golden.Open(t)
	for takes, forms := range map[time.Duration]bool{150 * time.Second: true, time.Hour: false} {
		synctest.Test(t, func(t *testing.T) {
			k, began := newFakeHosted(), time.Now()
			c, err := server.Host(slow{k, takes})(host.World{Nodes: []string{"n1", "n2"}, Site: k})
			if c != nil {
				defer c.Close()
			}
			if took := time.Since(began); (err == nil) != forms || !forms && took.Round(time.Second) != 3*time.Minute {
				t.Errorf("a cluster that takes %v: %v after %v", takes, err, took)
			}
			if !forms {
				messages.Error(t, takes.String(), err)
			}
		})
	}
}
