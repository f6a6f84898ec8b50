package verdict

import (
	"slices"
	"strings"
	"testing"
	"time"

	"nines/analysis/internal/recordtest"
	"nines/bench"
	"nines/results"
)

// withReadings returns a trial of three nodes that were read once a second. n1 and n3 apply ten commands per second,
// and n2 has the given positions. Its digests differ from the index differsFrom on.
func withReadings(ofN2 []uint64, differsFrom uint64, events ...bench.Event) *trial {
	t := new(trial)
	t.Facts = recordtest.Facts(time.Minute)
	t.Facts.Nodes, t.Events = []string{"n1", "n2", "n3"}, events
	for i, own := range ofN2 {
		others, digest := uint64(10*(i+1)), own
		if own >= differsFrom {
			digest += 1000
		}
		p := results.Positions{At: time.Duration(i+1) * time.Second, Applied: []uint64{others, own, others}, Digests: []uint64{others, digest, others}}
		t.Positions, t.Facts.Statuses = append(t.Positions, p), nil
		for i, node := range t.Facts.Nodes {
			t.Facts.Statuses = append(t.Facts.Statuses, results.Final{Node: node, Up: true, Applied: p.Applied[i], Digest: p.Digests[i]})
		}
	}
	return t
}

func eventOfN2(kind bench.EventKind, seconds float64) bench.Event {
	return bench.Event{Node: "n2", Kind: kind, At: recordtest.Seconds(seconds)}
}

func TestFirstDifference(t *testing.T) {
	steady := []uint64{10, 20, 30, 40, 50, 60}
	traced := withReadings(steady, 25)
	traced.Facts.Statuses[1].FirstDifference = 25
	leaderless := withReadings(steady, 25)
	leaderless.Facts.Guarantees.Leaderless = true
	for _, c := range []struct {
		name  string
		trial *trial
		want  string
	}{
		{"between two readings", withReadings(steady, 25), "at an index from 21 to 30"},
		{"traced", traced, "at index 25"},
		{"no common position in between", withReadings([]uint64{10, 19, 29, 40}, 25), "at an index from 11 to 40"},
		{"before the first reading", withReadings(steady, 5), "at or before index 10"},
		{"a restart may have replayed other commands", withReadings(steady, 25, eventOfN2(bench.EventKilled, 2.1), eventOfN2(bench.EventRestarted, 2.2)), "at or before index 40"},
		{"a snapshot may have other commands", withReadings(steady, 25, eventOfN2(bench.EventInstalled, 2.5)), "at or before index 40"},
		{"equal again after a restart", withReadings(steady, 45, eventOfN2(bench.EventRestarted, 1.5)), "at an index from 41 to 50"},
		{"the position fell", withReadings([]uint64{10, 20, 5, 40}, 25), "at or before index 40"},
		{"no single log", leaderless, "at or before index 60"},
	} {
		want := "n2 differs from n1 and n3, first " + c.want + " ("
		if got := c.trial.converged(); got.Verdict != VerdictIllegal || !strings.HasPrefix(got.Why, want) {
			t.Errorf("%s: %s: %s, want %q", c.name, got.Verdict, got.Why, want)
		}
	}
}

func TestAppliedPositionFalls(t *testing.T) {
	const never = 1000
	falls := []uint64{10, 20, 30, 15, 50}
	with := func(change func(*trial)) *trial {
		t := withReadings(falls, never)
		change(t)
		return t
	}
	rewound := eventOfN2(bench.EventRewound, 1.5)
	rewound.Detail = "from 15 to 12"
	for _, c := range []struct {
		name  string
		trial *trial
		want  Verdict // "" if there is no check
		says  string
	}{
		{"falls", withReadings(falls, never), VerdictIllegal, "n2 fell from 30 to 15 without a restart, between 3.000 s and 4.000 s"},
		{"an old snapshot", withReadings(falls, never, eventOfN2(bench.EventInstalled, 3.5)), VerdictIllegal, "installed a snapshot"},
		{"between two readings", withReadings([]uint64{10, 20}, never, rewound), VerdictIllegal, "from 15 to 12"},
		{"the earlier of two", withReadings(falls, never, rewound), VerdictIllegal, "from 15 to 12"},
		{"during a pause", withReadings([]uint64{10, 0, 5}, never), VerdictIllegal, "from 10 to 5"},
		{"long after a restart", withReadings(falls, never, eventOfN2(bench.EventKilled, 1.1), eventOfN2(bench.EventRestarted, 1.2)), VerdictIllegal, ""},
		{"another node restarts", withReadings(falls, never, bench.Event{Node: "n1", Kind: bench.EventRestarted, At: recordtest.Seconds(3.5)}), VerdictIllegal, ""},
		{"unknown for a while", withReadings([]uint64{10, 0, 10}, never), "", ""},
		{"restarts", withReadings(falls, never, eventOfN2(bench.EventKilled, 3.1), eventOfN2(bench.EventRestarted, 3.2)), "", ""},
		{"restarts during a reading", withReadings(falls, never, eventOfN2(bench.EventKilled, 2.8), eventOfN2(bench.EventRestarted, 2.9)), "", ""},
		{"a restart is reported late", withReadings(falls, never, eventOfN2(bench.EventKilled, 1.9), eventOfN2(bench.EventRestarted, 4.1)), "", ""},
		{"is replaced", withReadings(falls, never, eventOfN2(bench.EventJoined, 3.5)), "", ""},
		{"a server's offset", with(func(t *trial) {
			for i := range t.Positions {
				t.Positions[i].Digests = nil
			}
		}), "", ""},
		{"no single log", with(func(t *trial) { t.Facts.Guarantees.Leaderless = true }), "", ""},
		{"may lose writes", with(func(t *trial) { t.Facts.Guarantees.Survives = results.DurableNever }), VerdictNA, "not claimed"},
		{"need not converge", with(func(t *trial) { t.Facts.Guarantees.Declared.Convergence = "none" }), VerdictNA, "not claimed"},
	} {
		var got Check
		checks := c.trial.checks()
		if i := slices.IndexFunc(checks, func(c Check) bool { return c.Name == "monotonic" }); i >= 0 {
			got = checks[i]
		}
		if got.Verdict != c.want || !strings.Contains(got.Why, c.says) {
			t.Errorf("%s: %q: %s, want %q: %s", c.name, got.Verdict, got.Why, c.want, c.says)
		}
	}
}
