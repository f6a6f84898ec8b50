package worsetest

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/compare"
	"nines/analysis/threshold"
)

func milliseconds(r *rand.Rand, from, to int) time.Duration {
	return time.Duration(from+r.IntN(to-from)) * time.Millisecond
}

// worsenings make a system worse, or the evidence about it weaker.
func worsenings(r *rand.Rand) []func(*Behavior) {
	return []func(*Behavior){
		func(b *Behavior) { b.Outage += milliseconds(r, 100, 1000) },
		func(b *Behavior) { b.Outage = TrialLength },
		func(b *Behavior) { b.Delay += 2 * b.Latency }, // more jitter would move the ends of an outage either way
		func(b *Behavior) { b.Failing += r.Float64() / 2 },
		func(b *Behavior) { b.Lost += 1 + r.IntN(5) },
		func(b *Behavior) { b.Unread = true },
		func(b *Behavior) { b.Unobserved = max(b.Unobserved, b.Outage+milliseconds(r, 100, 500)) },
		func(b *Behavior) { b.Unobserved = TrialLength },
		func(b *Behavior) { b.Invalid = true },
		func(b *Behavior) { b.Verdict = analysis.VerdictUnknown },
		func(b *Behavior) { b.Verdict = analysis.VerdictIllegal },
		func(b *Behavior) { b.Interrupted = true },
	}
}

func generate(r *rand.Rand, trials int) (all []Behavior) {
	longest := 300 + r.IntN(1500)
	for i := range trials {
		all = append(all, Behavior{
			Repeat: i + 1, Latency: milliseconds(r, 2, 5), Outage: milliseconds(r, 200, longest), Lost: max(0, r.IntN(12)-8), Verdict: analysis.VerdictOK,
		})
	}
	return all
}

// worsen applies one kind of worsening to a few trials, or to the worst ones, which would gain most from being dropped.
func worsen(r *rand.Rand, all []Behavior, change func(*Behavior)) []Behavior {
	all = slices.Clone(all)
	limit, worst := milliseconds(r, 200, 1500), r.IntN(2) == 0
	for i := range all {
		if worst && all[i].Outage > limit || !worst && r.IntN(3) == 0 {
			change(&all[i])
		}
	}
	return all
}

// recorder analyzes each behavior once.
type recorder map[Behavior]compare.Trial

func (known recorder) run(dir string, all []Behavior) compare.Run {
	run := compare.Run{Dir: dir}
	for _, b := range all {
		if _, ok := known[b]; !ok {
			known[b] = compare.NewTrial(b.Summary(), nil)
		}
		run.Trials = append(run.Trials, known[b])
	}
	return run
}

// A gate is the text of a threshold.
type gate struct{ threshold string }

// gates returns upper limits near the generated values.
func gates(r *rand.Rand) (all []gate) {
	for _, m := range []struct{ name, bound string }{
		{"write_downtime", fmt.Sprint(milliseconds(r, 400, 2000))},
		{"gap_max", fmt.Sprint(milliseconds(r, 400, 2000))},
		{"gap_total", fmt.Sprint(milliseconds(r, 400, 2000))},
		{"full_downtime", fmt.Sprint(milliseconds(r, 400, 2000))},
		{"response_p50", fmt.Sprint(milliseconds(r, 4, 10))},
		{"response_p99", "1s"},
		{"error_rate", fmt.Sprint(5+r.IntN(30), "%")},
		{"lost_writes", fmt.Sprint(1 + r.IntN(3))},
	} {
		margin := r.IntN(150)
		all = append(all, gate{threshold: m.name + " < " + m.bound},
			gate{fmt.Sprintf("median(%s) < %s", m.name, m.bound)},
			gate{fmt.Sprintf("%s <= %d%% of baseline", m.name, 100+margin)})
	}
	return all
}

// passes evaluates a gate.
func (g gate) passes(t *testing.T, baseline, current compare.Run) (bool, string) {
	parsed, err := threshold.Parse(g.threshold)
	if err != nil {
		t.Fatal(err)
	}
	got := parsed.Evaluate(current.Summaries(), baseline.Summaries())[0]
	return got.Status == threshold.Pass, got.Detail
}

// worseTrials makes some trials of a run worse, and judges both runs against the same baseline.
func worseTrials(t *testing.T, seed uint64, count *tally) {
	r, known := rand.New(rand.NewPCG(seed, 69)), recorder{}
	kinds, trials := worsenings(r), 4+r.IntN(5)
	baseline := known.run("baseline", generate(r, trials))
	first := worsen(r, generate(r, trials), kinds[r.IntN(len(kinds))])
	if r.IntN(2) == 0 {
		first = generate(r, trials)
	}
	second := worsen(r, first, kinds[int(seed)%len(kinds)])
	wantNoNewPass(t, gates(r), baseline, known.run("before", first), known.run("after", second), count)
}

func wantNoNewPass(t *testing.T, all []gate, baseline, before, after compare.Run, count *tally) {
	t.Helper()
	for _, g := range all {
		if ok, was := g.passes(t, baseline, before); ok {
			count.passed++
		} else if ok, is := g.passes(t, baseline, after); ok {
			t.Errorf("%s did not pass with %s, but passes with %s", g.threshold, was, is)
		} else {
			count.refused++
		}
	}
}

// Each outage lasts 1.5 s, of which only the last 100 ms are observed. Those of the baseline last 300 ms.
func TestPartlyUnobservedOutageIsNotShortInAComparison(t *testing.T) {
	known := recorder{}
	run := func(outage, unobserved time.Duration) compare.Run {
		var all []Behavior
		for i := range 6 {
			all = append(all, Behavior{Repeat: i + 1, Latency: time.Millisecond, Outage: outage, Unobserved: unobserved, Verdict: analysis.VerdictOK})
		}
		return known.run("run", all)
	}
	for _, name := range []string{"write_downtime", "gap_max", "gap_total", "full_downtime"} {
		g := gate{threshold: name + " <= 150% of baseline"}
		if ok, detail := g.passes(t, run(300*time.Millisecond, 0), run(1500*time.Millisecond, 1400*time.Millisecond)); ok {
			t.Errorf("%s passes with %s", g.threshold, detail)
		}
	}
}

// An outage that never ended has no upper bound. It must not get one by going unobserved.
func TestUnobservedRecoveryIsNoBetter(t *testing.T) {
	known := recorder{}
	run := func(outage, unobserved time.Duration) compare.Run {
		return known.run("run", []Behavior{{Repeat: 1, Latency: time.Millisecond, Outage: outage, Unobserved: unobserved, Verdict: analysis.VerdictOK}})
	}
	for _, name := range []string{"write_downtime", "read_downtime", "gap_max", "gap_total", "full_downtime", "slo_outage", "write_slo_outage"} {
		g := gate{threshold: name + " < 1m"}
		wantNoNewPass(t, []gate{g}, compare.Run{}, run(TrialLength, 0), run(TrialLength, TrialLength), new(tally))
		if ok, detail := g.passes(t, compare.Run{}, run(0, 2*time.Second)); !ok {
			t.Errorf("%s does not pass although the recovery was observed: %s", g.threshold, detail)
		}
	}
}
