package prober

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"nines/results"
)

// A batch delays the reports about shards a little, so that shards that fail together share one line. They are
// probed in turn, so the tracker does not notice their outages at the same time.
type batch struct {
	shards  []results.Shard
	window  time.Duration // 0 if the service is not sharded
	since   time.Duration
	pending []Outage
}

// pass takes new reports, and returns those that are due. It combines the outages that are alike.
func (b *batch) pass(reports []Outage, now time.Duration, final bool, alike func(a, b *Outage) bool) (due []Outage) {
	if b.window == 0 {
		return reports
	}
	if len(b.pending) == 0 {
		b.since = now
	}
	b.pending = append(b.pending, reports...)
	if !final && now-b.since < b.window {
		return nil
	}
	slices.SortStableFunc(b.pending, func(a, b Outage) int { return cmp.Compare(a.From, b.From) })
	for _, o := range b.pending {
		i := slices.IndexFunc(due, func(first Outage) bool {
			return o.Shard != "" && first.Shard != "" && o.Shard != first.Shard && alike(&first, &o)
		})
		if i < 0 {
			due = append(due, o)
		} else {
			due[i].Others = append(due[i].Others, o)
		}
	}
	b.pending = nil
	for i := range due {
		if len(due[i].Others) > 0 {
			due[i] = b.combine(due[i].Each())
		}
	}
	return due
}

// combine returns the longest of the outages of several shards, as the report of them all.
func (b *batch) combine(all []Outage) Outage {
	slices.SortStableFunc(all, func(a, b Outage) int { return cmp.Compare(b.Length(), a.Length()) })
	var down, up []string
	for _, s := range b.shards {
		if slices.ContainsFunc(all, func(o Outage) bool { return o.Shard == s.Name }) {
			down = append(down, s.Name)
		} else {
			up = append(up, s.Name)
		}
	}
	o := all[0]
	o.Others = all[1:]
	switch {
	case len(up) == 0:
		o.shards = fmt.Sprintf("all %d shards", len(down))
	case 2*len(up) < len(down):
		o.shards = "all shards except " + strings.Join(up, ", ")
	default:
		o.shards = strings.Join(down, ", ")
	}
	return o
}

// beganAlike reports whether one line can announce two outages.
func beganAlike(a, b *Outage) bool {
	return a.What == b.What && (a.Cause == "") == (b.Cause == "") && (a.From-b.From).Abs() <= 2*a.Resolution
}

// endedAlike reports whether one line can describe two outages. A shard that elected a leader has its own line.
func endedAlike(a, b *Outage) bool {
	sameKind := a.Verdict == b.Verdict && a.Censored == b.Censored && a.Ongoing == b.Ongoing
	return beganAlike(a, b) && sameKind && a.Leader == "" && b.Leader == "" && (a.Length()-b.Length()).Abs() <= 2*a.Resolution
}

// Each returns the outage of each shard that a report is about.
func (o *Outage) Each() []Outage {
	first := *o
	first.Others = nil
	first.shards = ""
	return append([]Outage{first}, o.Others...)
}

// label returns the beginning of a line about shards, or "".
func (o *Outage) label() string {
	if o.Shard == "" {
		return ""
	}
	return cmp.Or(o.shards, o.Shard) + ": "
}
