package downtime

import (
	"cmp"
	"slices"
	"time"

	"nines/analysis/internal/record"
	"nines/bench"
	"nines/results/measure/outage"
)

// trafficOutages measures the outages of the cluster, of each node or label, and of reads and writes.
func (t *trial) trafficOutages() Probes {
	all := t.Traffic()
	slices.SortFunc(all, func(a, b record.Request) int { return cmp.Compare(a.Sent, b.Sent) })
	file, _ := t.Extent()
	ends := idleEnds{head: outage.Outage{To: file.From}, tail: outage.Outage{To: t.End}}
	for i := range all {
		ends.tail.From = max(ends.tail.From, all[i].Sent+all[i].Latency())
		ends.head.To = min(ends.head.To, all[i].Sent)
	}
	if log := t.Facts.Elsewhere.Log; log != nil {
		ends.skipped = log.Missing
		ends.mayHang = log.MissingLast > 1 // the wait of one request says nothing about the service
	}
	observe := func(member func(*record.Request) bool, whole []outage.Gap) outages {
		o := t.observe(all, member, bench.Never, ends, whole)
		o.slo = t.observe(all, member, t.Facts.Deadline, ends, nil).gaps // late requests count as failed
		o.sloSlack = t.Facts.Deadline
		return o
	}
	cluster := observe(anyRequest, nil)
	part := func(whole []outage.Gap, member func(*record.Request) bool) []outages {
		if !slices.ContainsFunc(all, func(r record.Request) bool { return !member(&r) }) {
			return []outages{cluster}
		}
		return []outages{observe(member, whole)}
	}
	p, log := Probes{cluster: []outages{cluster}}, t.Facts.Elsewhere.Log
	p.reads = part(cluster.found, func(r *record.Request) bool { return !r.Write })
	p.writes = part(cluster.found, func(r *record.Request) bool { return r.Write })
	for node := range t.Facts.Nodes {
		p.nodes = append(p.nodes, part(nil, func(r *record.Request) bool { return log != nil || int(r.Group) == node }))
	}
	if names := t.Facts.Elsewhere.Labels; log != nil && names != nil {
		p.labels = t.byLabel(all, names, cluster.gaps)
	}
	return p
}

func anyRequest(*record.Request) bool { return true }

// observe measures one stream of requests, of which those that took longer than the deadline count as failed.
// whole is as for [trial.outages].
func (t *trial) observe(all []record.Request, member func(*record.Request) bool, deadline time.Duration, ends idleEnds, whole []outage.Gap) outages {
	traffic := outage.Traffic{Deadline: t.Facts.Deadline, Head: ends.head, Tail: ends.tail, Requests: func(yield func(outage.Probe) bool) {
		for i := range all {
			r := &all[i]
			p := outage.Probe{Sent: r.Sent, Done: r.Sent + r.Latency(), Outcome: outage.Succeeded}
			if t.Facts.Elsewhere.Log == nil { // the groups of a log are labels, of which there can be thousands
				p.Series = outage.SeriesOf(int(r.Group), 0, r.Write)
			}
			if r.Failed || r.Latency() > deadline {
				p.Outcome = outage.Failed
			}
			if member(r) && !yield(p) {
				return
			}
		}
	}}
	if log := t.Facts.Elsewhere.Log; log != nil {
		traffic.Precision, traffic.OmitsFailures = log.Precision, log.OmitsFailures
		traffic.OwnZero, traffic.EndsEarly = log.OwnZero, log.EndsEarly
	} else {
		traffic.Faults = t.faultPeriods()
	}
	o, ok := traffic.Observe()
	if !ok {
		return outages{gaps: notMeasured}
	}
	maxIdle := outage.MaxIdleAtEnd(o.Resolution, traffic.Precision)
	before, after := ends.missingAround(traffic, maxIdle)
	o.Gaps = append(o.Gaps, ends.hiddenIn(before, after, &o, maxIdle)...)
	o.Gaps = slices.DeleteFunc(o.Gaps, func(g outage.Gap) bool { return g.From >= t.End+traffic.Precision })
	end := bench.Never // the last requests may end an outage after the measured period
	if all[len(all)-1].Sent >= t.End+traffic.Precision {
		end = t.End
	}
	st := probeStream{Period: o.Resolution}
	found := outage.Including(outage.Clip(o.Gaps, end), whole)
	out := st.summarize(found, o.Shortest)
	t.addOrdinaryPauses(&out, &st, found, o.Floor)
	t.doubtRecovery(&out, o.Resolution)
	if ends.mayEndInOutage(after, &o) {
		out.openFrom(after.To, after.To-o.Resolution)
	}
	for _, pause := range o.Unobserved {
		out.Unobserved = append(out.Unobserved, st.summarize(outage.Clip([]outage.Gap{{Outage: pause}}, end), 0).List...)
	}
	return outages{gaps: out, found: found, gapSlack: o.Resolution}
}
