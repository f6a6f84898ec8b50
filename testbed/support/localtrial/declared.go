package localtrial

import (
	"slices"
	"testing"

	"nines/adapters/system"
	"nines/bench"
	"nines/bench/run/declared"
	"nines/bench/run/setup"
	"nines/bench/run/virtualtime"
	"nines/bench/scenario"
)

type discard struct{}

func (discard) RecordTxn(bench.TxnRecord) error { return nil }

// Requests runs the first trial of a scenario in virtual time, and returns the requests of its load.
func Requests(t *testing.T, text string, systems ...system.System) []bench.Sample {
	t.Helper()
	var all setup.Systems
	for _, s := range systems {
		all = append(all, declared.System(s))
	}
	s, err := scenario.Parse("test", []byte(text), all.Catalog())
	if err != nil {
		t.Fatal(err)
	}
	spec, err := all.Specify(setup.List(s)[0])
	if err != nil {
		t.Fatal(err)
	}
	cfg, _, err := spec.Config("")
	if err != nil {
		t.Fatal(err)
	}
	var h bench.History
	cfg.Recorder = &h
	cfg.Txns = discard{}
	bubble := virtualtime.Bubble{Timeout: virtualtime.DefaultTimeout, FullTimeout: true}
	if r, err := bubble.Run(cfg); err != nil || r.Facts.Failure != "" {
		t.Fatal(err, r.Facts.Failure)
	}
	return slices.DeleteFunc(h, func(s bench.Sample) bool { return s.Class != bench.Main })
}
