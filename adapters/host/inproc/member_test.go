package inproc_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"nines/adapters/replica"
	"nines/bench"
	"nines/chaos"
	"nines/testbed/support/golden"
)

// fakeMembership is a system that only stores its membership, shared by all nodes.
type fakeMembership struct {
	mu      sync.Mutex
	members []replica.Member
	busy    int // the number of requests that fail because the leader has just changed
	opened  []string
}

func (b *fakeMembership) open(env replica.Env) (replica.Replica, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	index, _, err := env.Disk.Snapshot()
	b.opened = append(b.opened, fmt.Sprintf("%s life %d join %t disk %d", env.ID, env.Life, env.Join, index))
	if b.members == nil {
		for _, m := range env.Members {
			b.members = append(b.members, replica.Member{Node: m})
		}
	}
	env.Link.Handle(func(string, any) {})
	if err == nil {
		err = env.Disk.SaveSnapshot(index+1, []byte("been here"))
	}
	return memberReplica{secondary{"n1"}, b}, err
}

type memberReplica struct {
	secondary
	*fakeMembership
}

func (b *fakeMembership) TransferLeader(to string) error { return fmt.Errorf("transfer to %s", to) }

func (b *fakeMembership) Reconfigure(_ context.Context, c replica.Change) ([]replica.Member, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.busy > 0 {
		b.busy--
		return nil, replica.ErrLost
	}
	b.members = slices.DeleteFunc(b.members, func(m replica.Member) bool { return slices.Contains(c.Remove, m) })
	b.members = append(b.members, c.Add...)
	return slices.Clone(b.members), nil
}

var (
	_ chaos.Memberer = (*cluster)(nil)
	_ chaos.Leaderer = (*cluster)(nil)
)

// A node that has left is down and cannot be restarted. A node that joins gets an empty disk and keeps
// it.
func TestMembers(t *testing.T) {
	messages := golden.Open(t)
	synctest.Test(t, func(t *testing.T) {
		b := &fakeMembership{busy: 3}
		c := start(t, b.open, "n1", "n2", "n3")
		must := func(want string, members []string, err error) {
			t.Helper()
			if got := strings.Join(members, " "); got != want || err != nil {
				t.Errorf("the members are %q, %v; want %q", got, err, want)
			}
		}
		members, err := c.Leave(t.Context(), "n2")
		must("n1 n3", members, err)
		messages.Error(t, "restart", c.Restart(t.Context(), "n2"))
		_, err = c.HurtDisk("n2", chaos.DiskFault{})
		messages.Error(t, "disk fault", err)
		if _, err := c.Dial(t.Context(), "n2", 1); bench.OutcomeOf(err) != bench.Rejected {
			t.Errorf("dialling it: %v", err)
		}
		before := c.Cost()
		members, err = c.Join(t.Context(), "n2")
		must("n1 n2#2 n3", members, err)
		if after := c.Cost(); after.Syncs < before.Syncs || after.DiskBytes < before.DiskBytes {
			t.Errorf("the old disk's cost is forgotten: %+v, then %+v", before, after)
		}
		if err := c.Kill("n2"); err != nil {
			t.Fatal(err)
		}
		if err := c.Restart(t.Context(), "n2"); err != nil {
			t.Fatal(err)
		}
		members, err = c.Join(t.Context(), "n2") // the node replaces its own previous incarnation
		must("n1 n2#3 n3", members, err)
		for _, want := range []string{"n1 n2#3 n3 spare-1", "n1 n2#3 n3 spare-1#2"} {
			members, err = c.Join(t.Context(), "spare-1")
			must(want, members, err)
		}
		members, err = c.Leave(t.Context(), "spare-1")
		must("n1 n2#3 n3", members, err)
		want := []string{
			"n1 life 0 join false disk 0", "n2 life 0 join false disk 0", "n3 life 0 join false disk 0",
			"n2 life 1 join true disk 0", "n2 life 1 join true disk 1", "n2 life 2 join true disk 0",
			"spare-1 life 0 join true disk 0", "spare-1 life 1 join true disk 0",
		}
		if !slices.Equal(b.opened, want) {
			t.Errorf("opened\n%s\nwant\n%s", strings.Join(b.opened, "\n"), strings.Join(want, "\n"))
		}
		var told []string
		for _, e := range c.events {
			if e.Kind == bench.EventLeft || e.Kind == bench.EventJoined {
				told = append(told, fmt.Sprint(e.Kind, " ", e.Detail))
			}
		}
		if got := strings.Join(told, ", "); got != "left n2, joined n2#2, left n2#2, joined n2#3, joined spare-1, left spare-1, joined spare-1#2, left spare-1#2" {
			t.Errorf("events: %s", got)
		}
	})
}

// An impossible membership change fails with a reason instead of blocking.
func TestMembersRefused(t *testing.T) {
	messages := golden.Open(t)
	synctest.Test(t, func(t *testing.T) {
		b := &fakeMembership{}
		c := start(t, b.open, "n1", "n2")
		_, err := c.Join(t.Context(), "n7")
		messages.Error(t, "join n7", err)
		if err := c.TransferLeader(t.Context(), "n2"); err == nil || err.Error() != "transfer to n2" {
			t.Errorf("what the system answers: %v", err)
		}
		if err := c.Kill("n1"); err != nil { // n1 is the leader
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		second := make(chan error, 1)
		go func() {
			_, err := c.Join(ctx, "n1")
			second <- err
		}()
		_, err = c.Leave(ctx, "n2")
		for _, err := range []error{err, <-second} {
			if err == nil || !strings.Contains(err.Error(), "context deadline exceeded") {
				t.Errorf("without a leader: %v", err)
			}
		}
		plain := start(t, primary, "n1", "n2")
		_, err = plain.Leave(t.Context(), "n2")
		messages.Error(t, "unsupported leave", err)
		messages.Error(t, "unsupported transfer", plain.TransferLeader(t.Context(), "n2"))
	})
}
