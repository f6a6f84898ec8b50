package objects

import (
	"math/rand/v2"
	"slices"
	"testing"

	"nines/analysis/linear"
	"nines/bench"
	"nines/testbed/support/golden"
)

var aQueue = object{
	draw: func(r *rand.Rand, id uint64) bench.Micro {
		if r.IntN(2) == 0 {
			return bench.Micro{Kind: bench.Append, Key: 1, Arg: id}
		}
		return bench.Micro{Kind: bench.Pop, Key: 1}
	},
	step: func(state []uint64, m bench.Micro) (bench.Found, []uint64) {
		switch {
		case m.Kind == bench.Append:
			return bench.Found{}, append(slices.Clip(state), m.Arg)
		case m.Kind == bench.List:
			return bench.Found{List: state}, state
		case len(state) == 0:
			return bench.Found{}, state
		}
		return bench.Found{Value: state[0]}, state[1:]
	},
	ends:  bench.Micro{Kind: bench.List, Key: 1},
	check: plainly(Queues),
}

func TestQueuesAgainstPorcupine(t *testing.T) {
	compareWithOracle(t, &aQueue, 20_000, 9)
	compareWithOracle(t, &aQueue, 2_000, 13)
}

func queued(sent, done int, kind bench.Kind, element uint64) event {
	e := event{Kind: kind, Key: 1, sent: sent, done: done, outcome: bench.OK}
	if kind == bench.Append {
		e.Arg = element
	} else {
		e.found.Value = element
	}
	return e
}

func leftOver(sent, done int, es ...uint64) event {
	return event{Kind: bench.List, Key: 1, sent: sent, done: done, outcome: bench.OK, found: bench.Found{List: es}, final: true}
}

func TestQueueViolations(t *testing.T) {
	messages := golden.Open(t)
	const in, out = bench.Append, bench.Pop
	for _, c := range []struct {
		name    string
		events  []event
		verdict linear.Verdict
		values  string
		bad     int
	}{
		{"all is well", []event{queued(1, 2, in, 7), queued(3, 4, in, 8), queued(5, 6, out, 7), queued(7, 8, out, 8), queued(9, 9, out, 0), leftOver(10, 11)}, linear.OK, "6 1", 0},
		{"invented", []event{queued(1, 2, in, 7), queued(5, 6, out, 9)}, linear.Illegal, "9", 1},
		{"taken twice", []event{queued(1, 2, in, 7), queued(5, 6, out, 7), queued(7, 8, out, 7)}, linear.Illegal, "7", 3},
		{"taken and there", []event{queued(1, 2, in, 7), queued(5, 6, out, 7), leftOver(7, 8, 7)}, linear.Illegal, "7 1", 3},
		{"twice there", []event{queued(1, 2, in, 7), leftOver(7, 8, 7, 7)}, linear.Illegal, "7", 1},
		{"too early", []event{queued(1, 2, out, 7), queued(3, 4, in, 7)}, linear.Illegal, "", 2},
		{"out of order", []event{queued(1, 2, in, 7), queued(3, 4, in, 8), queued(5, 6, out, 8), queued(7, 8, out, 7)}, linear.Illegal, "7 8", 4},
		{"left over out of order", []event{queued(1, 2, in, 7), queued(3, 4, in, 8), leftOver(7, 8, 8, 7)}, linear.Illegal, "7 8", 3},
		{"overtaken", []event{queued(1, 2, in, 7), queued(3, 4, in, 8), queued(5, 6, out, 8)}, linear.Illegal, "", 3},
		{"perhaps taken", []event{queued(1, 2, in, 7), queued(3, 4, in, 8), queued(5, 6, out, 8), lost(queued(4, 5, out, 0))}, linear.OK, "", 0},
		{"taken too late", []event{queued(1, 2, in, 7), queued(3, 4, in, 8), queued(5, 6, out, 8), lost(queued(7, 8, out, 0))}, linear.Illegal, "1 0", 3},
		{"gone", []event{queued(1, 2, in, 7), queued(3, 4, in, 8), leftOver(5, 6, 8)}, linear.Illegal, "", 3},
		{"all gone", []event{queued(1, 2, in, 7), leftOver(5, 6)}, linear.Illegal, "", 2},
		{"not empty", []event{queued(1, 2, in, 7), queued(3, 4, out, 0), queued(5, 6, out, 7)}, linear.Illegal, "7", 3},
		{"never empty", []event{queued(1, 2, in, 7), queued(3, 5, in, 8), queued(6, 10, out, 7), queued(4, 6, out, 0), queued(11, 12, out, 8)}, linear.Illegal, "", 5},
		{"full for ever", []event{queued(1, 2, in, 7), queued(3, 4, out, 0)}, linear.Illegal, "1 0", 2},
		{"not unique", []event{queued(1, 2, in, 7), queued(3, 4, in, 7)}, linear.Unknown, "", 0},
		{"no queue", []event{queued(1, 2, in, 7), counted(3, 4, bench.Add, 7)}, linear.Unknown, "1", 0},
		{"read in use", []event{queued(1, 9, in, 7), leftOver(5, 6)}, linear.Unknown, "", 0},
		{"read as soon as all was over", []event{queued(1, 2, in, 7), queued(3, 5, out, 7), leftOver(5, 6)}, linear.OK, "", 0},
		{"two endings", []event{queued(1, 2, in, 7), lost(queued(1, 2, out, 0)), leftOver(5, 6, 7), leftOver(7, 8)}, linear.Unknown, "", 0},
		{"the same ending twice", []event{queued(1, 2, in, 7), leftOver(5, 6, 7), leftOver(7, 8, 7)}, linear.OK, "", 0},
	} {
		s, r := records(c.events)
		got := Queues(s, r, linear.Options{})
		if got.Verdict != c.verdict || len(got.Bad) != c.bad {
			t.Errorf("%s: %+v, want %s", c.name, got, c.verdict)
		}
		golden.Check(t, messages, c.name, got.Why, c.values)
	}
}

func TestDurableQueues(t *testing.T) {
	messages := golden.Open(t)
	const in, out = bench.Append, bench.Pop
	for _, c := range []struct {
		name    string
		events  []event
		verdict linear.Verdict
		values  string
	}{
		{"all are accounted for", []event{queued(1, 2, in, 7), queued(3, 4, in, 8), queued(5, 6, out, 7), leftOver(10, 11, 8)}, linear.OK, "2 1"},
		{"one is lost", []event{queued(1, 2, in, 7), queued(3, 4, in, 8), leftOver(10, 11, 8)}, linear.Illegal, "7"},
		{"one may have been taken", []event{queued(1, 2, in, 7), lost(queued(3, 4, out, 0)), leftOver(10, 11)}, linear.OK, ""},
		{"one was not acknowledged", []event{lost(queued(1, 2, in, 7)), leftOver(10, 11)}, linear.OK, ""},
		{"nobody looked", []event{queued(1, 2, in, 7)}, linear.Unknown, "1"},
		{"nobody had to look", []event{queued(1, 2, in, 7), queued(3, 4, out, 7)}, linear.OK, ""},
	} {
		s, r := records(c.events)
		got := DurableQueues(s, r, linear.Options{})
		if got.Verdict != c.verdict {
			t.Errorf("%s: %+v, want %s", c.name, got, c.verdict)
		}
		golden.Check(t, messages, c.name, got.Why, c.values)
	}
}
