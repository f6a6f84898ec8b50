package worsetest

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"nines/analysis"
	"nines/analysis/project"
)

func collected(all []Injection) project.System {
	var summaries []analysis.Summary
	for _, j := range all {
		summaries = append(summaries, j.Summary())
	}
	return project.Collect([]project.Run{{Dir: "run", Summaries: summaries}}, project.SLOOutage)[0]
}

// anySeconds draws from 0.1 s to about 3 h, evenly on a logarithmic scale.
func anySeconds(rng *rand.Rand) float64 { return math.Round(math.Pow(10, 5*rng.Float64())) / 10 }

// anyOutage draws no outage, a failover, or an outage that outlasts its fault.
func anyOutage(rng *rand.Rand, length float64) float64 {
	return []float64{0, length * rng.Float64() / 100, length * rng.Float64(), length + anySeconds(rng)}[rng.IntN(1+rng.IntN(4))]
}

func anyTable(rng *rand.Rand) project.Table {
	var t project.Table
	for _, name := range []string{"a", "b"} {
		rate := 10 * rng.Float64()
		e := project.Entry{Name: name, Faults: []string{name}, Rate: project.Range{Low: rate / 2, Mid: rate, High: 3 * rate}}
		e.Repair = []project.Repair{nil, project.Constant(anySeconds(rng)), project.Exponential(anySeconds(rng)), project.Lognormal{Mu: 5, Sigma: 1}}[rng.IntN(4)]
		t.Entries = append(t.Entries, e)
	}
	return t
}

// wantNoBetter checks that the upper bound of the worse system is no lower, and that it does not meet an SLO
// that the better one just fails to meet. If all is set, the estimate and the lower bound must not fall
// either.
func wantNoBetter(t *testing.T, what string, table project.Table, better, worse project.System, all bool) {
	t.Helper()
	within := func(s project.System, slo float64) *project.Projection {
		p, err := project.Project(s, table, project.Options{SLO: slo, Years: 1, Seed: 1})
		if err != nil {
			t.Fatalf("%s: %v", what, err)
		}
		return p
	}
	const rounding = 1 - 1e-6
	p := within(better, 0.9999)
	q := within(worse, 1-0.999*float64(p.To)/project.Year)
	if q.To < rounding*p.To || q.SLOResult == project.SLOMet {
		t.Errorf("%s: the upper bound goes from %v to %v s, and the SLO is %s", what, p.To, q.To, q.SLOResult)
	}
	if all && (q.From < rounding*p.From || q.Mid.Expected < rounding*p.Mid.Expected) {
		t.Errorf("%s: the lower bound goes from %v to %v s, and the estimate from %v to %v s", what, p.From, q.From, p.Mid.Expected, q.Mid.Expected)
	}
	if d := project.Compare(q, p); d.Less {
		t.Errorf("%s: it has significantly less expected downtime: %+v", what, d)
	}
	if e := q.Expected; !(0 <= e.Lo && e.Lo <= e.Value && e.Value <= e.Hi && e.Hi <= q.To) {
		t.Errorf("%s: the expected downtime is %+v, and the worst case %v s", what, e, q.To)
	}
}

// worseRun makes the trials of a projected run worse, one change after the other.
func worseRun(t *testing.T, seed uint64, _ *tally) {
	rng := rand.New(rand.NewPCG(seed, 1))
	table := anyTable(rng)
	long := 1 + anySeconds(rng)
	lengths := []float64{long, long / 10}[:1+rng.IntN(2)]
	var all []Injection
	for i := range 4 + rng.IntN(50) {
		length := lengths[i/2%len(lengths)]
		all = append(all, Injection{Fault: table.Entries[i%2].Name, Length: length, Reads: anyOutage(rng, length), Writes: anyOutage(rng, length)})
	}
	wantNoBetter(t, "fewer trials", table, collected(slices.Repeat(all, 3)), collected(all), false)
	for step := range 8 {
		before := collected(all)
		j := &all[1+rng.IntN(len(all)-1)] // the first trial always counts, so that there is something to project
		change := []string{"longer", "longer", "unfinished", "stuck", "unobserved", "invalid", "unready", "inconsistent"}[rng.IntN(8)]
		switch change {
		case "longer":
			mostlyUnobserved := j.Unobserved > min(j.Reads, j.Writes)
			outage := []*float64{&j.Reads, &j.Writes}[rng.IntN(2)]
			*outage += anySeconds(rng)
			// A slow failover in a long fault is evidence that the outages which short faults censored
			// end by themselves too. It rightly narrows the range.
			if len(lengths) > 1 && j.Length == long {
				*outage = max(*outage, long)
			}
			// If most of the outage were now observed, the episode would count, and a larger sample narrows the range.
			if mostlyUnobserved && j.Unobserved <= min(j.Reads, j.Writes) {
				j.Unobserved += min(j.Reads, j.Writes)
			}
		case "unfinished":
			j.Unfinished = true
		case "stuck":
			j.Stuck = true
		case "unobserved":
			j.Unobserved += anySeconds(rng)
		case "invalid":
			j.Invalid = true
		case "unready":
			j.Unready = true
		case "inconsistent":
			j.Inconsistent = true
		}
		after := collected(all)
		whole := change == "longer" && len(lengths) == 1 && len(after.Episodes) == len(before.Episodes)
		wantNoBetter(t, fmt.Sprintf("step %d: %s", step, change), table, before, after, whole)
	}
}

// The slowest failover bounds the outages that short faults censored, also once it no longer ends in time.
func TestCensoringTheSlowestFailoverIsNoBetter(t *testing.T) {
	entry := project.Entry{Name: "a", Faults: []string{"a"}, Rate: fixed(1), Repair: project.Constant(100)}
	others := slices.Repeat([]Injection{{Fault: "a", Length: 10, Writes: 10}, {Fault: "a", Length: 100, Writes: 11}}, 50)
	with := func(outage float64) project.System {
		return collected(append(others, Injection{Fault: "a", Length: 100, Writes: outage}))
	}
	wantNoBetter(t, "censored", project.Table{Entries: []project.Entry{entry}}, with(80), with(100), false)
}

// worseOutages is [worseRun] for the rows of a CSV file. They do not say how an outage ended, and may lack the length
// of the fault.
func worseOutages(t *testing.T, seed uint64, _ *tally) {
	rng := rand.New(rand.NewPCG(seed, 2))
	table := anyTable(rng)
	table.Entries = table.Entries[:1]
	length := 1 + anySeconds(rng)
	duration := []float64{length, math.NaN()}[rng.IntN(2)]
	s := project.System{Name: "x", Episodes: []project.Episode{{Fault: "a", Duration: duration, Outage: 1}}}
	for range rng.IntN(80) {
		s.Episodes = append(s.Episodes, project.Episode{Fault: "a", Duration: duration, Outage: anyOutage(rng, length)})
	}
	for step := range 8 {
		worse := project.System{Name: "x", Episodes: slices.Clone(s.Episodes)}
		e := &worse.Episodes[rng.IntN(len(s.Episodes))]
		change := []string{"longer", "longer", "unfinished", "no duration"}[rng.IntN(4)]
		switch {
		case change == "longer":
			e.Outage += anySeconds(rng)
		case change == "unfinished":
			e.Censored = true
		case table.Entries[0].Repair == nil: // the durations stand in for the repair time
		case e.Outage > length: // the duration is the evidence of a slow recovery, which counts for other faults too
		default:
			e.Duration = math.NaN()
		}
		// The estimate infers how censored outages end from the others, and may fall if those get longer.
		whole := change == "longer" && math.IsNaN(duration) && !slices.ContainsFunc(s.Episodes, func(e project.Episode) bool { return e.Censored })
		wantNoBetter(t, fmt.Sprintf("step %d: %s", step, change), table, s, worse, whole)
		wantMeasuredWithinRange(t, worse, table.Entries[0])
		s = worse
	}
}

func wantMeasuredWithinRange(t *testing.T, s project.System, entry project.Entry) {
	t.Helper()
	sum := 0.0
	for _, e := range s.Episodes {
		sum += entry.Rate.High * e.Outage / float64(len(s.Episodes))
	}
	measured := -project.Year * math.Expm1(-sum/project.Year) // outages may overlap
	if p := projected(t, s, entry); float64(p.To) < (1-1e-9)*measured {
		t.Errorf("the measured outages amount to %v s a year, but the range ends at %v s", measured, p.To)
	}
}

func fixed(rate float64) project.Range { return project.Range{Low: rate, Mid: rate, High: rate} }

func projected(t *testing.T, s project.System, entries ...project.Entry) *project.Projection {
	t.Helper()
	p, err := project.Project(s, project.Table{Entries: entries}, project.Options{SLO: 0.9999, Years: 1, Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	return p
}
