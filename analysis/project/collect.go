package project

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"nines/analysis"
	"nines/analysis/internal/downtime"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/record"
	"nines/bench"
	"nines/internal/humanize"
	"nines/results"
	"nines/results/measure/shard"
)

// Outage selects the definition of an outage.
type Outage string

// The definitions of an outage. See docs/measurement.md.
const (
	SLOOutage Outage = "slo" // no request succeeded within the deadline
	Gap       Outage = "gap" // no request succeeded at all
)

// A Run holds the trial summaries of a results directory.
type Run struct {
	Dir       string
	Summaries []analysis.Summary
	// Settings maps each system's label to the settings that affect its episodes. See [Mergeable].
	Settings map[string]map[string]string
}

// Collect pools the episodes of runs by system. Trials belong to one system if they have the same label,
// number of nodes, settings and matrix cell, regardless of fault duration, repeat number or directory.
// Virtual-time trials are kept apart from real-time ones.
//
// An episode's outage is all the time without service from its injection to the next fault or the end of
// the measured period, where it is censored. An episode injected during an outage, or before the system
// had recovered, would include part of an earlier fault's outage. Such episodes are excluded and listed
// in LeftOut, as are those whose downtime a failed validity check could have changed. They can still raise the
// worst case. A valid trial whose service never came back counts in full.
func Collect(runs []Run, which Outage) []System {
	var out []System
	at := map[string]int{}
	names := map[string]int{}
	for _, r := range runs {
		for i := range r.Summaries {
			s := &r.Summaries[i]
			k := key(s)
			j, ok := at[k]
			if !ok {
				j, at[k] = len(out), len(out)
				sys := system(s)
				if names[sys.Name]++; names[sys.Name] > 1 {
					sys.Name += fmt.Sprintf(", settings %d", names[sys.Name])
				}
				out = append(out, sys)
			}
			out[j].addTrial(r.Dir, s, which)
		}
	}
	return out
}

// Name returns the name of a trial's system in a projection. [Collect] appends a number if several
// systems differ only in their settings.
func Name(s *analysis.Summary) string {
	name := label(s) + fmt.Sprintf(" (%s)", humanize.Count(len(s.Facts.Nodes), "node"))
	if s.Facts.Virtual {
		name += ", modelled"
	}
	return name
}

func system(s *analysis.Summary) System {
	f := &s.Facts
	return System{
		Name: Name(s), Nodes: len(f.Nodes), Modelled: f.Virtual,
		Quorum: f.Guarantees.Replicated, Rule: new(record.QuorumOf(f)), layout: shard.LayoutOf(f),
		unreplicated: f.Guarantees.Partitioned && len(f.Shards) == 0,
	}
}

// label returns the system's label without the matrix axes that vary fault durations.
func label(s *analysis.Summary) string {
	return analysis.LabelWithout(&s.Facts, analysis.ScheduleAxes(&s.Facts)...)
}

// key is equal for trials whose episodes can be pooled. It includes the deadline, which defines an SLO
// outage.
func key(s *analysis.Summary) string {
	f := &s.Facts
	parts := []string{label(s), f.Adapter, f.Host, fmt.Sprint(len(f.Nodes), f.Virtual, f.Deadline)}
	for _, k := range slices.Sorted(maps.Keys(f.Settings)) {
		if v := f.Settings[k]; v != "" { // an empty setting may be absent from older trials
			parts = append(parts, k+"="+v)
		}
	}
	return strings.Join(parts, "\n")
}

// addTrial adds a trial's episodes, or records why they are excluded.
func (s *System) addTrial(dir string, t *analysis.Summary, which Outage) {
	name := dir + ": " + t.Facts.Trial
	stuck := slices.ContainsFunc(t.Checks, func(c analysis.Check) bool { return c.Anomaly == analysis.AnomalyNeverCameBack })
	why := whyNoEvidence(t, which, stuck)
	partial := t.Facts.PartialView != ""
	if why != "" {
		s.LeftOut = append(s.LeftOut, name+": "+why)
	}
	if t.Facts.Expect != "" { // the system has a planted bug
		return
	}
	if why == "" {
		s.unprovoked += unprovoked(t, which)
		s.measured += t.Facts.Duration.Seconds()
	}
	for i := range t.Episodes {
		e := &t.Episodes[i]
		if e.NA != "" {
			if !slices.Contains(s.NA, e.Fault) {
				s.NA = append(s.NA, e.Fault)
			}
			continue
		}
		all, err := outageOf(t, i, which)
		reads, writes := kindOf(t, e, all, bench.Read, which), kindOf(t, e, all, bench.Write, which)
		if stuck && !slices.ContainsFunc(t.Episodes[i+1:], func(later analysis.Episode) bool { return later.NA == "" }) {
			all.Censored, reads.Censored, writes.Censored = true, true, true
		}
		if why == "" && err == nil {
			s.Episodes = append(s.Episodes, all)
			s.Reads = append(s.Reads, reads)
			s.Writes = append(s.Writes, writes)
			s.Resolution = max(s.Resolution, float64(t.Gaps.Resolution)/1000)
			continue
		}
		if why == "" {
			s.LeftOut = append(s.LeftOut, fmt.Sprintf("%s: %s at %s: %v", name, e.Fault, Duration(float64(e.Start)/1000), err))
		}
		worse := slices.MaxFunc([]Episode{all, reads, writes}, func(a, b Episode) int { return cmp.Compare(a.Outage, b.Outage) })
		worse.Censored = all.Censored || reads.Censored || writes.Censored || partial
		if t.Beside(i) == "" || worse.Censored { // two faults at once are expected to cost more than one
			s.exclude(worse)
		}
	}
}

// unprovoked returns the seconds of downtime before the first fault, which belong to no episode. In a sharded system,
// they are those of the worst shard.
func unprovoked(t *analysis.Summary, which Outage) (most float64) {
	for _, own := range metric.Streams(t) {
		outages := own.SLO.List
		if which == Gap {
			outages = own.Gaps.List
		}
		most = max(most, beforeFaults(t, outages))
	}
	return most
}

func beforeFaults(t *analysis.Summary, outages []analysis.Outage) (sum float64) {
	for _, o := range outages {
		provoked := func(e analysis.Episode) bool { return e.NA == "" && e.Start < o.Start+o.Length }
		if !slices.ContainsFunc(t.Episodes, provoked) {
			sum += inSeconds(o.Length)
		}
	}
	return sum
}

// exclude keeps an episode for the worst case alone.
func (s *System) exclude(e Episode) {
	if math.IsNaN(e.Outage) { // without probes, it is known only whether the service came back
		e = Episode{Fault: e.Fault, Duration: e.Duration, Censored: e.Censored, effect: e.effect}
	}
	s.excluded = append(s.excluded, e)
}

// outageOf returns episode i as seen by all probes, or the reason to exclude it.
func outageOf(t *analysis.Summary, i int, which Outage) (Episode, error) {
	e := &t.Episodes[i]
	all := e.OutSLO
	if which == Gap {
		all = e.Out
	}
	out := episodeOf(t, e, all, e.Inject, e.Heal, which)
	switch {
	case e.Error != "":
		return out, fmt.Errorf("the fault failed: %s", e.Error)
	case e.Evidence == "":
		return out, errors.New("the injection had no observable effect")
	case e.Partial():
		out.Censored = true
		return out, errors.New("the episode covers only part of the operation")
	case math.IsNaN(out.Outage):
		return out, errors.New("outages were not measured: the trial had no probes")
	case e.Unobserved > max(all.Total, analysis.MS(t.Facts.Deadline.Milliseconds())):
		return out, fmt.Errorf("the service was not observed for %s, which may hide an outage", Duration(inSeconds(e.Unobserved)))
	case e.Unready:
		return out, errors.New("an earlier fault had already made the service unavailable")
	case t.Beside(i) != "":
		return out, fmt.Errorf("%s was still active, so the outage cannot be attributed to one fault", t.Beside(i))
	}
	if checks := downtimeFlaws(t, e, which); checks != nil {
		return out, fmt.Errorf("not valid: %s", results.CheckFlaws(checks))
	}
	for _, g := range t.Gates {
		if g.Name == analysis.HealthGate(i) && (g.Warn || !g.Pass) {
			return out, fmt.Errorf("the system had not recovered from the previous fault: %s", g.Saw)
		}
	}
	return out, nil
}

// kindOf returns the same episode for the reads or the writes alone.
func kindOf(t *analysis.Summary, e *analysis.Episode, all Episode, kind bench.Kind, which Outage) Episode {
	gaps := e.OutReads
	if kind == bench.Write {
		gaps = e.OutWrites
	}
	for i := range e.ByKind {
		k := &e.ByKind[i]
		if k.Kind != kind.String() {
			continue
		}
		if which == Gap {
			return episodeOf(t, e, gaps, k.Inject, k.Heal, which)
		}
		return episodeOf(t, e, k.OutSLO, k.Inject, k.Heal, which)
	}
	return all
}

// episodeOf builds an Episode from the total outage and from the longest outages before and after
// healing.
func episodeOf(t *analysis.Summary, e *analysis.Episode, all analysis.Stretches, inject, heal downtime.Window, which Outage) Episode {
	first, second := inject.SLO, heal.SLO
	slack := t.Facts.Deadline // a probe scheduled this long before healing can still meet the deadline
	if which == Gap {
		first, second, slack = inject.Gap, heal.Gap, 0
	}
	out := Episode{
		Fault: e.Fault, Duration: float64(e.HealFrom-e.Start) / 1000, Outage: inSeconds(all.Total),
		Later: inSeconds(max(0, all.Total-first.Length)), Again: inSeconds(max(0, all.Total-first.Length-second.Length)),
		Censored: all.Censored, Ended: ByItself, Gone: goneIn(t, e), hidden: inSeconds(e.Unobserved), effect: e.Effect,
	}
	if first.Length > 0 && float64(first.Start+first.Length) >= float64(e.HealFrom)-1000*slack.Seconds()-2*float64(t.Gaps.Resolution) {
		out.Ended = ByHealing
	}
	if !(out.Duration > 0) || math.IsInf(out.Duration, 0) {
		out.Duration = math.NaN()
	}
	return out
}

// inSeconds converts milliseconds to seconds, rounded to the microsecond.
func inSeconds(ms analysis.MS) float64 {
	const micro = 1e6
	return math.Round(float64(ms)/1000*micro) / micro
}
