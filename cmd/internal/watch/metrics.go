package watch

import (
	"slices"
	"sync"
	"time"

	"nines/bench"
	"nines/bench/trial"
	"nines/bench/watch"
	"nines/cmd/internal/console"
	"nines/cmd/internal/prober"
	"nines/cmd/internal/trialproc"
	"nines/internal/sleep"
	"nines/results"
)

// A publisher sends the state of a watch to the metrics server and the live page. A nil publisher does
// nothing.
type publisher struct {
	server *watch.Server
	live   *console.LivePage
	tally  *watch.Tally
	quit   chan struct{}
	ended  sync.WaitGroup

	mu      sync.Mutex
	outages []shardTally // in the order of their first outages
}

// publish adds the hooks to c that feed the metrics and the live page. It returns nil if neither is
// enabled.
func (v *session) publish(c *prober.Config) *publisher {
	if !v.display.Watched() {
		return nil
	}
	m := &publisher{server: v.display.Metrics, live: v.display.Live, tally: watch.NewTally(v.deadline(), v.cluster.Nodes(), nil), quit: make(chan struct{})}
	c.Recorder = bench.Tee(c.Recorder, m.tally)
	next := c.OnOutage
	c.OnOutage = func(report prober.Outage) {
		for _, o := range report.Each() {
			m.count(o)
		}
		next(report)
	}
	v.journal.subscribe(func(_ time.Time, e bench.Event) { m.tally.Event(e) })
	m.server.Begin(watch.Run{Trials: 1, Trial: 1}, watch.Trial{Name: v.trial, System: v.on.name, Phase: string(trial.Measuring)})
	m.live.Start(results.Facts{Trial: v.trial, System: v.on.name, Repeat: 1})
	return m
}

// A shardTally sums up the outages of one shard, or those that are not of a shard.
type shardTally struct {
	*watch.Tally
	shard string
}

// tallyOf returns the tally of a shard. The caller holds the lock.
func (m *publisher) tallyOf(shard string) *watch.Tally {
	i := slices.IndexFunc(m.outages, func(t shardTally) bool { return t.shard == shard })
	if i < 0 {
		i = len(m.outages)
		m.outages = append(m.outages, shardTally{new(watch.Tally), shard})
	}
	return m.outages[i].Tally
}

// count records the parts of an outage that have ended.
func (m *publisher) count(o prober.Outage) {
	m.mu.Lock()
	defer m.mu.Unlock()
	parts := o.Parts
	if parts == nil {
		parts = []prober.Outage{o}
	}
	for _, part := range parts {
		if part.Excluded == "" && !part.Ongoing {
			m.tallyOf(part.Shard).Ended(part.What, part.Length())
			m.live.ShowOutage(part)
		}
	}
}

// worstOutages returns the values of the metrics about outages, given those in progress. Each value is that of the
// worst shard, so no counter ever falls.
func (m *publisher) worstOutages(going []prober.Outage) (worst []watch.Outage) {
	m.mu.Lock()
	defer m.mu.Unlock()
	down := make(map[string]time.Duration)
	for _, o := range going {
		down[o.What] = max(down[o.What], o.Length())
	}
	m.tallyOf("").Going(down)
	for _, t := range m.outages {
		for _, o := range t.View().Outages {
			i := slices.IndexFunc(worst, func(w watch.Outage) bool { return w.What == o.What })
			if i < 0 {
				worst = append(worst, o)
				continue
			}
			w := &worst[i]
			w.Count = max(w.Count, o.Count)
			w.Total = max(w.Total, o.Total)
			w.Longest = max(w.Longest, o.Longest)
			w.Now = max(w.Now, o.Now)
		}
	}
	return worst
}

// follow publishes periodic updates until end is called.
func (m *publisher) follow(w *prober.Prober) {
	if m == nil {
		return
	}
	m.ended.Go(func() {
		for range sleep.Ticks(m.quit, trialproc.ProgressInterval) {
			going := w.Ongoing()
			at, view := time.Since(w.Base), m.tally.View()
			view.Outages = m.worstOutages(going)
			m.server.Update(string(trial.Measuring), at, 0, view)
			m.live.UpdateWatch(at, going, view)
		}
	})
}

func (m *publisher) end() {
	if m == nil {
		return
	}
	close(m.quit)
	m.ended.Wait()
	m.server.End(string(trial.Settling))
}
