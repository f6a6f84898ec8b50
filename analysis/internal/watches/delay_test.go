package watches_test

import (
	"math"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/internal/watches"
	"nines/bench"
	"nines/results"
)

// steady returns a history in which each watcher gets each write at the time that arrival gives for its acknowledgement.
func steady(writes int, arrival func(node int, acknowledged time.Duration) time.Duration) *stream {
	s := &stream{level: results.EveryChange, watchers: make([][]bench.Sample, 3)}
	for i := range writes {
		s.write(uint64(i%keys), bench.OK, true)
	}
	for node := range s.watchers {
		s.state(node, -ms, bench.OK, 1)
		for _, c := range s.changes {
			if at := arrival(node, c.Done); at != bench.Never {
				s.event(node, at, c, c.Result)
			}
		}
	}
	return s
}

func TestSilentlyBehind(t *testing.T) {
	const from, to = 3 * time.Second, 7 * time.Second
	during := func(arrival func(time.Duration) time.Duration, nodes int) *stream {
		return steady(2000, func(node int, at time.Duration) time.Duration {
			if node < nodes && at >= from && at < to {
				return arrival(at)
			}
			return at + 2*ms
		})
	}
	stalled := func(nodes int) *stream { return during(func(time.Duration) time.Duration { return to }, nodes) }
	told := stalled(1)
	for _, x := range []bench.Sample{{Done: from + time.Second, Outcome: bench.Unknown}, {Done: to - 1, Outcome: bench.OK}} {
		x.Kind, x.Class, x.Session, x.Key = bench.Watch, bench.Delivery, 1, keys
		told.watchers[0] = append(told.watchers[0], x)
	}
	down := during(func(time.Duration) time.Duration { return bench.Never }, 3)
	for i := range down.writes {
		if w := &down.writes[i]; w.Done >= from && w.Done < to {
			w.Outcome, w.Result = bench.Unknown, 0
		}
	}
	for name, c := range map[string]struct {
		history *stream
		want    time.Duration
	}{
		"healthy":                  {stalled(0), 0},
		"one watcher stalls":       {stalled(1), to - from},
		"all stall at once":        {stalled(3), to - from},
		"an error ends it":         {told, time.Second},
		"no write is acknowledged": {down, 0},
		"late within the deadline": {during(func(at time.Duration) time.Duration { return at + 80*ms }, 1), 0},
		"steadily late":            {during(func(at time.Duration) time.Duration { return at + 500*ms }, 1), to - from + 500*ms},
	} {
		s := analysis.Analyze(c.history.input(bench.Interval{Fault: "pause(n1)", Nodes: []string{"n1"}, Start: from, HealFrom: to, End: to}), analysis.Options{})
		for of, got := range map[string]analysis.MS{
			"trial": s.Watchers.Behind.Total, "fault": s.Episodes[0].SilentlyBehind.Total, "watcher": s.Watchers.ByNode[0].Behind.Total,
		} {
			if !(math.Abs(float64(got)-float64(c.want/ms)) <= 25) {
				t.Errorf("%s: %v ms for the %s, want %v", name, got, of, c.want)
			}
		}
	}
}

func TestDelayCountsEachWatcher(t *testing.T) {
	history := steady(2000, func(node int, at time.Duration) time.Duration { return at + time.Duration(10*node)*ms })
	got := analysis.Analyze(history.input(), analysis.Options{}).Messages.EndToEnd
	if got.N != 6000 || got.P50 != 11 || got.Max != 21 {
		t.Errorf("got %+v, want 6000 delays with a median of 11 ms and a maximum of 21 ms", got)
	}
}

// The watchers are waited for as long as markers are tried, even if the server rejects them all.
func TestMissingEventsCountAfterAnyMarker(t *testing.T) {
	const writes, missing = 100, 10
	never := func(markers ...bench.Outcome) (n int) {
		history := steady(writes, func(node int, at time.Duration) time.Duration {
			if node == 0 && at >= (writes-missing)*spacing {
				return bench.Never
			}
			return at
		})
		for _, outcome := range markers {
			history.write(0, outcome, false)
			history.writes[len(history.writes)-1].Class = bench.Delivery
		}
		samples := history.samples()
		h := watches.Read(func(yield func(*bench.Sample) bool) {
			for i := 0; i < len(samples) && yield(&samples[i]); i++ {
			}
		})
		for _, delay := range h.Delays(writes * spacing) {
			if delay == bench.Never {
				n++
			}
		}
		if w, _ := h.Unfinished(); (w != nil) != (n > 0) {
			t.Errorf("markers %v: %d events never arrived, and the unfinished watcher is %v", markers, n, w)
		}
		return n
	}
	if got := never(); got != 0 {
		t.Errorf("%d events never arrived, although the history ends before the wait", got)
	}
	for _, outcome := range []bench.Outcome{bench.Unknown, bench.Rejected} {
		if got := never(outcome); got != missing {
			t.Errorf("%d events never arrived after a marker with the outcome %v, want %d", got, outcome, missing)
		}
	}
}
