package sim_test

import (
	"reflect"
	"testing"
	"time"

	"nines/adapters/replica"
	"nines/adapters/replica/sim"
	"nines/adapters/replica/step"
	"nines/analysis/linear"
	"nines/bench"
)

func stormy(seed uint64, machine step.New) sim.Config {
	cfg := sim.Config{
		Nodes: 3, New: machine, Seed: seed, Batch: replica.Batch{SnapshotEvery: seed % 3 * 5},
		Network:  sim.Network{Jitter: time.Millisecond, Drop: 0.02, Duplicate: 0.02, Late: 0.05, Ghosts: 0.5},
		Clients:  4,
		Duration: 2 * time.Second,
		Storm:    sim.Storm{Kill: 200 * time.Millisecond, Isolate: 500 * time.Millisecond, Split: time.Second, OneWay: time.Second, For: 50 * time.Millisecond},
	}
	cfg.Registers(3)
	return cfg
}

// The same seed gives the same history, and a different seed a different one.
func TestRepeats(t *testing.T) {
	run := func(seed uint64) sim.History {
		h, err := sim.Run(stormy(seed, newToy))
		if err != nil {
			t.Fatal(err)
		}
		return h
	}
	for seed := range uint64(5) {
		a, b, other := run(seed), run(seed), run(seed+100)
		if !reflect.DeepEqual(a, b) {
			t.Errorf("seed %d gave two histories", seed)
		}
		if reflect.DeepEqual(a.Samples, other.Samples) {
			t.Errorf("seeds %d and %d gave the same samples", seed, seed+100)
		}
	}
}

// A correct system passes every storm, quiesces and converges. A system that does not wait for its
// fsyncs is detected.
func TestStorms(t *testing.T) {
	const seeds = 50
	var caught, ok, unknown, faults int
	for seed := range uint64(seeds) {
		cfg := stormy(seed, newToy)
		var agreement sim.Agreement
		cfg.Watch = agreement.Watch
		h, err := sim.Run(cfg)
		if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		if r := linear.Check(t.Context(), h.Samples, linear.Options{}); r.Verdict != linear.OK {
			t.Errorf("seed %d: %s: %s", seed, r.Verdict, r.Why)
		}
		if h.Rest == bench.Never || agreement.Violation() != "" {
			t.Errorf("seed %d: at rest at %v; %s", seed, h.Rest, agreement.Violation())
		}
		for _, s := range h.Statuses {
			if s.Digest != h.Statuses[0].Digest {
				t.Errorf("seed %d: %+v", seed, h.Statuses)
			}
		}
		faults += len(h.Faults)
		for _, s := range h.Samples {
			switch {
			case s.Outcome == bench.Unknown:
				unknown++
			case s.Outcome == bench.OK && s.Kind == bench.Write:
				ok++
			}
		}
		h, err = sim.Run(stormy(seed, newHasty))
		if err == nil && linear.Check(t.Context(), h.Samples, linear.Options{}).Verdict == linear.Illegal {
			caught++
		}
	}
	t.Logf("%d faults, %d writes, %d unknown operations; the hasty toy was detected by %d of %d seeds", faults, ok, unknown, caught, seeds)
	if caught < seeds/10 || faults < 5*seeds || unknown < seeds/2 {
		t.Error("the storms had too little effect for a meaningful test")
	}
}
