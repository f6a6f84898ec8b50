package availability

import (
	"time"

	"nines/analysis/internal/downtime"
	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/bench"
)

// Reads and writes can fail separately: where any node serves reads from its own copy, they
// continue while no write succeeds. All probes together then show no outage, so the probes of
// each kind are also measured as a stream of their own.

// KindOut is the availability of one kind of operation, for the workload and for the probes. The
// workload's metrics are NaN if it has no such operations. Outages are measured only for kinds that
// probes use.
type KindOut struct {
	Kind string `json:"kind"`
	Due  uint64 `json:"due"`
	Good uint64 `json:"good"`

	SuccessRatio         float64   `json:"success_ratio"`
	IntervalAvailability float64   `json:"interval_availability"`
	UserUptime           float64   `json:"user_uptime"` // from each user's operations of this kind
	Downtime             number.MS `json:"downtime_ms"` // equivalent downtime: (1 - success ratio) × measured period

	Gaps downtime.Outages `json:"gaps"` // of the probes and requests of this kind; the worst shard in a sharded system
	SLO  downtime.Outages `json:"slo"`
}

// byKind returns an entry for each kind of operation that the workload or the probes use.
func (t *trial) byKind(probed map[bench.Kind]downtime.Stream, cutoff time.Duration) []KindOut {
	var out []KindOut
	for kind := bench.Read; kind <= bench.Transact; kind++ {
		k := t.loadOf(kind, cutoff)
		stream, ok := probed[kind]
		if !ok {
			stream = downtime.NotProbed()
		}
		k.Gaps = stream.Gaps
		k.SLO = stream.SLO
		if k.Due > 0 || k.Gaps.Measured {
			out = append(out, k)
		}
	}
	return out
}

// loadOf returns the metrics of the workload's operations of one kind.
func (t *trial) loadOf(kind bench.Kind, cutoff time.Duration) KindOut {
	ofKind := func(s *bench.Sample) bool { return record.AvailabilityKind(s) == kind }
	ops := t.Counted.Where(ofKind)
	c := record.CountsOf(ops, t.Facts.Deadline)
	k := KindOut{Kind: kind.String(), Due: c.Due, Good: c.Good, SuccessRatio: number.Ratio(float64(c.Good), float64(c.Due)),
		IntervalAvailability: t.intervalAvailability(ops), UserUptime: userUptime(t.stretches(t.Requests.Where(ofKind), cutoff), t.LeadIn.End)}
	k.Downtime = equivalentDowntime(k.SuccessRatio, t.LoadEnd()-t.LeadIn.End)
	return k
}
