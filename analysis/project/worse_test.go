package project

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"nines/analysis"
	"nines/internal/test/testenv"
)

// An injection is a generated trial with one fault. Times are in seconds.
type injection struct {
	fault         string
	length        float64
	reads, writes float64 // the outage of each kind of request
	unobserved    float64

	unfinished, stuck, invalid, unready, inconsistent bool
}

func (j injection) summary() analysis.Summary {
	ms := func(s float64) analysis.MS { return analysis.MS(1000 * s) }
	kind := func(name string, outage float64, censored bool) analysis.EpKind {
		return analysis.EpKind{
			Kind: name, Inject: analysis.Window{SLO: analysis.Outage{Length: ms(outage)}},
			OutSLO: analysis.Stretches{Total: ms(outage), Censored: censored},
		}
	}
	return trial("trial", func(s *analysis.Summary) {
		all := kind("", min(j.reads, j.writes), false)
		s.Episodes = []analysis.Episode{{
			Fault: j.fault, HealFrom: ms(j.length), Evidence: "n1 was down", Inject: all.Inject, OutSLO: all.OutSLO,
			ByKind:     []analysis.EpKind{kind("read", j.reads, false), kind("write", j.writes, j.unfinished)},
			Unobserved: ms(j.unobserved), Unready: j.unready,
		}}
		s.Valid = !j.invalid
		if j.stuck {
			s.Verdict = analysis.VerdictUnknown
			s.Checks = []analysis.Check{{Verdict: analysis.VerdictUnknown, Anomaly: analysis.AnomalyNeverCameBack}}
		}
		if j.inconsistent {
			s.Verdict = analysis.VerdictIllegal
		}
	})
}

func collected(all []injection) System {
	var summaries []analysis.Summary
	for _, j := range all {
		summaries = append(summaries, j.summary())
	}
	return Collect([]Run{{Dir: "run", Summaries: summaries}}, SLOOutage)[0]
}

// anySeconds draws from 0.1 s to about 3 h, evenly on a logarithmic scale.
func anySeconds(rng *rand.Rand) float64 { return math.Round(math.Pow(10, 5*rng.Float64())) / 10 }

// anyOutage draws no outage, a failover, or an outage that outlasts its fault.
func anyOutage(rng *rand.Rand, length float64) float64 {
	return []float64{0, length * rng.Float64() / 100, length * rng.Float64(), length + anySeconds(rng)}[rng.IntN(1+rng.IntN(4))]
}

func anyTable(rng *rand.Rand) Table {
	var t Table
	for _, name := range []string{"a", "b"} {
		e := yearly(name, 0)
		e.Rate = Range{0.5, 1, 3}.times(10 * rng.Float64())
		e.Repair = []Repair{nil, Constant(anySeconds(rng)), Exponential(anySeconds(rng)), Lognormal{Mu: 5, Sigma: 1}}[rng.IntN(4)]
		t.Entries = append(t.Entries, e)
	}
	return t
}

// wantNoBetter checks that the upper bound of the worse system is no lower, and that it does not meet an SLO
// that the better one just fails to meet. If all is set, the estimate and the lower bound must not fall
// either.
func wantNoBetter(t *testing.T, what string, table Table, better, worse System, all bool) {
	t.Helper()
	project := func(s System, slo float64) *Projection {
		p, err := Project(s, table, Options{SLO: slo, Years: 1, Seed: 1})
		if err != nil {
			t.Fatalf("%s: %v", what, err)
		}
		return p
	}
	const rounding = 1 - 1e-6
	p := project(better, 0.9999)
	q := project(worse, 1-0.999*float64(p.To)/Year)
	if q.To < rounding*p.To || q.SLOResult == SLOMet {
		t.Errorf("%s: the upper bound goes from %v to %v s, and the SLO is %s", what, p.To, q.To, q.SLOResult)
	}
	if all && (q.From < rounding*p.From || q.Mid.Expected < rounding*p.Mid.Expected) {
		t.Errorf("%s: the lower bound goes from %v to %v s, and the estimate from %v to %v s", what, p.From, q.From, p.Mid.Expected, q.Mid.Expected)
	}
	if d := Compare(q, p); d.Less {
		t.Errorf("%s: it has significantly less expected downtime: %+v", what, d)
	}
	if e := q.Expected; !(0 <= e.Lo && e.Lo <= e.Value && e.Value <= e.Hi && e.Hi <= q.To) {
		t.Errorf("%s: the expected downtime is %+v, and the worst case %v s", what, e, q.To)
	}
	if d, ok := Longer(p, q); ok && d.Hi < 0 {
		t.Errorf("%s: it has significantly less downtime: %+v", what, d)
	}
}

// Each case makes the trials of a run worse, one change after the other.
func TestWorseRunIsNeverBetter(t *testing.T) {
	const failoverOutlastsRepair = 919864439
	for _, seed := range slices.AppendSeq([]uint64{failoverOutlastsRepair}, testenv.SeedRange(4, 50)) {
		rng := rand.New(rand.NewPCG(seed, 1))
		table := anyTable(rng)
		long := 1 + anySeconds(rng)
		lengths := []float64{long, long / 10}[:1+rng.IntN(2)]
		var all []injection
		for i := range 4 + rng.IntN(50) {
			length := lengths[i/2%len(lengths)]
			all = append(all, injection{fault: table.Entries[i%2].Name, length: length, reads: anyOutage(rng, length), writes: anyOutage(rng, length)})
		}
		wantNoBetter(t, fmt.Sprintf("seed %d: fewer trials", seed), table, collected(slices.Repeat(all, 3)), collected(all), false)
		for step := range 8 {
			before := collected(all)
			j := &all[1+rng.IntN(len(all)-1)] // the first trial always counts, so that there is something to project
			change := []string{"longer", "longer", "unfinished", "stuck", "unobserved", "invalid", "unready", "inconsistent"}[rng.IntN(8)]
			switch change {
			case "longer":
				mostlyUnobserved := j.unobserved > min(j.reads, j.writes)
				outage := []*float64{&j.reads, &j.writes}[rng.IntN(2)]
				*outage += anySeconds(rng)
				// A slow failover in a long fault is evidence that the outages which short faults censored
				// end by themselves too. It rightly narrows the range.
				if len(lengths) > 1 && j.length == long {
					*outage = max(*outage, long)
				}
				// If most of the outage were now observed, the episode would count, and a larger sample narrows the range.
				if mostlyUnobserved && j.unobserved <= min(j.reads, j.writes) {
					j.unobserved += min(j.reads, j.writes)
				}
			case "unfinished":
				j.unfinished = true
			case "stuck":
				j.stuck = true
			case "unobserved":
				j.unobserved += anySeconds(rng)
			case "invalid":
				j.invalid = true
			case "unready":
				j.unready = true
			case "inconsistent":
				j.inconsistent = true
			}
			after := collected(all)
			whole := change == "longer" && len(lengths) == 1 && len(after.Episodes) == len(before.Episodes)
			wantNoBetter(t, fmt.Sprintf("seed %d, step %d: %s", seed, step, change), table, before, after, whole)
		}
	}
}

// The slowest failover bounds the outages that short faults censored, also once it no longer ends in time.
func TestCensoringTheSlowestFailoverIsNoBetter(t *testing.T) {
	entry := yearly("a", 1)
	entry.Repair = Constant(100)
	others := slices.Repeat([]injection{{fault: "a", length: 10, writes: 10}, {fault: "a", length: 100, writes: 11}}, 50)
	with := func(outage float64) System {
		return collected(append(others, injection{fault: "a", length: 100, writes: outage}))
	}
	wantNoBetter(t, "censored", Table{Entries: []Entry{entry}}, with(80), with(100), false)
}

// The rows of a CSV file do not say how an outage ended, and may lack the length of the fault.
func TestWorseOutagesAreNeverBetter(t *testing.T) {
	for seed := range testenv.SeedRange(4, 50) {
		rng := rand.New(rand.NewPCG(seed, 2))
		table := anyTable(rng)
		table.Entries = table.Entries[:1]
		length := 1 + anySeconds(rng)
		duration := []float64{length, math.NaN()}[rng.IntN(2)]
		s := System{Name: "x", Episodes: []Episode{{Fault: "a", Duration: duration, Outage: 1}}}
		for range rng.IntN(80) {
			s.Episodes = append(s.Episodes, Episode{Fault: "a", Duration: duration, Outage: anyOutage(rng, length)})
		}
		for step := range 8 {
			worse := System{Name: "x", Episodes: slices.Clone(s.Episodes)}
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
			whole := change == "longer" && math.IsNaN(duration) && !slices.ContainsFunc(s.Episodes, func(e Episode) bool { return e.Censored })
			wantNoBetter(t, fmt.Sprintf("seed %d, step %d: %s", seed, step, change), table, s, worse, whole)
			wantMeasuredWithinRange(t, worse, table.Entries[0])
			s = worse
		}
	}
}

func wantMeasuredWithinRange(t *testing.T, s System, entry Entry) {
	t.Helper()
	sum := 0.0
	for _, e := range s.Episodes {
		sum += entry.Rate.High * e.Outage / float64(len(s.Episodes))
	}
	if p := projectYears(t, 1, s, []Entry{entry}); p.To < (1-1e-9)*distinct(sum) {
		t.Errorf("the measured outages amount to %v s a year, but the range ends at %v s", distinct(sum), p.To)
	}
}
