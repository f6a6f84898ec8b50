//go:build unix

// Package localtrial runs a trial of a cluster that a test starts on this machine's loopback interface.
// Unlike package servertest, it does not import the registry of all systems.
package localtrial

import (
	"context"
	"sync"
	"testing"
	"time"

	"nines/adapters/host"
	"nines/analysis"
	"nines/bench"
	"nines/bench/run/setup"
	"nines/bench/trial"
	"nines/testbed/support/nodetest"
)

// A Spec is a planned trial: a [setup.Spec], or a type that adds real servers to one.
type Spec interface {
	setup.Configurer
	World(dir string) (host.World, error)
}

// Run runs a trial on a new [nodetest.Local] site with these nodes, and returns its summary. start starts
// the cluster.
func Run(t testing.TB, x Spec, nodes []string, start func(host.World) (bench.Cluster, error)) analysis.Summary {
	t.Helper()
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
		world.Events, world.Site, world.Keys = report, nodetest.New(t, nodes...), "test/"
		return start(world)
	}
	result, err := trial.Run(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	if err := logs.Close(); err != nil {
		t.Error(err)
	}
	in := analysis.Input{Facts: result.Facts, Samples: rec.samples, Txns: rec.txns, Faults: result.Faults, Events: result.Events, Positions: result.Positions}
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
