package trial

import (
	"context"
	"sync"
	"time"

	"nines/bench"
	"nines/results"
)

// measureCost records the resource usage of the measured period.
func (t *trial) measureCost(ctx context.Context) {
	f := &t.result.Facts
	if !t.sleepUntil(ctx, 0) {
		return
	}
	end := t.meter()
	endModel := t.meterModel()
	select {
	case <-t.period.known:
	case <-ctx.Done():
		return
	}
	if !t.sleepUntil(ctx, t.period.length()) {
		return
	}
	f.CPU, f.Usage, f.Cost = end()
	endModel()
	_, counts := t.cluster.(bench.Coster)
	f.Uncounted = !counts
}

// A cpuModeler is a cluster whose CPU time may be modeled.
type cpuModeler interface {
	ModeledCPU() []results.NodeCPU
}

// meterModel starts to measure the modeled work of the nodes. end records it in the facts.
func (t *trial) meterModel() (end func()) {
	f := &t.result.Facts
	cluster, ok := t.cluster.(cpuModeler)
	if !ok || f.CPUModel == nil {
		return func() {}
	}
	began, before := time.Now(), cluster.ModeledCPU()
	return func() {
		model := results.CPUModel{CPUCosts: f.CPUModel.CPUCosts, Period: time.Since(began)}
		for i, node := range cluster.ModeledCPU() {
			work := node.Less(before[i])
			if isSpare := i >= len(f.Nodes); !isSpare || work.Busy > 0 {
				model.Nodes = append(model.Nodes, work)
			}
		}
		f.CPUModel = &model
	}
}

func (t *trial) cost() bench.Cost {
	if c, ok := t.cluster.(bench.Coster); ok {
		return c.Cost()
	}
	return bench.Cost{}
}

// meter starts to measure the resource usage. end returns the usage since then.
func (t *trial) meter() (end func() (time.Duration, *results.Usage, bench.Cost)) {
	cpu := t.CPU()
	cost := t.cost()
	usage := func() *results.Usage { return nil }
	if t.Usage != nil {
		usage = t.Usage()
	}
	return func() (time.Duration, *results.Usage, bench.Cost) {
		return t.CPU() - cpu, usage(), t.cost().Less(cost)
	}
}

// separatesCost reports whether there are probes or faults to leave out of the cost, and the workload can run without them.
func (t *trial) separatesCost() bool {
	f := &t.result.Facts
	mixed := (f.Probe > 0 || len(t.Faults) > 0) && !f.Probing
	ownCluster := results.KindOf(f).StartedCluster()     // any other gets only the load that its owner agreed to
	restarts := t.Load.Crew == nil && t.Consumers == nil // agents and consumers run only once
	return mixed && ownCluster && restarts
}

// measureWorkloadCost runs the workload alone. The cost of the probes cannot be subtracted from that of the measured
// period, because one message or fsync can serve several requests. Nor can that of the requests which a fault made
// fail. This comes after the final reads, so that it changes no other result. If the load fails, the cost
// stays unknown.
func (t *trial) measureWorkloadCost(ctx context.Context) {
	f := &t.result.Facts
	if f.WorkloadCost == nil || t.interrupted || f.Offered == 0 {
		return
	}
	t.events.end() // they would be about requests that are not in the history
	length := costPeriod(f)
	warmup := min(f.Warmup, length/4)
	from := time.Since(t.base) + warmup
	counter := &successCounter{from: from, until: from + length, alive: t.Alive}
	load, err := t.workloadAlone(counter, warmup)
	if err != nil {
		return
	}
	measured := results.WorkloadCost{Duration: length}
	var metering sync.WaitGroup
	metering.Go(func() {
		t.sleepUntil(ctx, counter.from)
		end := t.meter()
		t.sleepUntil(ctx, counter.until)
		var usage *results.Usage
		measured.CPU, usage, measured.Cost = end()
		if usage != nil && usage.Servers != nil {
			measured.ServerCPU = usage.Servers.CPU
		}
	})
	_, err = bench.Run(ctx, load)
	metering.Wait()
	if err == nil {
		measured.Requests = counter.successes
		f.WorkloadCost = &measured
	}
}

// costPeriod returns how long to measure the workload alone. In real time, the user has to wait for it.
func costPeriod(f *results.Facts) time.Duration {
	const requests = 5000 // their random mix of reads and writes is then within a few percent of its mean
	longest := 2 * time.Second
	if f.Virtual {
		longest = 30 * time.Second
	}
	enough := time.Duration(float64(f.Duration) * min(1, requests/float64(f.Offered)))
	return min(max(time.Second, enough), longest, f.Duration)
}

// workloadAlone configures the main load for the period of the counter, and for a warm-up before it.
func (t *trial) workloadAlone(c *successCounter, warmup time.Duration) (bench.Config, error) {
	f := &t.result.Facts
	load := t.emptyLoad()
	load.Recorder = c
	load.Txns = c
	if err := t.mainLoad(&load); err != nil {
		return load, err
	}
	for i := range load.Open {
		stride := int((f.Duration + c.until - c.from - 1) / (c.until - c.from))
		load.Open[i].Arrivals = condensed(func() bench.Arrivals { return t.Load.Arrivals(0, f.Duration) }, stride, c.from-warmup, c.until)
	}
	for i := range load.Closed {
		load.Closed[i].Until = c.until
	}
	if t.steering != nil {
		t.steering.apply(&load, 0)
	}
	return load, nil
}

// condensed fills a period with one in stride of the gaps between a schedule's arrivals, and starts over when the
// schedule ends. That keeps the rates and the bursts of a longer schedule, on which batching depends.
func condensed(schedule func() bench.Arrivals, stride int, from, until time.Duration) bench.Arrivals {
	next := schedule()
	previous, _ := next()
	at := from
	return func() (time.Duration, bool) {
		var gap time.Duration
		for range stride {
			due, ok := next()
			if !ok {
				next = schedule()
				previous, _ = next()
				due, ok = next()
			}
			if !ok {
				return 0, false
			}
			gap = due - previous
			previous = due
		}
		at += max(gap, 1)
		return at, at < until
	}
}

// A successCounter counts the requests that succeed in a period, and records nothing else.
type successCounter struct {
	from, until time.Duration
	alive       func()
	successes   int
}

// Record implements [bench.Recorder].
func (c *successCounter) Record(batch []bench.Sample) error {
	c.alive()
	for i := range batch {
		if s := &batch[i]; s.Outcome == bench.OK && s.Done >= c.from && s.Done < c.until {
			c.successes++
		}
	}
	return nil
}

// RecordTxn implements [bench.TxnRecorder].
func (*successCounter) RecordTxn(bench.TxnRecord) error { return nil }
