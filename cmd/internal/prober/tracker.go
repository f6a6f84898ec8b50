package prober

import (
	"cmp"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"nines/bench"
	"nines/internal/errorcount"
	"nines/results"
	"nines/results/measure/outage"
	"nines/results/measure/unfinished"
)

// A tracker feeds the probes to one meter for the cluster, one per node, and for each shard one for all its probes
// and one per kind of operation. It reads the clock while it holds its lock, so the meters get the probes in order.
type tracker struct {
	base     time.Time
	step     time.Duration // the time between two probes
	delay    time.Duration // from the end of a gap to its report, so that a new leader can be known
	deadline time.Duration
	ended    atomic.Bool

	mu       sync.Mutex
	cluster  *stream // if the service is sharded, its outages are those of all shards at once, and are not reported
	shards   []*shardState
	nodes    []*stream // empty if there is only one sender
	statuses statuses
	length   time.Duration      // duration of the run, once it has ended
	latest   []probe            // by node, the successful probe that was sent last
	errors   errorcount.Counter // of the failed probes

	reported            []Outage // the reported outages that count, for [Result]
	endings, beginnings batch

	incidents   []results.Incident // the incidents to record in [results.Facts]
	refusing    []results.Incident // the periods in progress in which only new connections fail
	notices     []Notice           // notices not reported yet
	degradation degradation

	blind       outage.BlindSpots
	away        []results.Away // the periods of blind.Unobserved, each with its reason
	suspensions []results.Away // suspensions not reported yet
	// No stall that is detected in the future starts before lastDue, and no suspension before
	// lastHeartbeat.
	lastDue, lastHeartbeat time.Duration
	lastSent               time.Duration // when the latest probe was sent
	control                controlState
}

// A stream is the probes of the cluster, of one shard, of one kind of operation in a shard, or of one node.
type stream struct {
	*outage.Meter
	what, node string         // the values of What and Node in this stream's [Outage]
	shard      *shardState    // nil if its probes are not those of one shard
	whole      *stream        // for one kind of operation or one node: the stream whose outages explain its own
	last       probe          // the success that was sent last
	others     []outage.Probe // the workload's recent successes of its kind
	sinceLast  description
	described  []description   // of the gaps that the meter has not returned yet
	outages    []outage.Outage // the recent outages
	counted    []outage.Outage // all outages that count, unless it is part of a whole
}

// A description is what the tracker knows about the time between two successes, beyond its length.
type description struct {
	from, end time.Duration
	cause     string   // the first error
	first     []string // the nodes that were already down when it started
	announced bool
}

// A probe is one request.
type probe struct {
	outage.Probe
	node   int
	shard  *shardState
	kind   bench.Kind
	ids    [maxStreams]int // in the meters of [tracker.streamsOf]
	effect bench.Outcome   // whether it may have taken effect
	reason string          // why it failed
}

// sample returns what is known about a probe that has completed.
func (p *probe) sample() bench.Sample {
	return bench.Sample{Due: p.Sent, Sent: p.Sent, Done: p.Done, Node: uint16(p.node), Kind: p.kind, Outcome: p.effect}
}

// maxStreams is how many streams one probe can belong to.
const maxStreams = 4

func newTracker(c *Config) *tracker {
	names := c.Cluster.Nodes()
	schedule := c.schedule()
	t := &tracker{
		base: c.Base, step: schedule.Period / time.Duration(len(names)), delay: max(6*schedule.Node().Period, 250*time.Millisecond),
		deadline: cmp.Or(c.Deadline, c.Timeout), latest: make([]probe, len(names)),
	}
	t.degradation.peers = unfinished.NewPeers(c.Timeout)
	newStream := func(cadence outage.Cadence, what string, of *shardState, whole *stream) *stream {
		s := &stream{Meter: outage.NewMeter(outage.RuleOfWatch(cadence, c.MinOutage), &t.blind), what: what, shard: of, whole: whole}
		s.Others = s.othersBetween
		s.last.Sent = -c.Latency
		return s
	}
	what := subject(names, c.Writes, len(c.Shards) > 0)
	for i := range max(1, len(c.Shards)) {
		s := new(shardState)
		if len(c.Shards) > 0 {
			s.Shard = c.Shards[i]
		}
		s.all = newStream(schedule.Cluster(), what, s, nil)
		if c.Writes {
			s.kinds = map[bench.Kind]*stream{
				bench.Read:  newStream(schedule.Kind(), reads, s, s.all),
				bench.Write: newStream(schedule.Kind(), writes, s, s.all),
			}
		}
		t.shards = append(t.shards, s)
	}
	t.cluster = t.shards[0].all
	if len(c.Shards) > 0 {
		t.cluster = newStream(schedule.Cluster(), what, nil, nil)
		t.endings = batch{shards: c.Shards, window: t.delay}
		t.beginnings = t.endings
	}
	t.statuses.enabled = c.Routed
	if senders, _ := schedule.Senders(); senders > 1 {
		cadence := schedule.Node()
		cadence.Step = schedule.Period // a node's probes to all shards count, but only one shard may be up
		for _, name := range names {
			s := newStream(cadence, name, nil, t.cluster)
			s.node = name
			t.nodes = append(t.nodes, s)
		}
	}
	return t
}

func (t *tracker) now() time.Duration { return time.Since(t.base) }

// streamsOf returns the streams that a probe belongs to.
func (t *tracker) streamsOf(p *probe) []*stream {
	streams := append(make([]*stream, 0, maxStreams), p.shard.all)
	if s := p.shard.kinds[p.kind]; s != nil {
		streams = append(streams, s)
	}
	if p.node < len(t.nodes) {
		streams = append(streams, t.nodes[p.node])
	}
	if t.sharded() {
		streams = append(streams, t.cluster)
	}
	return streams
}

// streams returns all streams. Each comes after those with which its outages are compared.
func (t *tracker) streams() (all []*stream) {
	if t.sharded() {
		all = append(all, t.cluster)
	}
	return slices.Concat(all, t.shardStreams(), t.nodes)
}

// shardStreams returns the streams of all shards.
func (t *tracker) shardStreams() (all []*stream) {
	for _, s := range t.shards {
		all = append(all, s.streams()...)
	}
	return all
}

// sent records that a session has taken a probe.
func (t *tracker) sent(node int, op *bench.Op) *probe {
	t.mu.Lock()
	defer t.mu.Unlock()
	p := &probe{Sent: t.now(), Done: bench.Never, node: node, shard: t.shardOfKey(op.Key), kind: op.Kind}
	p.Series = outage.SeriesOf(node, slices.Index(t.shards, p.shard), bench.KindWrites(op.Kind))
	for i, s := range t.streamsOf(p) {
		p.ids[i] = s.Sent(p.Sent, p.Series)
	}
	if p.Sent >= 0 {
		t.degradation.queue = append(t.degradation.queue, p)
	}
	return p
}

// done records the result of a probe that has just completed, and returns the time.
func (t *tracker) done(p *probe, result *bench.Sample, reason string) time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	now := t.now()
	if t.ended.Load() {
		return max(now, t.length+1) // the timestamp must be after the end of the run, even on a coarse clock
	}
	outcome := unfinished.ProbeOutcome(result)
	p.Done, p.Outcome, p.effect, p.reason = now, outcome, result.Outcome, reason
	for i, s := range t.streamsOf(p) {
		s.Done(p.ids[i], p.Probe)
		if outcome == outage.Succeeded && p.Sent >= s.last.Sent {
			t.endStep(s, now)
			s.last = *p
		} else if p.Sent >= s.last.Sent { // a late timeout belongs to an earlier outage
			s.sinceLast.cause = cmp.Or(s.sinceLast.cause, reason)
		}
	}
	if outcome == outage.Succeeded && p.Sent >= t.latest[p.node].Sent {
		t.latest[p.node] = *p
	}
	if outcome == outage.Failed && p.Sent >= 0 {
		t.errors.Add(reason, 1)
	}
	return now
}

// endStep keeps the description of the time since a stream's last success, if that may be a gap.
func (t *tracker) endStep(s *stream, now time.Duration) {
	if now-s.last.Sent > s.Noticeable() {
		s.described = append(s.described, t.describe(s, now))
	}
	s.sinceLast = description{}
}

// describe returns the description of the time from a stream's last success until now.
func (t *tracker) describe(s *stream, now time.Duration) description {
	d := s.sinceLast
	d.from = s.last.Sent
	d.end = now
	for _, n := range t.nodes {
		if s.node == "" && s.last.Done-n.last.Done > n.Shortest()+n.Step {
			d.first = append(d.first, n.node)
		}
	}
	return d
}

// latency returns how long the successful probe took that was last sent to a node. The responses of a slow shard are
// overtaken by those of the others, so they do not count.
func (t *tracker) latency(node int) time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.latest[node].Done - t.latest[node].Sent
}

// end ends the measured period. Later calls have no effect.
func (t *tracker) end() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.endAt(t.now())
}

// endAtLastProbe is like end, but the period ends with the last probe that was sent, so that the time
// since then is not a gap.
func (t *tracker) endAtLastProbe() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.endAt(t.lastDue)
}

func (t *tracker) endAt(length time.Duration) {
	if t.ended.Swap(true) {
		return
	}
	t.length = length
	for _, s := range t.streams() {
		s.End(length)
		t.endStep(s, length)
	}
}

// suspicious reports whether successes have been missing for so long that an outage may be starting.
func (t *tracker) suspicious() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	now := t.now()
	return slices.ContainsFunc(t.shardStreams(), func(s *stream) bool { return now-s.last.Done > s.Step+2*s.Noticeable()/3 })
}
