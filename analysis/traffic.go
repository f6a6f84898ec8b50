package analysis

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"nines/bench"
	"nines/internal/base/humanize"
	"nines/internal/outage"
	"nines/internal/trialkind"
	"nines/results"
)

// An imported history usually has no probes. Its outages are then derived from the workload's own
// requests: see [outage.Traffic].

// A compactRequest holds the part of an operation that outage detection needs, in a fifth of the space. All
// requests of a long log are kept in this form.
type compactRequest struct {
	sent          time.Duration
	micros        uint32 // its latency, capped at 71 minutes
	group         uint16 // its node or, in a request log, its label
	write, failed bool
}

func (r *compactRequest) latency() time.Duration { return time.Duration(r.micros) * time.Microsecond }

// usesTraffic reports whether a trial's outages are derived from its workload.
func usesTraffic(f *results.Facts) bool {
	kind := trialkind.Of(f)
	return kind.OutagesFromWorkload() && kind.HasTimes()
}

// appendRequest appends an operation if it is part of the workload and was sent.
func appendRequest(all []compactRequest, s *bench.Sample, e *results.Elsewhere) []compactRequest {
	if s.Class != bench.Main || s.Outcome == bench.Dropped {
		return all
	}
	sent, done, group := s.Sent, s.Done, s.Node
	if done == bench.Never { // the time at which the client gave up is unknown
		done = sent
	}
	if log := e.Log; log != nil {
		sent, group = s.Due, uint16(s.Key) // the client was already connecting
		// Undo the spreading of rounded timestamps, which can move both ends of an outage.
		if stamp := sent; log.Precision > 0 && e.Names != nil {
			if log.StampsEnd {
				stamp = done
			}
			shift := log.Precision/2 - (stamp+e.Names.Clock.Base)%log.Precision
			sent, done = sent+shift, done+shift
		}
	}
	micros := min((done - sent).Microseconds(), math.MaxUint32)
	sent = done - time.Duration(micros)*time.Microsecond
	return append(all, compactRequest{sent: sent, micros: uint32(micros), group: group, write: !changesNothing(s), failed: s.Outcome != bench.OK})
}

// trafficOutages measures the outages of the cluster, of each node or label, and of reads and writes.
func (t *trial) trafficOutages() probeOutages {
	var all []compactRequest
	if t.Thinned != nil {
		all = t.Thinned.requests
	} else {
		for i := range t.Samples {
			all = appendRequest(all, &t.Samples[i], t.Facts.Elsewhere)
		}
	}
	slices.SortFunc(all, func(a, b compactRequest) int { return cmp.Compare(a.sent, b.sent) })
	tail := outage.Outage{To: t.end}
	for i := range all {
		tail.From = max(tail.From, all[i].sent+all[i].latency())
	}
	observe := func(member func(*compactRequest) bool, whole []outage.Gap) outages {
		o := t.observe(all, member, bench.Never, tail, whole)
		o.slo = t.observe(all, member, t.Facts.Deadline, tail, nil).gaps // late requests count as failed
		o.sloSlack = t.Facts.Deadline
		return o
	}
	cluster := observe(anyRequest, nil)
	part := func(whole []outage.Gap, member func(*compactRequest) bool) []outages {
		if !slices.ContainsFunc(all, func(r compactRequest) bool { return !member(&r) }) {
			return []outages{cluster}
		}
		return []outages{observe(member, whole)}
	}
	p, log := probeOutages{cluster: []outages{cluster}}, t.Facts.Elsewhere.Log
	p.reads = part(cluster.found, func(r *compactRequest) bool { return !r.write })
	p.writes = part(cluster.found, func(r *compactRequest) bool { return r.write })
	for node := range t.Facts.Nodes {
		p.nodes = append(p.nodes, part(nil, func(r *compactRequest) bool { return log != nil || int(r.group) == node }))
	}
	if names := t.Facts.Elsewhere.Labels; log != nil && names != nil {
		p.labels = t.byLabel(all, names, cluster.gaps)
	}
	return p
}

func anyRequest(*compactRequest) bool { return true }

// observe measures one stream of requests, of which those that took longer than the deadline count as failed.
// whole is as for [trial.outages].
func (t *trial) observe(all []compactRequest, member func(*compactRequest) bool, deadline time.Duration, tail outage.Outage, whole []outage.Gap) outages {
	traffic := outage.Traffic{Deadline: t.Facts.Deadline, Tail: tail, Requests: func(yield func(outage.Probe) bool) {
		for i := range all {
			r := &all[i]
			p := outage.Probe{Sent: r.sent, Done: r.sent + r.latency(), Outcome: outage.Succeeded}
			if r.failed || r.latency() > deadline {
				p.Outcome = outage.Failed
			}
			if member(r) && !yield(p) {
				return
			}
		}
	}}
	if log := t.Facts.Elsewhere.Log; log != nil {
		traffic.Precision, traffic.OmitsFailures = log.Precision, log.OmitsFailures
	}
	o, ok := traffic.Observe()
	if !ok {
		return outages{gaps: notMeasured}
	}
	end := bench.Never // the last requests may end an outage after the measured period
	if all[len(all)-1].sent >= t.end+traffic.Precision {
		end = t.end
	}
	st := probeStream{Cadence: outage.Cadence{Period: o.Resolution}}
	found := outage.Including(outage.Clip(o.Gaps, end), whole)
	out := st.summarize(found, o.Shortest)
	t.addOrdinaryPauses(&out, &st, found, o.Floor)
	for _, pause := range o.Unobserved {
		out.Unobserved = append(out.Unobserved, st.summarize(outage.Clip([]outage.Gap{{Outage: pause}}, end), 0).List...)
	}
	return outages{gaps: out, found: found, gapSlack: o.Resolution}
}

// observation warns if the requests paused, because an outage in a pause is not seen.
func observation(s *Summary) Gate {
	saw := "The requests never paused."
	if pauses := s.Gaps.Unobserved; len(pauses) > 0 {
		what := "probe"
		if usesTraffic(&s.Facts) {
			what = "request"
		}
		saw = fmt.Sprintf("No %s was in flight for %s (%s, the first at %s). That time is unobserved, and does not count as an outage.",
			what, humanize.Millis(sum(pauses).Total), humanize.Count(len(pauses), "pause"), humanize.Millis(pauses[0].Start))
	}
	return warning("continuous requests", len(s.Gaps.Unobserved) == 0, saw, "Send requests at a constant rate, and log those that fail.")
}

// forgetSuccessRatios removes the metrics that a log without its failed requests would overstate.
func (s *Summary) forgetSuccessRatios() {
	s.SuccessRatio, s.IntervalAvailability, s.UserUptime = nan, nan, nan
	s.SuccessRange, s.SuccessBy = Range{Mean: nan, Lo: nan, Hi: nan}, ""
	s.Downtime, s.DowntimeYear = MS(nan), MS(nan)
	s.Windows, s.Shares, s.Alerts = Windows{BinMS: s.Windows.BinMS}, nil, nil
	for i := range s.ByKind {
		k := &s.ByKind[i]
		k.SuccessRatio, k.IntervalAvailability, k.UserUptime, k.Downtime = nan, nan, nan, MS(nan)
	}
}
