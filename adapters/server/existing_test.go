package server_test

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"nines/adapters/host"
	"nines/adapters/server"
	"nines/bench"
	"nines/chaos"
	"nines/testbed/support/golden"
)

// fakeExisting is an existing cluster that restarts its servers by itself.
type fakeExisting struct {
	*fakeHosted
	secret  error // the error that reads return
	cleaned []string
}

func (l *fakeExisting) Crash(node string) error {
	time.AfterFunc(50*time.Millisecond, func() { _ = l.Start(node) })
	return l.fakeHosted.Crash(node)
}

func (*fakeExisting) Excuse(lacks chaos.Caps) error {
	if lacks&chaos.CanPause != 0 {
		return errors.New("the server cannot be paused")
	}
	return nil
}

func (l *fakeExisting) Dial(context.Context, host.Place, string, uint64) (bench.Client, error) {
	return reader{l.secret}, nil
}

func (l *fakeExisting) Clean(_ context.Context, _ host.Place, keys string) ([]string, error) {
	l.cleaned = append(l.cleaned, keys)
	return nil, nil
}

type reader struct{ says error }

func (r reader) Do(context.Context, *bench.Op) (bench.Reply, error) { return bench.Reply{}, r.says }
func (reader) Close() error                                         { return nil }

// A terminated node comes back by itself, and the events have the right times. Close deletes only the
// trial's keys.
func TestVisited(t *testing.T) { synctest.Test(t, testVisited) }

func testVisited(t *testing.T) {
	l, events := &fakeExisting{fakeHosted: newFakeHosted()}, new(eventLog)
	w := host.World{Nodes: []string{"n1", "n2"}, Site: l, Keys: "nines/x/", Events: events.add}
	b, err := server.Visit(l, 20*time.Millisecond)(w)
	if err != nil {
		t.Fatal(err)
	}
	c := b.(*server.Visited)
	if got, want := chaos.CapsOf(c), chaos.CanRun|chaos.CanCrash|chaos.CanStop; got != want {
		t.Errorf("supported faults: %v, want %v", got, want)
	}
	eventually(t, "up", func() bool { return c.Status("n1").Up })
	began := time.Now()
	if err := c.Crash("n1"); err != nil {
		t.Fatal(err)
	}
	if c.Status("n1").Up || !c.Revived("n1").IsZero() {
		t.Error("it is up after a crash")
	}
	if err := c.Restart(t.Context(), "n1"); err != nil {
		t.Fatal(err)
	}
	synctest.Wait() // the poll that ended the restart may still be reporting its event
	if back := c.Revived("n1"); back.Sub(began) < 50*time.Millisecond || !events.has("n1", bench.EventKilled, "crashed") || !events.has("n1", bench.EventRestarted, "") {
		t.Errorf("it was back after %v; events: %+v", back.Sub(began), events.list)
	}
	back := c.Revived("n1")
	if err := errors.Join(c.Pause("n1"), c.Resume("n1")); err != nil || c.Revived("n1") != back {
		t.Errorf("%v; once it was frozen it was back at %v, and not at %v", err, c.Revived("n1"), back)
	}
	if err := c.Close(); err != nil || !slices.Equal(l.cleaned, []string{"nines/x/"}) {
		t.Errorf("%v; removed were keys with %q", err, l.cleaned)
	}
	l.secret = errors.New("user name is empty")
	_, err = server.Visit(l, time.Second)(w)
	if !errors.Is(err, l.secret) {
		t.Errorf("error without read permission: %v", err)
	}
	golden.Open(t).Error(t, "no read permission", err)
}

// elects is a server whose leader changes at a given time.
type elects struct {
	*fakeExisting
	at time.Time
}

func (e elects) Status(context.Context, host.Place) (bench.Status, error) {
	if time.Now().Before(e.at) {
		return bench.Status{Up: true, Leader: "n1", Term: 1}, nil
	}
	return bench.Status{Up: true, Leader: "n2", Term: 2}, nil
}

// With infrequent polling, a leader event states the interval in which the change happened.
func TestJoinedLate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const each = 100 * time.Millisecond
		e, events := elects{&fakeExisting{fakeHosted: newFakeHosted()}, time.Now().Add(time.Second)}, new(eventLog)
		c, err := server.Join(e, each)(host.World{Nodes: []string{"n1", "n2"}, Site: e, Keys: "nines/x/", Events: events.add})
		if err != nil {
			t.Fatal(err)
		}
		time.Sleep(2 * time.Second)
		if err := c.Close(); err != nil {
			t.Error(err)
		}
		for _, x := range events.list {
			if late := x.Term == 2; late != (x.Within >= each) {
				t.Errorf("%+v: the polling interval is %v", x, each)
			}
		}
		if len(events.list) != 4 {
			t.Errorf("events: %+v", events.list)
		}
	})
}
