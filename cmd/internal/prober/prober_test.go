package prober

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"nines/analysis"
	"nines/bench"
	"nines/internal/testenv"
	"nines/results"
	"nines/results/measure/outage"
	"nines/testbed/support/golden"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const ms = time.Millisecond

func between(from, to time.Duration) outage.Outage {
	return outage.Outage{From: from * ms, To: to * ms}
}

func contains(o outage.Outage, at time.Duration) bool { return o.From <= at && at < o.To }

// A failure is a period in which some nodes serve no requests.
type failure struct {
	outage.Outage
	nodes string     // names of the failing nodes; empty for all
	kind  bench.Kind // 0 for reads and writes
	hangs bool       // requests block until the failure ends instead of being rejected
}

// A scenario is a fake cluster and everything that happens to it and to the prober.
type scenario struct {
	nodes       int
	readOnly    bool
	length      time.Duration
	failures    []failure
	controlDown []outage.Outage
	stalls      []outage.Outage // periods in which the prober sends nothing
	sleeps      []time.Duration // times at which the machine sleeps for an hour with its clock stopped
	slow        outage.Outage   // the period in which each request takes s.latency
	latency     time.Duration
	flaky       outage.Outage // the period in which a third of the requests fail
	adjust      func(*Config)

	base time.Time
}

func (s *scenario) Nodes() []string { return []string{"n1", "n2", "n3", "n4", "n5"}[:s.nodes] }
func (s *scenario) Close() error    { return nil }
func (s *scenario) Dial(_ context.Context, node string, _ uint64) (bench.Client, error) {
	return session{s, node}, nil
}

type session struct {
	*scenario
	node string
}

func (s session) Do(ctx context.Context, op *bench.Op) (bench.Reply, error) {
	if contains(s.slow, time.Since(s.base)) {
		select {
		case <-time.After(s.latency):
		case <-ctx.Done():
			return bench.Reply{}, ctx.Err()
		}
	}
	time.Sleep(ms)
	if now := time.Since(s.base); contains(s.flaky, now) && rand.New(rand.NewPCG(uint64(now), 0)).IntN(3) == 0 {
		return bench.Reply{}, errors.New("status 502")
	}
	for _, f := range s.failures {
		now := time.Since(s.base)
		if !contains(f.Outage, now) || f.nodes != "" && !strings.Contains(f.nodes, s.node) || f.kind != 0 && f.kind != op.Kind {
			continue
		}
		if !f.hangs {
			return bench.Reply{}, fmt.Errorf("refused: %w", bench.ErrRejected)
		}
		select {
		case <-time.After(f.To - now + now/time.Millisecond): // a nanosecond for each millisecond orders the responses
		case <-ctx.Done():
			return bench.Reply{}, ctx.Err()
		}
	}
	return bench.Reply{}, nil
}

// probes is the [bench.Source] of one node's probes. It blocks the load engine's dispatcher during the
// scenario's stalls.
type probes struct {
	*scenario
	n int
}

func (p *probes) Next(op *bench.Op) bool {
	for _, stall := range p.stalls {
		if now := time.Since(p.base); contains(stall, now) {
			time.Sleep(stall.To - now)
		}
	}
	p.n++
	*op = bench.Op{Kind: bench.Read}
	if !p.readOnly && p.n%2 == 0 {
		op.Kind = bench.Write
	}
	return true
}

// A recording is everything that a run produced.
type recording struct {
	Result
	transcript
	lines       []Outage
	samples     []bench.Sample
	ongoing     []Outage // the outages in progress at 6 s
	suspensions int
}

func (r *recording) Record(batch []bench.Sample) error {
	r.samples = append(r.samples, batch...)
	return nil
}

func (r *recording) text() string {
	var all []string
	for i := range r.lines {
		all = append(all, r.lines[i].String())
	}
	return strings.Join(all, "\n")
}

// config returns the defaults of a watch that is recorded in r.
func (r *recording) config(c bench.Cluster, base time.Time, source func(int) bench.Source) Config {
	return Config{
		Cluster: c, Base: base, Rate: 100, Source: source, Timeout: 10 * time.Second, MinOutage: 100 * ms, Recorder: r,
		OnBegin: r.begin, OnNotice: r.notice,
		OnOutage: func(o Outage) {
			r.lines = append(r.lines, o)
			r.end(o)
		},
		OnSuspension: func(results.Away) { r.suspensions++ },
	}
}

// run probes the scenario in virtual time. The leader changes from n2 to n3 at 6.21 s.
func (s *scenario) run(t *testing.T) *recording {
	t.Helper()
	r := new(recording)
	synctest.Test(t, func(t *testing.T) {
		s.base = time.Now()
		c := r.config(s, s.base, func(i int) bench.Source { return &probes{s, i} })
		c.Writes, c.Control = !s.readOnly, func(context.Context) error {
			if slices.ContainsFunc(s.controlDown, func(o outage.Outage) bool { return contains(o, time.Since(s.base)) }) {
				return errors.New("no network")
			}
			return nil
		}
		if s.adjust != nil {
			s.adjust(&c)
		}
		p := New(c)
		p.Event(s.base.Add(-time.Second), bench.Event{Node: "n2", Kind: bench.EventLeader, Term: 1})
		time.AfterFunc(6210*ms, func() { p.Event(time.Now(), bench.Event{Node: "n3", Kind: bench.EventLeader, Term: 2}) })
		for _, at := range s.sleeps {
			time.AfterFunc(at, func() { p.tracker.heartbeat(time.Hour) })
		}
		ongoing := make(chan []Outage, 1)
		time.AfterFunc(6*time.Second, func() { ongoing <- p.Ongoing() })
		ctx, cancel := context.WithTimeout(t.Context(), s.length)
		defer cancel()
		var err error
		if r.Result, err = p.Run(ctx); err != nil {
			t.Error(err)
		}
		r.ongoing = <-ongoing
	})
	return r
}

func TestLines(t *testing.T) {
	messages := golden.Open(t)
	for _, c := range []struct {
		name string
		scenario
		want string
	}{
		{"healthy", scenario{nodes: 3}, ""},
		{"the leader crashes and returns later", scenario{nodes: 3, failures: []failure{
			{Outage: between(5000, 12000), nodes: "n2"}, {Outage: between(5000, 6290), nodes: "n1 n3", hangs: true},
		}}, "down [reads and writes] 1.29 s ± 30 ms cause=refused leader=n3@1.21 s\n" +
			"down [n2] 6.99 s ± 30 ms shared=1.27 s cause=refused"},
		{"one node, then all", scenario{nodes: 3, failures: []failure{
			{Outage: between(4000, 8000), nodes: "n2"}, {Outage: between(5000, 6290), nodes: "n1 n3", hangs: true},
		}}, "down [reads and writes] 1.30 s ± 30 ms first=n2 cause=refused leader=n3@1.22 s\n" +
			"down [n2] 4.02 s ± 30 ms shared=1.30 s cause=refused"},
		{"a follower", scenario{nodes: 3, failures: []failure{{Outage: between(5000, 7000), nodes: "n1"}}},
			"down [n1] 2.01 s ± 30 ms cause=refused"},
		{"writes alone", scenario{nodes: 3, failures: []failure{{Outage: between(2000, 4000), kind: bench.Write, hangs: true}}},
			"down [writes] 1.97 s ± 60 ms"},
		{"reads recover first", scenario{nodes: 3, failures: []failure{{Outage: between(1000, 2000)}, {Outage: between(1000, 4000), kind: bench.Write}}},
			"down [writes] 3.01 s ± 60 ms part=1.00 s part=2.98 s cause=refused"},
		{"a read-only service", scenario{nodes: 1, readOnly: true, failures: []failure{{Outage: between(2000, 4000)}, {Outage: between(5000, 5070)}}},
			"down [n1] 2.00 s (1.97 s to 2.03 s) cause=refused"},
		{"ongoing at the end", scenario{nodes: 3, failures: []failure{{Outage: between(15000, 99000), hangs: true}}},
			"down [reads and writes] 5.00 s ongoing"},
		{"a node is down at the end", scenario{nodes: 3, failures: []failure{{Outage: between(15000, 99000), nodes: "n1"}}},
			"down [n1] 5.00 s ongoing cause=refused"},
		{"the control is down too", scenario{nodes: 3, controlDown: []outage.Outage{between(1000, 3000)}, failures: []failure{{Outage: between(1000, 3000)}, {Outage: between(7000, 9000)}}},
			"down [reads and writes] 2.00 s ± 30 ms cause=refused excluded\ndown [reads and writes] 2.00 s ± 30 ms cause=refused"},
		{"the control is down while reads succeed", scenario{nodes: 3, controlDown: []outage.Outage{between(2000, 4000)}, failures: []failure{{Outage: between(2000, 4000), kind: bench.Write, hangs: true}}},
			"down [writes] 1.97 s ± 60 ms"},
		{"the control failed long before", scenario{nodes: 3, controlDown: []outage.Outage{between(1000, 99000)}, failures: []failure{{Outage: between(7000, 9000)}}},
			"down [reads and writes] 2.00 s ± 30 ms cause=refused"},
		{"the machine sleeps during an outage", scenario{nodes: 1, readOnly: true, sleeps: []time.Duration{3050 * ms}, failures: []failure{{Outage: between(2000, 4000)}}},
			"down [n1] 999 ms censored cause=refused\ndown [n1] 951 ms censored cause=refused"},
		{"the prober stalls", scenario{nodes: 3, stalls: []outage.Outage{between(1000, 1600), between(3000, 5000)}},
			"unobserved [reads and writes] 2.00 s (0 ms to 2.03 s) excluded"},
		{"the prober stalls during an outage", scenario{nodes: 1, readOnly: true, stalls: []outage.Outage{between(2500, 3000)}, failures: []failure{{Outage: between(2000, 4000)}}},
			"down [n1] 2.00 s (1.49 s to 2.01 s) cause=refused"},
	} {
		t.Run(c.name, func(t *testing.T) {
			c.length = 20 * time.Second
			r := c.run(t)
			if got := r.endedValues(); got != c.want {
				t.Errorf("got\n%s\nwant\n%s", got, c.want)
			}
			messages.Check(t, c.name, r.text())
		})
	}
}

func TestOngoing(t *testing.T) {
	for want, f := range map[string]failure{
		ReadsAndWrites: {Outage: between(5000, 7000)},
		writes:         {Outage: between(5000, 7000), kind: bench.Write},
	} {
		got := (&scenario{nodes: 3, length: 8 * time.Second, failures: []failure{f}}).run(t).ongoing
		if len(got) != 1 || got[0].What != want || !got[0].Ongoing || (got[0].Length()-time.Second).Abs() > got[0].Resolution {
			t.Errorf("one second into an outage of %s: %+v", want, got)
		}
	}
}

// TestErrorBound: the true length of an outage is within the reported error.
func TestErrorBound(t *testing.T) {
	seed := testenv.FirstSeed() + 1
	random := rand.New(rand.NewPCG(seed, 2))
	for i := range testenv.Seeds(15, 100) {
		f := failure{hangs: i%2 == 0, kind: []bench.Kind{0, 0, 0, bench.Write, bench.Read}[i%5],
			From: time.Second + time.Duration(random.Int64N(int64(time.Second)))}
		f.To = f.From + 300*ms + time.Duration(random.Int64N(int64(3*time.Second)))
		r := (&scenario{nodes: 1 + i%3, length: 6 * time.Second, failures: []failure{f}}).run(t)
		if len(r.lines) != 1 || (r.lines[0].Length()-f.Length()).Abs() > r.lines[0].Resolution {
			t.Errorf("seed %d, %d nodes, %+v: reported as\n%s", seed, 1+i%3, f, r.text())
		}
	}
}

// TestLowRate: a run that ends long before its next probe still knows its length.
func TestLowRate(t *testing.T) {
	s := scenario{nodes: 1, readOnly: true, length: 63 * time.Second, failures: []failure{{Outage: between(22_000, 999_000)}}, adjust: func(c *Config) { c.Rate = 0.2 }}
	if r := s.run(t); r.length != s.length || r.endedValues() != "down [n1] 38.00 s ongoing cause=refused" {
		t.Errorf("a run of %v:\n%s", r.length, r.text())
	}
}

func TestTotalCountsOverlapsOnce(t *testing.T) {
	var all []Outage
	for _, o := range []outage.Outage{between(2000, 3000), between(5000, 6000), between(1000, 10000), between(12000, 13000)} {
		all = append(all, Outage{Outage: o})
	}
	if total := Total(all); total != 10*time.Second {
		t.Errorf("total %v, want 10 s", total)
	}
}

func TestSuspension(t *testing.T) {
	messages := golden.Open(t)
	for name, c := range map[string]struct {
		now, slept time.Duration
		suspended  bool
	}{
		"on time":          {1100 * ms, 0, false},
		"30 s late":        {31 * time.Second, 0, true},
		"an hour of sleep": {1100 * ms, time.Hour, true},
	} {
		got, suspended := suspension(time.Second, c.now, c.slept)
		if suspended != c.suspended || suspended && (got.From != time.Second || got.To != c.now || got.Slept != c.slept) {
			t.Errorf("%s: suspended: %t, %+v", name, suspended, got)
		}
		messages.Check(t, name, got.Why)
	}
}

// analyze runs the batch analysis on what was recorded.
func (r *recording) analyze(s *scenario, marks ...bench.Interval) analysis.Summary {
	facts := results.Facts{Nodes: s.Nodes(), Deadline: 100 * ms, Guarantees: results.Guarantees{Reads: "none", Durability: "none"}}
	r.Result.Record(&facts)
	return analysis.Analyze(analysis.Input{Facts: facts, Samples: r.samples, Faults: marks}, analysis.Options{})
}

// analyzed returns the outages that the report of a watch has.
func (*recording) analyzed(sum *analysis.Summary) []Outage {
	return Outages(sum)
}

// measured returns what both the live output and the analysis know about each outage.
func measured(all []Outage) (list []string) {
	for _, o := range all {
		list = append(list, fmt.Sprintf("%s %v ± %v ongoing=%v", o.What, o.Outage, o.ErrorBound(), o.Ongoing))
	}
	return list
}
