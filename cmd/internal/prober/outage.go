package prober

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"nines/analysis"
	"nines/bench"
	"nines/internal/humanize"
	"nines/results"
	"nines/results/measure/outage"
)

// The values of [Outage].What for a service that is probed with reads and writes.
const (
	ReadsAndWrites = "reads and writes"
	reads          = "reads"
	writes         = "writes"
	newConnections = "new connections"
)

// subject returns the value of [Outage].What for all probes together.
func subject(nodes []string, writes, sharded bool) string {
	switch {
	case writes:
		return ReadsAndWrites
	case sharded:
		return reads
	}
	return strings.Join(nodes, " and ")
}

// An Outage is an outage as a watch reports it: of the whole service or one shard, of reads or writes alone,
// or of one node.
type Outage struct {
	outage.Gap
	Resolution time.Duration // of its probes
	What       string        // reads, writes, reads and writes, new connections, or the name of the service or node
	Ongoing    bool          // it had not ended when it was reported
	Excluded   string        // why it does not count; empty if it counts
	Parts      []Outage      // the overlapping outages that it consists of, if there are several

	Shard  string   // set if it is the outage of one shard
	Others []Outage // in a live report, the outages of other shards that are the same within the error bounds
	shards string   // the names of all those shards

	polled bool          // status requests have shown it, and not probes
	Node   string        // set if it is the outage of one node
	Shared time.Duration // how much of a node's outage overlapped a full outage

	First       []string      // the nodes that were already down when it started
	Cause       string        // the first error, if there was one
	Leader      string        // the new leader, if one was elected during it
	LeaderAfter time.Duration // time from From until that election
	LeaderLate  bool          // the polls did not observe the election, so LeaderAfter is an upper bound
}

// String describes the outage, such as "writes were down for 1.29 s ± 60 ms (n2, then all); new
// leader n3 after 1.21 s".
func (o *Outage) String() string { return o.label() + o.describe() }

func (o *Outage) describe() string {
	switch length := humanize.Took(o.Length()); o.Verdict {
	case outage.Unobserved:
		return fmt.Sprintf("%s could not be observed for %s, because nines was late, offline, reconnecting or out of connections", o.What, length)
	case outage.Ordinary, outage.Idle, outage.Short:
		return fmt.Sprintf("%s responded after %s; that is not counted as an outage, because it is under three times the ordinary pause, or chance explains it", o.What, length)
	}
	var b strings.Builder
	was, is := "was", "is"
	if o.Node == "" && slices.Contains([]string{reads, writes, ReadsAndWrites, newConnections}, o.What) {
		was, is = "were", "are"
	}
	switch length := humanize.Took(o.Length()); {
	case o.Ongoing:
		fmt.Fprintf(&b, "%s %s still down after %s", o.What, is, length)
	case o.Censored:
		fmt.Fprintf(&b, "%s %s down for at least %s", o.What, was, length)
	case o.ErrorBound() > max(2*o.Resolution, o.Length()/10):
		fmt.Fprintf(&b, "%s %s down for %s (between %s and %s)", o.What, was, length, humanize.Took(o.Lower), humanize.Took(o.Upper))
	default:
		fmt.Fprintf(&b, "%s %s down for %s ± %s", o.What, was, length, humanize.Took(max(o.ErrorBound(), time.Millisecond)))
	}
	switch {
	case len(o.Parts) > 0 && !o.uniform():
		fmt.Fprintf(&b, " (%s)", o.describeParts())
	case o.What == newConnections:
		b.WriteString(" (established connections worked)")
	case len(o.First) > 0:
		fmt.Fprintf(&b, " (%s, then all)", strings.Join(o.First, ", "))
	case o.Node != "" && o.Shared > 0:
		fmt.Fprintf(&b, " (all nodes for %s of that)", humanize.Took(o.Shared))
	case o.Node != "" && !o.polled:
		b.WriteString(" (other nodes were up)")
	}
	b.WriteString(because(o.Cause))
	if o.Leader != "" {
		after := humanize.Took(o.LeaderAfter)
		if o.LeaderLate {
			after = "at most " + after
		}
		fmt.Fprintf(&b, "; new leader %s after %s", o.Leader, after)
	}
	if o.Excluded != "" {
		b.WriteString("; not counted: " + o.Excluded)
	}
	return b.String()
}

// Beginning describes an outage that has just begun.
func (o *Outage) Beginning() string {
	if o.Cause == "" {
		return o.label() + o.What + " stopped responding"
	}
	return o.label() + o.What + " went down: " + o.Cause
}

// uniform reports whether reads and writes were both down throughout, as far as the error bound can tell.
func (o *Outage) uniform() bool {
	return o.What == ReadsAndWrites && slices.ContainsFunc(o.Parts, func(p Outage) bool { return p.What == o.What && o.Length()-p.Length() <= o.Resolution })
}

// describeParts returns how long each kind of request was down, unless that is the whole outage.
func (o *Outage) describeParts() string {
	var kinds []string
	for _, what := range []string{newConnections, writes, reads} {
		ofKind := slices.DeleteFunc(slices.Clone(o.Parts), func(p Outage) bool {
			return p.What != what && (p.What != ReadsAndWrites || what == newConnections)
		})
		if len(ofKind) > 0 && what != o.What {
			kinds = append(kinds, what+" for "+humanize.Took(Total(ofKind)))
		}
	}
	if len(kinds) == 0 { // the probes are all alike
		established := slices.DeleteFunc(slices.Clone(o.Parts), func(p Outage) bool { return p.What == newConnections })
		return "established connections for " + humanize.Took(Total(established))
	}
	return strings.Join(kinds, ", ")
}

// Outages returns the outages of an analysed watch, sorted by time: the periods in which reads, writes
// or new connections were down. They match Result.Outages, but have no causes or leaders. They differ
// if acknowledged writes were lost, which the analysis counts as downtime.
func Outages(s *analysis.Summary) (all []Outage) {
	add := func(shard string, full *analysis.Outages, byKind []analysis.KindOut) {
		parts := probeOutages(&s.Facts, shard, full, byKind)
		for _, i := range s.Facts.Incidents {
			if refusesAll(i) {
				parts = append(parts, connectionOutage(i, shard))
			}
		}
		all = append(all, merge(parts)...)
	}
	if len(s.Facts.Shards) == 0 {
		add("", &s.Gaps, s.ByKind)
	}
	for i := range min(len(s.Facts.Shards), len(s.ByShard)) {
		o := &s.ByShard[i]
		add(s.Facts.Shards[i].Name, &o.Gaps, []analysis.KindOut{
			{Kind: bench.Read.String(), Gaps: o.Reads},
			{Kind: bench.Write.String(), Gaps: o.Writes},
		})
	}
	slices.SortStableFunc(all, func(a, b Outage) int { return cmp.Compare(a.From, b.From) })
	return all
}

// probeOutages returns the full outages of a shard, and the read or write outages that outlast them.
func probeOutages(facts *results.Facts, shard string, full *analysis.Outages, byKind []analysis.KindOut) []Outage {
	convert := func(what string, s *analysis.Outages) (list []Outage) {
		for i := range s.List {
			o := gapOf(&s.List[i])
			list = append(list, Outage{Gap: o, Resolution: durationOf(s.Resolution), What: what, Shard: shard, Ongoing: o.Censored && o.To == facts.Duration})
		}
		return list
	}
	if !slices.ContainsFunc(byKind, func(s analysis.KindOut) bool { return s.Kind == bench.Write.String() && s.Gaps.Measured }) {
		return convert(subject(facts.Nodes, false, len(facts.Shards) > 0), full)
	}
	all := convert(ReadsAndWrites, full)
	var periods []outage.Outage
	for _, o := range all {
		periods = append(periods, o.Outage)
	}
	for _, s := range byKind {
		for _, o := range convert(s.Kind+"s", &s.Gaps) {
			if o.Exceeds(periods, o.Resolution) {
				all = append(all, o)
			}
		}
	}
	return all
}

func gapOf(o *analysis.Outage) outage.Gap {
	from := durationOf(o.Start)
	period := outage.Outage{From: from, To: from + durationOf(o.Length), Censored: o.Censored}
	return outage.Gap{Outage: period, Lower: durationOf(o.Lower), Upper: durationOf(o.Upper)}
}

func durationOf(ms analysis.MS) time.Duration { return time.Duration(math.Round(float64(ms) * 1e6)) }

// Total returns the time covered by the outages of one shard. Overlapping outages count once.
func Total(all []Outage) (total time.Duration) {
	var until time.Duration
	for _, o := range slices.SortedFunc(slices.Values(all), func(a, b Outage) int { return cmp.Compare(a.From, b.From) }) {
		total += max(0, o.To-max(until, o.From))
		until = max(until, o.To)
	}
	return total
}
