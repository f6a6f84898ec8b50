// Package earlyend decides when a trial of a regression test has nothing left to wait for.
//
// Such a trial fails if no write is acknowledged in the last progress timeout of a period in which no fault changes.
// One write of the probes and one of the workload in that window therefore decide the check, and the rest of the
// period can be skipped.
package earlyend

import (
	"slices"
	"sync"
	"time"

	"nines/bench"
	"nines/chaos"
	"nines/results"
	"nines/results/measure/faultexpr"
	"nines/results/measure/shard"
)

// NoteProgress is the key of the note of a trial that has skipped the rest of a period, because it had made progress.
const NoteProgress = "ended early"

// NoteFlood is the key of the note of a trial that [Rule.AtFlood] has stopped.
const NoteFlood = "stopped early"

// DefaultProgressTimeout applies to a regression test that sets none.
const DefaultProgressTimeout = 30 * time.Second

// A Rule says when a trial may end. With the zero value, it runs as planned.
type Rule struct {
	ProgressTimeout time.Duration
	Linger          time.Duration // how long it goes on once its verdict is known; 0 for as long as planned
	// AtFlood, if set, is called repeatedly while the nodes on an event loop flood each other with messages. It reports whether
	// to stop the trial.
	AtFlood func() bool
}

// A Monitor follows the faults and the writes of a trial. It is safe for concurrent use.
type Monitor struct {
	rule     Rule
	duration time.Duration
	sharded  bool
	// due returns the expected number of the workload's requests until a time. It is nil if their rate is constant.
	due func(at time.Duration) float64

	mu         sync.Mutex
	injections []injection
	changed    time.Duration // when a fault was last injected or healed
	writes     [][]write     // the acknowledged probe writes of each shard, or of the cluster
	workload   []write       // its acknowledged requests other than reads
	progressed bool
}

type write struct{ sent, done time.Duration }

type injection struct {
	chaos.Occurrence
	sequence       bool
	active, healed bool
	healAt         time.Duration // known once it is active
}

func (in *injection) plannedEnd() time.Duration { return in.At + in.For }

// New returns the monitor of a schedule without episodes.
func New(rule Rule, steps []chaos.Step, f *results.Facts) *Monitor {
	m := &Monitor{rule: rule, duration: f.Duration, sharded: len(f.Shards) > 0, writes: make([][]write, max(1, len(f.Shards)))}
	if f.Profile != nil {
		m.due = f.Profile.Expected(f.Duration)
	}
	for _, o := range chaos.Expand(steps, f.Seed, f.Duration) {
		m.injections = append(m.injections, injection{Occurrence: o, sequence: faultexpr.Has[faultexpr.Sequence](faultexpr.Parse(o.Fault.String()))})
	}
	return m
}

// Changed is [chaos.Config.Changed].
func (m *Monitor) Changed(v bench.Interval, active bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.changed = max(m.changed, v.Injected, v.End)
	for i := range m.injections {
		if in := &m.injections[i]; in.Step == v.Step && !in.healed && in.active != active {
			in.active = active
			in.healed = !active
			in.healAt = min(v.Injected+v.For, m.duration)
			return
		}
	}
}

// Record implements [bench.Recorder].
func (m *Monitor) Record(batch []bench.Sample) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	for i := range batch {
		s, target := &batch[i], 0
		if s.Class == bench.Main && s.Kind != bench.Read && s.Outcome == bench.OK {
			m.workload = append(m.workload, write{s.Sent, s.Done})
		}
		if s.Class != bench.Probe || s.Kind != bench.Write || s.Outcome != bench.OK {
			continue
		}
		if m.sharded {
			target = shard.OfProbe(s.Key)
		}
		if 0 <= target && target < len(m.writes) {
			m.writes[target] = append(m.writes[target], write{s.Sent, s.Done})
		}
	}
	return nil
}

// MayHeal reports whether all faults have been injected, and those that are still active have served their purpose.
func (m *Monitor) MayHeal(now time.Duration) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	var healing []time.Duration
	onlyBackground := true
	for i := range m.injections {
		in := &m.injections[i]
		if in.healed {
			continue
		}
		if !in.active || in.sequence || chaos.IsMaintenance(in.Fault) { // more is to come
			return false
		}
		healing = append(healing, in.healAt)
		onlyBackground = onlyBackground && m.outlastsItsSequence(in)
	}
	if healing == nil {
		return false
	}
	if slices.Min(healing)-m.changed < m.rule.ProgressTimeout {
		return onlyBackground
	}
	return m.checkProgress(m.changed, slices.Max(healing), now)
}

// outlastsItsSequence reports whether a fault was planned to end with a sequence that is over.
func (m *Monitor) outlastsItsSequence(in *injection) bool {
	return slices.ContainsFunc(m.injections, func(q injection) bool {
		return q.sequence && q.healed && in.At <= q.At && in.plannedEnd() == q.plannedEnd()
	})
}

// MayEnd reports whether the load may end, given when the last fault was healed. The time that was planned after
// the last fault counts from then.
func (m *Monitor) MayEnd(healed, now time.Duration) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	tail := m.duration
	for i := range m.injections {
		tail = min(tail, m.duration-m.injections[i].plannedEnd())
	}
	end := min(healed+tail, m.duration)
	return now >= end || end-healed >= m.rule.ProgressTimeout && m.checkProgress(healed, end, now)
}

// checkProgress reports whether every shard, and the workload, has passed the check of a period, at least the linger time ago.
func (m *Monitor) checkProgress(from, to, now time.Duration) bool {
	decisive := func(w write) bool {
		return w.sent >= from && w.done >= to-m.rule.ProgressTimeout && w.done+m.rule.Linger <= now
	}
	for _, writes := range m.writes {
		if !slices.ContainsFunc(writes, decisive) {
			return false
		}
	}
	workloadWrites := len(m.workload) > 0 && (m.due == nil || m.due(to) > m.due(to-m.rule.ProgressTimeout))
	if workloadWrites && !slices.ContainsFunc(m.workload, decisive) {
		return false
	}
	m.progressed = true
	return true
}

// Progressed reports whether MayHeal or MayEnd has returned true because the cluster had made progress.
func (m *Monitor) Progressed() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.progressed
}
