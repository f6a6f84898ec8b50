package scenario

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"nines/internal/testenv"
	"nines/results"
)

// Each field is left out, stated with its default, or changed. Only the last may be reported, also after a record.
func TestChangedFields(t *testing.T) {
	fields := []struct{ path, byDefault, other, written string }{
		{"nodes", "3", "5", "5"},
		{"timing.election", "1000ms", "1s..2s", "1s..2s"},
		{"links", "lan", "20ms", "20ms"},
		{"transport", "messages", "tcp", "tcp"},
		{"batch.max_bytes", "1024KiB", "2048", "2KiB"},
		{"load.abandon", "10T", "5T", "5s"},
		{"load.forward", "yes", "false", "off"},
		{"load.rate", "2k", "100/s", "100"},
		{"workload.keys", "1000", "7", "7"},
		{"workload.reads", "50%", "0", "0"},
		{"workload.conflicts", "0", "10%", "0.1"},
		{"regression.progress_timeout", "30s", "9s", "9s"},
	}
	for seed := range testenv.SeedRange(50, 500) {
		random := rand.New(rand.NewPCG(seed, 0))
		var sets []Set
		want := map[string]string{}
		for _, f := range fields {
			switch random.IntN(3) {
			case 0:
				sets = append(sets, Set{f.path, f.byDefault})
			case 1:
				sets, want[f.path] = append(sets, Set{f.path, f.other}), f.written
			}
		}
		s, err := Parse("case", []byte("systems: etcdraft"), fakeCatalog(), sets...)
		if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		changed, got := s.Changed(fakeCatalog()), map[string]string{}
		for _, f := range changed {
			got[f.Path] = f.Value
		}
		if !maps.Equal(got, want) {
			t.Errorf("seed %d: %v changes %v, want %v", seed, sets, got, want)
		}
		recorded, err := Recall("case", reparse(t, s), fakeCatalog())
		if err != nil || !slices.Equal(recorded.Changed(fakeCatalog()), changed) {
			t.Errorf("seed %d: the recorded scenario has other changes: %v", seed, err)
		}
	}
}

func TestChangedFromADerivedDefault(t *testing.T) {
	for text, want := range map[string][]results.ChangedField{
		"workload: {name: register}": {{Path: "workload.name", Value: "register", Default: "ycsb-a"}},
		"workload: {name: register, keys: 1000}": {
			{Path: "workload.name", Value: "register", Default: "ycsb-a"}, {Path: "workload.keys", Value: "1000", Default: "1"},
		},
		"load: {abandon: 1s, max_in_flight: 20000}": {
			{Path: "load.max_in_flight", Value: "20000", Default: "2000"}, {Path: "load.abandon", Value: "1s", Default: "10s", Condition: true},
		},
		"timing: {heartbeat: T/4}, matrix: {timing.election: [1s, 2s]}": {
			{Path: "timing.heartbeat", Value: "T/4", Default: "100ms", Condition: true},
		},
	} {
		s, err := Parse("case", []byte("{systems: etcdraft, "+text+"}"), fakeCatalog())
		if err != nil {
			t.Fatal(err)
		}
		if got := s.Cells()[0].Changed(fakeCatalog()); !slices.Equal(got, want) {
			t.Errorf("%s: got %+v, want %+v", text, got, want)
		}
	}
}
