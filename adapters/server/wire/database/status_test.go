package database_test

import (
	"context"
	"errors"
	"testing"

	"nines/adapters/host"
	"nines/adapters/server/wire/database"
)

// A multiPrimaryPool is a node that accepts writes, unless it is the one that is down.
type multiPrimaryPool struct {
	database.Pool
	name string
	down *string
}

func (p multiPrimaryPool) Role(context.Context) (database.Role, error) {
	if p.name == *p.down {
		return database.Role{}, errors.New("down")
	}
	return database.Role{Writable: true}, nil
}

func (multiPrimaryPool) Close() {}

// A trial starts only when all nodes agree on a leader, even if each of them accepts writes.
func TestMultiPrimaryNodesAgreeOnALeader(t *testing.T) {
	var down string
	s := database.NewExisting(func(at host.Place, _ database.DialFunc, _ int) (database.Pool, error) {
		return multiPrimaryPool{name: at.Name, down: &down}, nil
	}, database.Access{})
	defer s.Close()
	for _, step := range []struct {
		down, leader string
		term         uint64
	}{{"", "n1", 1}, {"n3", "n1", 1}, {"n1", "n2", 2}, {"n3", "n2", 2}} {
		down = step.down
		for _, name := range []string{"n1", "n2", "n3"} {
			got, err := s.Status(t.Context(), host.Place{Name: name})
			if name == down {
				continue
			}
			if err != nil || got.Leader != step.leader || got.Term != step.term {
				t.Errorf("with %q down, %s reports %+v (%v), want leader %s in term %d", down, name, got, err, step.leader, step.term)
			}
		}
	}
}
