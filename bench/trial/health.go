package trial

import (
	"math"
	"slices"
	"sync"
	"time"

	"nines/bench"
	"nines/chaos"
	"nines/results"
	"nines/results/measure/shard"
)

// A healthMonitor detects whether the cluster is healthy, from the status of its nodes and from recent
// samples, which pass through it on their way to the recorder.
//
// Samples are put into buckets by due time. The monitor examines the last [chaos.HealthyBins] buckets
// that are old enough for their operations to have passed the deadline and to have arrived here.
// Sessions deliver samples in batches.
type healthMonitor struct {
	to      bench.Recorder
	now     func() time.Duration // time since the base instant
	ready   func() bool          // whether the nodes report that they are ready
	applied func() []logPosition
	probed  [][]string    // the nodes behind each probed target: single nodes, or the shards
	byShard bool          // the targets are shards
	anyNode bool          // only some nodes serve, so one that answers a probe is enough
	probe   bench.Class   // the class of the probes
	bin     time.Duration // wide enough for each bucket to have operations

	contenders  Contenders // nil unless the workload has a holder
	application bool       // the workload goes through one

	readySince time.Duration // start of the current ready period; -1 if the last poll was not ready
	catchUp    catchUp

	mu        sync.Mutex
	latency   healthyLatency
	lastWrite time.Duration // when the latest acknowledged write of the workload was sent
	// lastServed and lastFailed are the times at which the latest successful and the latest failed operation of
	// the workload were sent.
	lastServed, lastFailed time.Duration
	ring                   []healthBin // covers more than the age of the oldest examined bucket
}

// A healthBin summarizes the operations that were due in one bucket.
type healthBin struct {
	index     int64 // counted from the base instant
	good, bad int
	nodes     uint64 // bit set of the first 64 targets that answered a probe in time
	writes    uint64 // bit set of the targets that answered a write probe in time
}

// healthyFraction is the fraction of the examined operations that must be good.
const healthyFraction = 0.95

func newHealthMonitor(t *trial) *healthMonitor {
	f := &t.result.Facts
	v := &healthMonitor{to: t.Recorder, bin: chaos.HealthyBin(f.Probe, f.Rate), readySince: -1, contenders: t.Contenders}
	v.now = func() time.Duration { return time.Since(t.base) }
	v.ready = func() bool {
		in, ok := t.cluster.(bench.Inspector)
		return !ok || t.ready(in)
	}
	v.applied, v.probe = t.applied, f.ProbeClass()
	v.anyNode, v.application = f.Serving != nil, f.Application != nil
	targets := shard.OnePerNode(t.cluster.Nodes())
	if v.byShard = f.Shards != nil; v.byShard {
		targets = f.Shards
		v.bin = max(v.bin, shard.Schedule(f).Kind().Period)
	}
	if f.Probe > 0 {
		for _, target := range targets[:min(len(targets), 64)] {
			v.probed = append(v.probed, target.Nodes)
		}
	}
	v.latency = healthyLatency{deadline: f.Deadline, bin: v.bin, until: chaos.HealthyBins * v.bin, slowest: map[int64]time.Duration{}}
	if len(t.Faults) > 0 {
		v.latency.until = max(v.latency.until, t.Faults[0].At)
	}
	highestLimit := max(f.Deadline, 2*learnedBins*v.bin)
	v.ring = make([]healthBin, chaos.HealthyBins+3+int((highestLimit+chaos.HandedOver)/v.bin))
	return v
}

// Record implements [bench.Recorder].
func (v *healthMonitor) Record(batch []bench.Sample) error {
	v.mu.Lock()
	for i := range batch {
		v.count(&batch[i])
	}
	v.mu.Unlock()
	return v.to.Record(batch)
}

func (v *healthMonitor) count(s *bench.Sample) {
	v.latency.add(s)
	if s.Class == bench.Main && s.Kind != bench.Read && s.Outcome == bench.OK {
		v.lastWrite = max(v.lastWrite, s.Sent)
	}
	if s.Class == bench.Main && s.Outcome == bench.OK {
		v.lastServed = max(v.lastServed, s.Sent)
	} else if s.Class == bench.Main {
		v.lastFailed = max(v.lastFailed, s.Sent)
	}
	if s.Due < 0 {
		return
	}
	index := int64(s.Due / v.bin)
	b := &v.ring[index%int64(len(v.ring))]
	switch {
	case b.index > index:
		return // the sample is too old: its slot in the ring now holds a later bucket
	case b.index < index:
		*b = healthBin{index: index}
	}
	if !s.Good(v.latency.limit()) {
		if !v.anyNode || s.Class != v.probe {
			b.bad++
		}
		return
	}
	b.good++
	target := int(s.Node)
	if v.byShard {
		target = shard.OfProbe(s.Key)
	}
	if s.Class == v.probe && target < 64 {
		b.nodes |= 1 << target
		if s.Kind != bench.Read {
			b.writes |= 1 << target
		}
	}
}

// catchUp tracks whether all nodes have applied what was committed a short time ago.
type catchUp struct {
	goal   []logPosition // by replica set
	since  time.Duration // when goal was sampled
	caught bool          // all nodes have applied the previous goal index
}

// A logPosition is the lowest applied index and the highest commit index of a replica set.
type logPosition struct{ applied, committed uint64 }

// reached reports whether all replicas have applied what was committed at an earlier position.
func (p logPosition) reached(earlier logPosition) bool { return p.applied >= earlier.committed }

// applied returns the position of each replica set, or nil if the nodes do not report their status.
func (t *trial) applied() (all []logPosition) {
	in, ok := t.cluster.(bench.Inspector)
	if !ok {
		return nil
	}
	for _, nodes := range shard.ReplicaSets(&t.result.Facts) {
		p := logPosition{applied: math.MaxUint64}
		for _, n := range nodes {
			s := in.Status(n)
			p.applied = min(p.applied, s.Applied)
			p.committed = max(p.committed, s.Committed)
		}
		all = append(all, p)
	}
	return all
}

// Healthy implements [chaos.Health]. The cluster is healthy if:
//   - its nodes have been ready for the last buckets;
//   - its followers have caught up, because otherwise the next fault would meet less redundancy than
//     intended;
//   - a contender holds the lock and has written, if the workload has contenders;
//   - the application serves, if there is one;
//   - every bucket has good operations, including a probe of every node, or of every shard; and
//   - nearly all operations in these buckets were good.
//
// It must be called from one goroutine, several times per bucket.
func (v *healthMonitor) Healthy(since time.Duration) bool {
	now := v.now()
	if !v.ready() {
		v.readySince = -1
		return false
	}
	const bins = chaos.HealthyBins
	positions := v.applied()
	switch {
	case v.readySince < since:
		v.readySince, v.catchUp = now, catchUp{goal: positions, since: now}
	case now-v.catchUp.since >= bins*v.bin:
		v.catchUp = catchUp{goal: positions, since: now, caught: slices.EqualFunc(positions, v.catchUp.goal, logPosition.reached)}
	}
	return now-v.readySince >= bins*v.bin && v.catchUp.caught && v.served(now, since) && v.holderWorks(since) && v.applicationServes(since)
}

// applicationServes reports whether the application has served since a time, and for the length of the examined buckets
// without a failure. The probes say nothing of it, and requests that hang in it have no samples yet. It is true without an
// application.
func (v *healthMonitor) applicationServes(since time.Duration) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	writesHang := v.lastWrite != 0 && v.lastWrite <= since
	return !v.application || !writesHang && v.lastServed > max(since, v.lastFailed)+chaos.HealthyBins*v.bin
}

// holderWorks reports whether the lock has a holder, and a guarded write that was sent after since has succeeded. The
// probes succeed without a holder, and may far outnumber its writes. It is true for a workload without contenders.
func (v *healthMonitor) holderWorks(since time.Duration) bool {
	if v.contenders == nil {
		return true
	}
	held := v.contenders.Holder() != ""
	v.mu.Lock()
	defer v.mu.Unlock()
	return held && v.lastWrite > since
}

// served reports whether the operations in the last buckets, all after since, meet the conditions of
// Healthy.
func (v *healthMonitor) served(now, since time.Duration) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	last := v.lastComplete(now)
	good, bad := 0, 0
	for index := last; index > last-chaos.HealthyBins; index-- {
		if index < 0 || time.Duration(index)*v.bin < since {
			return false
		}
		b := v.ring[index%int64(len(v.ring))]
		if b.index != index || b.good == 0 || !v.covers(b.nodes, 1<<len(v.probed)-1) {
			return false
		}
		good, bad = good+b.good, bad+b.bad
	}
	return float64(good) >= healthyFraction*float64(good+bad)
}

// lastComplete returns the latest bucket whose good operations have all arrived. The caller holds mu.
func (v *healthMonitor) lastComplete(now time.Duration) int64 {
	return int64((now-v.latency.limit()-chaos.HandedOver)/v.bin) - 1
}

// covers reports whether the targets that answered include the wanted ones, or one of them if that is enough.
func (v *healthMonitor) covers(answered, wanted uint64) bool {
	return answered&wanted == wanted || v.anyNode && answered&wanted != 0
}

// serves reports whether every target with a node that is not in hit accepted a write in each of the last buckets, all
// of them after since, and so did the holder of a lock. See [chaos.Config].
func (v *healthMonitor) serves(since time.Duration, hit []string) bool {
	if !v.holderWorks(since) || !v.applicationServes(since) {
		return false
	}
	others := uint64(0)
	spared := func(node string) bool { return !slices.Contains(hit, node) }
	for i, nodes := range v.probed {
		if len(nodes) == 0 || slices.ContainsFunc(nodes, spared) {
			others |= 1 << i
		}
	}
	if others == 0 { // the fault hit every node
		others = 1<<len(v.probed) - 1
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	last := v.lastComplete(v.now())
	for index := last; index > last-chaos.HealthyBins; index-- {
		if index < 0 || time.Duration(index)*v.bin < since {
			return false
		}
		b := v.ring[index%int64(len(v.ring))]
		if b.index != index || b.good == 0 || !v.covers(b.writes, others) {
			return false
		}
	}
	return true
}

// remainingEpisodes returns how many episodes must run on a fresh cluster because this one did not
// recover from its last episode, or did so under another leader than the placed one.
func remainingEpisodes(e *results.Episodes, had []bench.Interval, leaderMoved bool) int {
	if len(had) == 0 {
		return 0 // no episode ran on this cluster, so none would run on a fresh one
	}
	if last := had[len(had)-1]; last.NA != "" || last.Recovered != 0 && !leaderMoved {
		return 0
	}
	return e.Planned - e.First - len(had)
}
