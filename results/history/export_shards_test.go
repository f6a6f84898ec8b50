package history

import (
	"slices"
	"strings"
	"testing"

	"nines/bench"
	"nines/results"
	"nines/results/measure/shard"
)

func TestExportNamesTheShardOfEachProbe(t *testing.T) {
	h := new(History)
	h.Facts.Nodes = []string{"n1"}
	h.Samples = []bench.Sample{
		{Due: 1, Sent: 1, Done: 2, Kind: bench.Read, Outcome: bench.OK, Class: bench.Probe, Key: shard.ProbeKey(0) | 1<<16},
		{Due: 3, Sent: 3, Done: 4, Kind: bench.Read, Outcome: bench.OK, Class: bench.Main, Key: 7},
	}
	export := func() (text string, lastColumn []string) {
		var b strings.Builder
		if err := WriteCSV(&b, h); err != nil {
			t.Fatal(err)
		}
		for line := range strings.Lines(b.String()) {
			cells := strings.Split(line, ",")
			lastColumn = append(lastColumn, cells[len(cells)-2]) // only the reason follows
		}
		return b.String(), lastColumn
	}
	if _, last := export(); last[0] != "phase" {
		t.Errorf("without shards, the last column is %q", last)
	}
	shard.Record(&h.Facts, &shard.Map{Shards: []results.Shard{{Name: "eu"}, {Name: "us"}}})
	text, last := export()
	if !slices.Equal(last, []string{"shard", "us", ""}) {
		t.Errorf("the last column is %q", last)
	}
	if why := mustParse(t, text, Options{}).Facts.PartialView; why != "" {
		t.Errorf("the probes of one shard are a partial view: %s", why)
	}
	h.Samples = append(h.Samples, bench.Sample{Due: 5, Sent: 5, Done: 6, Kind: bench.Read, Outcome: bench.OK, Class: bench.Probe, Key: shard.ProbeKey(0)})
	text, _ = export()
	if back := mustParse(t, text, Options{}); len(back.Samples) != 3 || back.Facts.PartialView == "" {
		t.Errorf("%d operations were read back, with the partial view %q; want 3, and a reason", len(back.Samples), back.Facts.PartialView)
	}
}
