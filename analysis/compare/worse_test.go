package compare

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/threshold"
	"nines/bench"
	"nines/internal/test/testenv"
	"nines/results"
)

// A behavior describes one generated trial. Its fault is injected after faultAt.
type behavior struct {
	repeat          int
	latency, outage time.Duration
	failing         float64       // fraction of the workload's requests that fail
	unobserved      time.Duration // how long nines sends no probe, from the start of the fault
	lost            int
	unread          bool
	invalid         bool
	verdict         analysis.Verdict
	interrupted     bool
}

const (
	trialLength = 6 * time.Second
	faultAt     = 3 * time.Second
)

// history simulates the requests of one class, which alternate between reads and writes.
func (b behavior) history(class bench.Class, period time.Duration) (all []bench.Sample) {
	r := rand.New(rand.NewPCG(uint64(b.repeat), uint64(class)))
	for due := time.Duration(0); due < trialLength; due += period {
		id := uint64(class)<<32 + uint64(len(all)+1)
		s := bench.Sample{Due: due, Sent: due, Session: id, Key: id, Kind: bench.Read, Outcome: bench.OK, Class: class}
		if id%2 == 1 {
			s.Kind, s.Arg = bench.Write, id
		}
		if class == bench.Probe && due >= faultAt && due < faultAt+b.unobserved {
			s.Sent = faultAt + b.unobserved
		}
		s.Done = s.Sent + time.Duration(float64(b.latency)*(1+r.Float64()))
		if fails := r.Float64() < b.failing && class == bench.Main; fails || s.Sent >= faultAt && s.Sent < faultAt+b.outage {
			s.Outcome = bench.Unknown
		}
		all = append(all, s)
	}
	return all
}

// analyze derives speed and downtime from a history, and takes the rest as given.
func (b behavior) analyze() Trial {
	const probePeriod, loadPeriod = 20 * time.Millisecond, 10 * time.Millisecond
	in := analysis.Input{
		Facts: results.Facts{
			Trial: fmt.Sprint("s-", b.repeat), System: "s", Repeat: b.repeat, Nodes: []string{"n1"}, Arrivals: "constant", Rate: 100,
			Duration: trialLength, Deadline: time.Second, Abandon: time.Second, Probe: probePeriod,
			Guarantees: results.Guarantees{Reads: "none", Survives: results.DurableNever},
		},
		Samples: slices.Concat(b.history(bench.Main, loadPeriod), b.history(bench.Probe, probePeriod)),
		Faults:  []bench.Interval{{Fault: "kill(n1)", Evidence: "killed", Start: faultAt, Injected: faultAt, HealFrom: faultAt + time.Second, End: faultAt + time.Second}},
	}
	s := analysis.Analyze(in, analysis.Options{})
	s.Valid, s.Gates, s.Verdict = !b.invalid, nil, b.verdict
	if b.invalid {
		s.Gates = []analysis.Gate{{Name: "a check that affects every metric"}}
	}
	s.Writes = &analysis.Writes{Acknowledged: 1000, Lost: b.lost}
	if b.unread {
		s.Writes.Lost, s.Writes.Unread = 0, b.lost+1
	}
	s.Episodes[0].Writes = s.Writes
	if b.interrupted {
		s.Facts.Interrupted = &results.Interrupted{Planned: 2 * trialLength}
	}
	return NewTrial(s, nil)
}

func milliseconds(r *rand.Rand, from, to int) time.Duration {
	return time.Duration(from+r.IntN(to-from)) * time.Millisecond
}

// worsenings make a system worse, or the evidence about it weaker.
func worsenings(r *rand.Rand) []func(*behavior) {
	return []func(*behavior){
		func(b *behavior) { b.outage += milliseconds(r, 100, 1000) },
		func(b *behavior) { b.outage = trialLength },
		func(b *behavior) { b.latency *= 2 },
		func(b *behavior) { b.failing += r.Float64() / 2 },
		func(b *behavior) { b.lost += 1 + r.IntN(5) },
		func(b *behavior) { b.unread = true },
		func(b *behavior) { b.unobserved = b.outage + milliseconds(r, 100, 500) },
		func(b *behavior) { b.invalid = true },
		func(b *behavior) { b.verdict = analysis.VerdictUnknown },
		func(b *behavior) { b.verdict = analysis.VerdictIllegal },
		func(b *behavior) { b.interrupted = true },
	}
}

func generate(r *rand.Rand, trials int) (all []behavior) {
	longest := 300 + r.IntN(1500)
	for i := range trials {
		all = append(all, behavior{
			repeat: i + 1, latency: milliseconds(r, 2, 5), outage: milliseconds(r, 200, longest), lost: max(0, r.IntN(12)-8), verdict: analysis.VerdictOK,
		})
	}
	return all
}

// worsen applies one kind of worsening to a few trials, or to the worst ones, which would gain most from being dropped.
func worsen(r *rand.Rand, all []behavior, change func(*behavior)) []behavior {
	all = slices.Clone(all)
	limit, worst := milliseconds(r, 200, 1500), r.IntN(2) == 0
	for i := range all {
		if worst && all[i].outage > limit || !worst && r.IntN(3) == 0 {
			change(&all[i])
		}
	}
	return all
}

// recorder analyzes each behavior once.
type recorder map[behavior]Trial

func (known recorder) run(dir string, all []behavior) Run {
	run := Run{Dir: dir}
	for _, b := range all {
		if _, ok := known[b]; !ok {
			known[b] = b.analyze()
		}
		run.Trials = append(run.Trials, known[b])
	}
	return run
}

// A gate is one condition as a threshold and, if there is such a form, as --fail-on.
type gate struct{ threshold, failOn string }

// gates returns upper limits near the generated values.
func gates(r *rand.Rand) (all []gate) {
	for _, m := range []struct{ name, bound string }{
		{"write_downtime", fmt.Sprint(milliseconds(r, 400, 2000))},
		{"gap_max", fmt.Sprint(milliseconds(r, 400, 2000))},
		{"gap_total", fmt.Sprint(milliseconds(r, 400, 2000))},
		{"out", fmt.Sprint(milliseconds(r, 400, 2000))},
		{"response_p50", fmt.Sprint(milliseconds(r, 4, 10))},
		{"response_p99", "1s"},
		{"error_rate", fmt.Sprint(5+r.IntN(30), "%")},
		{"writes_lost", fmt.Sprint(1 + r.IntN(3))},
	} {
		margin := r.IntN(150)
		all = append(all, gate{threshold: m.name + " < " + m.bound},
			gate{fmt.Sprintf("median(%s) < %s", m.name, m.bound), m.name + " < " + m.bound},
			gate{fmt.Sprintf("%s <= %d%% of baseline", m.name, 100+margin), fmt.Sprintf("%s +%d%%", m.name, margin)})
	}
	return all
}

// passes evaluates a gate, and checks that both of its forms agree.
func (g gate) passes(t *testing.T, baseline, current Run) (bool, string) {
	parsed, err := threshold.Parse(g.threshold)
	if err != nil {
		t.Fatal(err)
	}
	got := parsed.Evaluate(current.Summaries(), baseline.Summaries())[0]
	var other []Judgement
	if limit, err := ParseLimit(g.failOn); err == nil {
		other = limit.Judge(current.Summaries())
	} else if change, err := ParseCondition(g.failOn); err == nil {
		both, _ := Chosen{}.Runs(baseline, current)
		other = change.Judge(&both)
	}
	want := map[threshold.Status]Outcome{threshold.Pass: Kept, threshold.Fail: Broken, threshold.Inconclusive: Unjudged}[got.Status]
	if g.failOn != "" && (len(other) != 1 || other[0].Outcome != want) {
		t.Errorf("%s is %s (%s), but %s is %+v", g.threshold, want, got.Detail, g.failOn, other)
	}
	return got.Status == threshold.Pass, got.Detail
}

// The seeds are fixed, because the property has a known exception. An outage that lasts until the end of its trial
// has no upper bound, but the same period has one if it was not observed at all. Seed 987654333 shows that.
func TestWorseIsNeverBetter(t *testing.T) {
	passed, refused := 0, 0
	for seed := range testenv.Seeds[uint64](22, 110) {
		r, known := rand.New(rand.NewPCG(seed, 69)), recorder{}
		kinds, trials := worsenings(r), 4+r.IntN(5)
		baseline := known.run("baseline", generate(r, trials))
		first := worsen(r, generate(r, trials), kinds[r.IntN(len(kinds))])
		if r.IntN(2) == 0 {
			first = generate(r, trials)
		}
		before := known.run("before", first)
		after := known.run("after", worsen(r, first, kinds[int(seed)%len(kinds)]))
		for _, g := range gates(r) {
			if ok, was := g.passes(t, baseline, before); ok {
				passed++
			} else if ok, is := g.passes(t, baseline, after); ok {
				t.Errorf("seed %d: %s did not pass with %s, but passes with %s", seed, g.threshold, was, is)
			} else {
				refused++
			}
		}
	}
	if min(passed, refused) < (passed+refused)/10 {
		t.Errorf("%d gates passed and %d did not: the bounds are too far from the values", passed, refused)
	}
}

func TestNoSideIsBetterForItsDroppedTrials(t *testing.T) {
	side := func(outage time.Duration) (all []behavior) {
		for i := range 8 {
			all = append(all, behavior{repeat: i + 1, latency: time.Millisecond, outage: outage + time.Duration(i)*40*time.Millisecond, verdict: analysis.VerdictOK})
		}
		return all
	}
	gapMax, err := FindMetric("gap_max")
	if err != nil {
		t.Fatal(err)
	}
	known := recorder{}
	for name, c := range map[string]struct {
		spoil func(*behavior)
		want  Says
	}{
		"nothing":     {func(*behavior) {}, Better},
		"unrecovered": {func(b *behavior) { b.outage, b.verdict = trialLength, analysis.VerdictUnknown }, Nothing},
		"invalid":     {func(b *behavior) { b.outage, b.invalid = 2500*time.Millisecond, true }, Nothing},
		"violation":   {func(b *behavior) { b.verdict = analysis.VerdictIllegal }, Nothing},
	} {
		fast := side(300 * time.Millisecond)
		c.spoil(&fast[0])
		c.spoil(&fast[1])
		both, err := Chosen{gapMax}.Runs(known.run("a", side(time.Second)), known.run("b", fast))
		if err != nil {
			t.Fatal(err)
		}
		if row := find(t, &both.Pairs[0], gapMax.Name); row.Says != c.want {
			t.Errorf("%s: B is %s, want %s: %+v", name, row.Says, c.want, row)
		}
	}
	never := side(trialLength)
	both, err := Chosen{gapMax}.Runs(known.run("a", side(2600*time.Millisecond)), known.run("b", never))
	if row := find(t, &both.Pairs[0], gapMax.Name); err != nil || row.CensoredA || !row.CensoredB || !math.IsInf(float64(row.Percent.Hi), 1) {
		t.Errorf("B never recovered: %+v, %v", row, err)
	}
}
