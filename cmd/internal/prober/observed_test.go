package prober

import (
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"nines/analysis"
	"nines/bench"
	"nines/internal/testenv"
	"nines/results/measure/outage"
)

// oneOutage returns a fast service with one outage of any kind, start and length.
func oneOutage(random *rand.Rand) (*service, incident) {
	upTo := func(limits ...time.Duration) time.Duration {
		return time.Duration(random.Int64N(int64(pick(random, limits...))))
	}
	s := &service{nodes: pick(random, 1, 1, 3), connections: pick(random, 20, 64), rate: 100, latency: pick(random, ms, 5*ms, 30*ms)}
	i := incident{shape: pick(random, refuse, hang, freeze),
		From: upTo(100*ms, time.Second, 6*time.Second)}
	i.To = i.From + 700*ms + upTo(time.Second, 10*time.Second, 45*time.Second)
	switch random.IntN(5) {
	case 0:
		s = url(s)
	case 1:
		s = shardedService(3, 0)
		s.layout.SeparatePools = true
		i.shard = "s2"
	case 2:
		i.kind = bench.Write
	}
	s.incidents = []incident{i}
	s.length = i.To + 200*ms + upTo(time.Second, 12*time.Second)
	return s, i
}

// wantOnly checks that every stream that an incident affects has it within its bounds, and that no other time is
// down or unobserved.
func wantOnly(t *testing.T, seed uint64, s *service, i incident, sum *analysis.Summary) {
	t.Helper()
	streams := []analysis.Outages{sum.ByKind[len(sum.ByKind)-1].Gaps}
	if i.kind == 0 {
		streams = append(streams, sum.Gaps)
		for _, n := range sum.ByNode {
			streams = append(streams, n.Gaps)
		}
	}
	for n, gaps := range streams {
		slack := 2 * (toDuration(gaps.Resolution) + s.latency)
		right := len(gaps.List) == 1 && len(gaps.Uncounted) == 0
		for _, o := range gaps.List {
			cut := i.To == sum.Facts.Duration
			right = right && (o.Censored == cut || o.Censored && i.From < slack) &&
				(toDuration(o.Start)-i.From).Abs() <= slack && (toDuration(o.Length)-i.Length()).Abs() <= slack &&
				toDuration(o.Lower) <= i.Length()+s.latency && (o.Censored || i.Length() <= toDuration(o.Upper)+s.latency/20)
		}
		if !right {
			t.Errorf("seed %d, stream %d: outages %v and uncounted %v in %v, want %v (latency %v, %d nodes)",
				seed, n, gaps.List, gaps.Uncounted, sum.Facts.Duration, i, s.latency, s.nodes)
			return
		}
	}
}

func TestAnyOutageIsObserved(t *testing.T) {
	t.Parallel()
	for seed := range testenv.SeedRange(12, 200) {
		s, i := oneOutage(rand.New(rand.NewPCG(seed, 1)))
		r, sum := s.watch(t, seed)
		wantOnly(t, seed, s, i, &sum)
		if len(r.Outages) != 1 || slices.ContainsFunc(r.lines, func(o Outage) bool { return o.Verdict != outage.Down }) {
			t.Errorf("seed %d: %v has the live lines %q", seed, i, r.text())
		}
	}
}

// Writes hang before the first has succeeded, and the watch ends 250 ms after they resume. Most successes have then
// waited for seconds, which is not the service's usual latency.
func TestOutageOfNearlyTheWholeWatch(t *testing.T) {
	i := incident{shape: freeze, kind: bench.Write,
		From: 0,
		To:   26 * time.Second}
	s := &service{nodes: 3, connections: 64, rate: 100, latency: 30 * ms, incidents: []incident{i}, length: i.To + 250*ms}
	_, sum := s.watch(t, 1)
	wantOnly(t, 1, s, i, &sum)
}

// A watch begins in a freeze that is shorter than the timeout, so no probe fails.
func TestFreezeOfNearlyAShortWatch(t *testing.T) {
	const seed = 11291209
	s, i := oneOutage(rand.New(rand.NewPCG(seed, 1)))
	_, sum := s.watch(t, seed)
	wantOnly(t, seed, s, i, &sum)
}

func TestSnapshotHasTheOpenOutage(t *testing.T) {
	t.Parallel()
	for seed := range testenv.SeedRange(8, 100) {
		s, i := oneOutage(rand.New(rand.NewPCG(seed, 2)))
		s.incidents[0].To = time.Hour
		s.length = i.To + ms
		s.killedAt = i.To
		_, sum := s.watch(t, seed)
		wantOnly(t, seed, s, i, &sum)
	}
}

// The probes in flight to a healthy service are no errors, and leave no gap.
func TestSnapshotOfHealthyService(t *testing.T) {
	for _, latency := range []time.Duration{ms, 300 * ms, 1500 * ms} {
		s := lowerRate(url(&service{latency: latency, killedAt: 8*time.Second + ms/2}))
		s.length = 9 * time.Second
		_, sum := s.watch(t, 1)
		if c := sum.Counts; c.OK != c.Due || sum.Gaps.Count+len(sum.Gaps.Uncounted) > 0 || sum.Facts.Duration < s.killedAt-2*latency {
			t.Errorf("latency %v: %+v and %+v in %v", latency, c, sum.Gaps, sum.Facts.Duration)
		}
	}
}

// kill arranges for a snapshot. The function that it returns leaves in r only what a recovery from that would have.
func (s *service) kill(p *Prober, r *recording) (recoverFromSnapshot func()) {
	if s.killedAt == 0 {
		return func() {}
	}
	saved := make(chan recording, 1)
	time.AfterFunc(s.killedAt, func() {
		synctest.Wait()
		samples := slices.Clone(r.samples)
		result, unrecorded := p.Snapshot()
		samples = append(samples, unrecorded...)
		saved <- recording{Result: result, samples: slices.DeleteFunc(samples, func(s bench.Sample) bool { return s.Due >= result.length })}
	})
	return func() { *r = <-saved }
}
