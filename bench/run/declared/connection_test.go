package declared_test

import (
	"sync/atomic"
	"testing"

	"nines/adapters/link"
	"nines/adapters/replica"
	"nines/bench/run/protocols"
)

// An entryCounter counts the messages with log entries, and those of them on the default connection.
type entryCounter struct {
	replica.Port
	all, onDefault *atomic.Int64
}

func (c entryCounter) Send(to string, payload any, size int) {
	if m, ok := payload.(link.Appender); ok && m.Appends() {
		c.all.Add(1)
		if m, ok := payload.(interface{ Connection() uint8 }); !ok || m.Connection() == replica.DefaultConnection {
			c.onDefault.Add(1)
		}
	}
	c.Port.Send(to, payload, size)
}

// A protocol that differed would recover from packet loss sooner, for a reason that is no part of it.
func TestAllLeadersSendEntriesOnTheirOwnConnection(t *testing.T) {
	for _, declaration := range protocols.Declarations() {
		s, err := declaration.With(nil)
		if err != nil {
			t.Fatal(err)
		}
		if unreplicated := s.Nodes == 1 || s.Sharded && s.Replicas == 0; unreplicated || s.Leaderless {
			continue
		}
		var all, onDefault atomic.Int64
		open := s.Open
		s.Open = func(env replica.Env) (replica.Replica, error) {
			env.Link = entryCounter{env.Link, &all, &onDefault}
			return open(env)
		}
		if _, _, err := runOutside(t, s, "workload: {keys: 10}"); err != nil {
			t.Fatal(err)
		}
		if all.Load() == 0 || onDefault.Load() > 0 {
			t.Errorf("%s sent %d of %d messages with entries on the default connection", s.Name, onDefault.Load(), all.Load())
		}
	}
}
