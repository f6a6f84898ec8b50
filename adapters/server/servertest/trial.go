//go:build unix

package servertest

import (
	"context"
	"sync"
	"testing"
	"time"

	"nines/adapters/host"
	"nines/analysis"
	"nines/bench"
	"nines/bench/scenario"
	"nines/bench/trial"
	"nines/internal/run/assembly"
)

// Trial runs the first trial of a scenario on a new [Local] site and returns its summary. start starts
// the cluster.
func Trial(t testing.TB, text string, start func(host.World) (bench.Cluster, error)) analysis.Summary {
	t.Helper()
	s, err := scenario.Parse("of the test", []byte(text), assembly.Catalog())
	if err != nil {
		t.Fatal(err)
	}
	x, err := assembly.Specify(assembly.List(s)[0])
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	world, err := x.World(dir)
	if err != nil {
		t.Fatal(err)
	}
	cfg, logs, err := x.Config(dir)
	if err != nil {
		t.Fatal(err)
	}
	rec := new(recorder)
	cfg.Recorder = rec
	cfg.Txns = rec
	cfg.Start = func(_ context.Context, report func(time.Time, bench.Event)) (bench.Cluster, error) {
		world.Events, world.Site, world.Keys = report, New(t, x.Nodes...), "test/"
		return start(world)
	}
	result, err := trial.Run(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	if err := logs.Close(); err != nil {
		t.Error(err)
	}
	in := analysis.Input{Facts: result.Facts, Samples: rec.samples, Txns: rec.txns, Faults: result.Faults, Events: result.Events}
	return analysis.Analyze(in, analysis.Options{})
}

// recorder keeps the samples and transactions of a trial.
type recorder struct {
	mu      sync.Mutex
	samples []bench.Sample
	txns    []bench.TxnRecord
}

// Record implements [bench.Recorder].
func (r *recorder) Record(batch []bench.Sample) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.samples = append(r.samples, batch...)
	return nil
}

// RecordTxn implements [bench.TxnRecorder].
func (r *recorder) RecordTxn(txn bench.TxnRecord) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.txns = append(r.txns, txn)
	return nil
}
