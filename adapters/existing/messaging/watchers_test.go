package messaging

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"nines/bench"
)

// scriptedNode is a cluster of one node, its session and the recorder. Each call of Watch runs the next step. The last
// stream then gets the markers.
type scriptedNode struct {
	steps   []func(Stream) error
	asked   []uint64
	markers chan uint64
	samples []bench.Sample
}

func (*scriptedNode) Nodes() []string { return []string{"n1"} }
func (*scriptedNode) Close() error    { return nil }

func (n *scriptedNode) Dial(context.Context, string, uint64) (bench.Client, error) { return n, nil }

func (n *scriptedNode) Record(batch []bench.Sample) error {
	n.samples = append(n.samples, batch...)
	return nil
}

func (n *scriptedNode) Next(op *bench.Op) bool {
	*op = bench.Op{Kind: bench.Write, Arg: 1}
	return true
}

func (n *scriptedNode) Do(context.Context, *bench.Op) (bench.Reply, error) {
	select {
	case n.markers <- 99:
	default:
	}
	return bench.Reply{Value: 99}, nil
}

func (n *scriptedNode) Watch(ctx context.Context, _, after uint64, to Stream) error {
	if n.asked = append(n.asked, after); len(n.asked) <= len(n.steps) {
		return n.steps[len(n.asked)-1](to)
	}
	to.Started(0)
	for {
		select {
		case revision := <-n.markers:
			to.Changed(Change{Revision: revision, Through: revision})
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (n *scriptedNode) watchAndDrain(t *testing.T) (drained bool) {
	w := NewWatchers(3)
	w.Start(t.Context(), n, time.Now(), new(atomic.Uint64), n)
	time.Sleep(time.Second)
	m, err := w.Drain(t.Context(), n, 0)
	if err != nil {
		t.Fatal(err)
	}
	return m.Drained
}

func TestWatcherResumes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		broken := errors.New("broken")
		n := &scriptedNode{markers: make(chan uint64), steps: []func(Stream) error{
			func(to Stream) error { to.Started(5); return broken },
			func(to Stream) error { // the server repeats an old event
				to.Started(0)
				to.Changed(Change{Revision: 8})
				to.Changed(Change{Revision: 6})
				return broken
			},
			func(Stream) error { return &CompactedError{Revision: 20} },
			func(to Stream) error { to.Started(30); return broken },
		}}
		if !n.watchAndDrain(t) {
			t.Error("the drain did not complete")
		}
		if want := []uint64{0, 5, 8, 0, 30}; !slices.Equal(n.asked, want) {
			t.Errorf("it watched after the revisions %v, want %v", n.asked, want)
		}
		var got []string
		latest := -bench.Never
		for _, s := range slices.DeleteFunc(n.samples, func(s bench.Sample) bool { return s.Kind == bench.Write }) {
			got = append(got, fmt.Sprint(s.Kind, " ", s.Outcome, " ", max(s.Arg, s.Expect)))
			if s.Done <= latest {
				t.Errorf("sample %d is not later than the one before", len(got))
			}
			latest = s.Done
		}
		want := []string{
			"watch ok 5", "watch unknown 0", "watch ok 0", "receive ok 8", "receive ok 6", "watch unknown 0", "watch rejected 20",
			"watch ok 30", "watch unknown 0", "watch ok 0", "receive ok 99",
		}
		if !slices.Equal(got, want) {
			t.Errorf("recorded %q, want %q", got, want)
		}
	})
}

func TestDrainGivesUpOnSilentWatcher(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		if new(scriptedNode).watchAndDrain(t) {
			t.Error("the drain completed, although no marker arrived")
		}
	})
}
