package prober

import (
	"cmp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"nines/bench"
	"nines/internal/outage"
	"nines/results"
)

// A tracker feeds the probes to one meter for the cluster, one per kind of operation and one
// per node. It reads the clock while it holds its lock, so the meters get the probes in order.
type tracker struct {
	base     time.Time
	delay    time.Duration // from the end of a gap to its report, so that a new leader can be known
	deadline time.Duration
	ended    atomic.Bool

	mu      sync.Mutex
	cluster *stream
	kinds   map[bench.Kind]*stream // empty if the probes only read
	nodes   []*stream              // empty if there is only one node
	length  time.Duration          // duration of the run, once it has ended
	latest  []probe                // by node, the successful probe that was sent last
	errors  map[string]int         // number of failed probes by error, as in [results.Facts]

	full     []outage.Outage // the reported outages of the cluster
	held     []Outage        // outages that may still turn out to be parts of a longer one
	reported []Outage        // the reported outages that count, for [Result]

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

	leaders []leaderChange
	term    uint64
}

// A stream is the probes of the cluster, of one kind of operation, or of one node.
type stream struct {
	*outage.Meter
	what, node string // the values of What and Node in this stream's [Outage]
	last       probe  // the success that was sent last
	sinceLast  description
	described  []description   // of the gaps that the meter has not returned yet
	outages    []outage.Outage // the recent outages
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
	kind   bench.Kind
	ids    [3]int // in the meters of [tracker.streamsOf]
	reason string // why it failed
}

type leaderChange struct {
	at     time.Duration
	leader string
	late   bool // the polls before it went unanswered
}

func newTracker(c *Config) *tracker {
	names := c.Cluster.Nodes()
	schedule := outage.Schedule{Period: c.period(), Nodes: len(names)}
	t := &tracker{
		base: c.Base, delay: max(6*schedule.Period, 250*time.Millisecond), deadline: cmp.Or(c.Deadline, c.Timeout),
		latest: make([]probe, len(names)), errors: make(map[string]int),
	}
	newStream := func(cadence outage.Cadence, what, node string) *stream {
		s := &stream{Meter: outage.NewMeter(outage.RuleOfWatch(cadence, c.MinOutage), &t.blind), what: what, node: node}
		s.last.Sent = -c.Latency
		return s
	}
	t.cluster = newStream(schedule.Cluster(), strings.Join(names, " and "), "")
	if c.Writes {
		t.cluster.what = ReadsAndWrites
		t.kinds = map[bench.Kind]*stream{bench.Read: newStream(schedule.Kind(), reads, ""), bench.Write: newStream(schedule.Kind(), writes, "")}
	}
	if len(names) > 1 {
		for _, name := range names {
			t.nodes = append(t.nodes, newStream(schedule.Node(), name, name))
		}
	}
	return t
}

func (t *tracker) now() time.Duration { return time.Since(t.base) }

// streamsOf returns the streams that a probe belongs to. The cluster is first, because the other
// streams' outages are compared with its outages.
func (t *tracker) streamsOf(p *probe) []*stream {
	streams := append(make([]*stream, 0, 3), t.cluster)
	if s := t.kinds[p.kind]; s != nil {
		streams = append(streams, s)
	}
	if p.node < len(t.nodes) {
		streams = append(streams, t.nodes[p.node])
	}
	return streams
}

// streams returns all streams, the cluster's first.
func (t *tracker) streams() []*stream { return append(t.serviceStreams(), t.nodes...) }

// serviceStreams returns all streams except those of single nodes, the cluster's first.
func (t *tracker) serviceStreams() []*stream {
	if t.kinds == nil {
		return []*stream{t.cluster}
	}
	return []*stream{t.cluster, t.kinds[bench.Read], t.kinds[bench.Write]}
}

// sent records that a session has taken a probe.
func (t *tracker) sent(node int, kind bench.Kind) *probe {
	t.mu.Lock()
	defer t.mu.Unlock()
	p := &probe{Probe: outage.Probe{Sent: t.now(), Done: bench.Never}, node: node, kind: kind}
	for i, s := range t.streamsOf(p) {
		p.ids[i] = s.Sent(p.Sent)
	}
	if p.Sent >= 0 {
		t.degradation.queue = append(t.degradation.queue, p)
	}
	return p
}

// maxErrors is how many different errors are counted separately.
const maxErrors = 20

// done records the outcome of a probe that has just completed, and returns the time.
func (t *tracker) done(p *probe, outcome outage.Outcome, reason string) time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	now := t.now()
	if t.ended.Load() {
		return max(now, t.length+1) // the timestamp must be after the end of the run, even on a coarse clock
	}
	p.Done, p.Outcome, p.reason = now, outcome, reason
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
		if t.errors[reason] == 0 && len(t.errors) >= maxErrors {
			reason = "other errors"
		}
		t.errors[reason]++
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

// latency returns how long a node's latest successful probe took.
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

// event records a change of leader.
func (t *tracker) event(at time.Duration, e bench.Event) {
	r := bench.Role{}.After(e)
	t.mu.Lock()
	defer t.mu.Unlock()
	if r.Leader == "" || r.Term < t.term {
		return
	}
	t.term = r.Term
	if n := len(t.leaders); n == 0 || t.leaders[n-1].leader != r.Leader { // a known leader may be reported again with a newer term
		t.leaders = append(t.leaders, leaderChange{at, r.Leader, e.Unanswered})
	}
}

// suspicious reports whether successes have been missing for so long that an outage may be starting.
func (t *tracker) suspicious() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	now := t.now()
	return slices.ContainsFunc(t.serviceStreams(), func(s *stream) bool { return now-s.last.Done > s.Step+2*s.Noticeable()/3 })
}
