package cleanup

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"nines/adapters/existing/footprint"
	"nines/adapters/host"
	"nines/adapters/server"
	"nines/testbed/support/golden"
)

// A fakeStore has the data of watches by their IDs. The watch RUNNING keeps writing.
type fakeStore struct {
	watches, removed []string
	listings         int
}

func (s *fakeStore) Stored(context.Context, host.Place) (all []footprint.Data, _ error) {
	s.listings++
	for _, id := range s.watches {
		d := footprint.Data{Name: "nines/" + id + "/", Prefix: "nines/" + id + "/", Keys: 2}
		if id == "RUNNING" {
			d.Version = strconv.Itoa(s.listings)
		}
		d.Remove = func(context.Context) error {
			s.removed = append(s.removed, id)
			return nil
		}
		all = append(all, d)
	}
	return all, nil
}

func TestRun(t *testing.T) {
	messages := golden.Open(t)
	both := []string{"RUNNING", "KILLED"}
	for name, c := range map[string]struct {
		Request
		watches, removed []string
	}{
		"no data":         {},
		"default":         {Request{}, both, []string{"KILLED"}},
		"force":           {Request{Force: true}, both, []string{"KILLED", "RUNNING"}},
		"dry run":         {Request{DryRun: true}, both, nil},
		"dry run, forced": {Request{DryRun: true, Force: true}, both, nil},
	} {
		synctest.Test(t, func(t *testing.T) {
			store := &fakeStore{watches: c.watches}
			c.Client, c.Nodes, c.Idle = server.FuncsOf(store), []host.Place{{Name: "n1"}}, 10*time.Second
			var out strings.Builder
			if err := c.Run(t.Context(), &out, &out); err != nil || !slices.Equal(store.removed, c.removed) {
				t.Errorf("%s: removed %q, want %q: %v", name, store.removed, c.removed, err)
			}
			messages.Check(t, name, out.String())
		})
	}
}

// A fakeFinder has a queue whose consumer is on another machine, and one that is left.
type fakeFinder struct{}

func (fakeFinder) StoredAmong(context.Context, host.Place, []string) ([]footprint.Data, error) {
	return []footprint.Data{
		{Name: "queue nines_AAAAAAAAAAAA", Prefix: "nines/AAAAAAAAAAAA/", Messages: true, InUse: true},
		{Name: "queue nines_BBBBBBBBBBBB", Prefix: "nines/BBBBBBBBBBBB/", Messages: true, Keys: 3},
	}, nil
}

func TestQueues(t *testing.T) {
	messages := golden.Open(t)
	for name, queues := range map[string][]string{"noted": nil, "named": {"nines_BBBBBBBBBBBB", "nines_CCCCCCCCCCCC"}} {
		r := Request{Client: server.FuncsOf(fakeFinder{}), Queues: queues, Nodes: []host.Place{{Name: "n1"}}, Idle: time.Millisecond, DryRun: true}
		var out strings.Builder
		if err := r.Run(t.Context(), &out, &out); err != nil || strings.Count(out.String(), "would remove") != 1 {
			t.Errorf("%s: want one queue to be removed: %v\n%s", name, err, &out)
		}
		messages.Check(t, name, out.String())
	}
}

func TestNodesWithTheirOwnDataAreAllListed(t *testing.T) {
	for perNode, want := range map[bool]int{false: 1, true: 2} {
		store := &fakeStore{watches: []string{"KILLED"}}
		r := Request{Client: server.FuncsOf(store), Nodes: []host.Place{{Name: "n1"}, {Name: "n2"}}, Force: true}
		r.Client.StoresPerNode = func() bool { return perNode }
		var out strings.Builder
		if err := r.Run(t.Context(), &out, &out); err != nil || len(store.removed) != want {
			t.Errorf("per node %t: removed %q, want %d: %v", perNode, store.removed, want, err)
		}
	}
}
