package watch

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/threshold"
	"nines/bench/watch"
	"nines/cmd/internal/prober"
	"nines/results"
)

func shardDown(shard string, from, to float64) prober.Outage {
	o := down(from, to, prober.ReadsAndWrites)
	o.Shard = shard
	return o
}

// A row has the downtime of the worst shard, and not the time in which any shard was down.
func TestRowsOfShards(t *testing.T) {
	v := &session{base: time.Now()}
	v.journal.markTexts = []string{"rolling restart"}
	v.journal.markTimes = []time.Time{v.base.Add(30 * time.Second)}
	var got strings.Builder
	for _, row := range v.outageRows([]prober.Outage{
		shardDown("s1", 20, 21), shardDown("s3", 20, 21), shardDown("s2", 1, 21), // one incident
		shardDown("s3", 25, 26),
		shardDown("s1", 31, 34), shardDown("s2", 40, 42), shardDown("s2", 45, 47), shardDown("s3", 50, 51),
	})[1:] {
		fmt.Fprintln(&got, row[0], row[1], row[len(row)-1])
	}
	if want := "outage 20.000 s2\noutage 1.000 s3\nrolling restart 4.000 s2\n"; got.String() != want {
		t.Errorf("got\n%s\nwant\n%s", got.String(), want)
	}
}

// The live metrics and those of thresholds have the highest value of any shard.
func TestWorstShardCounts(t *testing.T) {
	outages := []prober.Outage{shardDown("s1", 1, 4), shardDown("s2", 3, 5), shardDown("s2", 7, 9)}
	s := analysis.Summary{Valid: true, Facts: results.Facts{Shards: []results.Shard{{Name: "s1"}, {Name: "s2"}}}}
	m := new(publisher)
	for _, ofShard := range prober.ByShard(outages) {
		gaps := analysis.Outages{Measured: true}
		for _, o := range ofShard {
			gaps.List = append(gaps.List, analysis.Outage{Start: analysis.MS(o.From.Milliseconds()), Length: analysis.MS(o.Length().Milliseconds())})
			m.count(o)
		}
		s.ByShard = append(s.ByShard, analysis.ShardOut{Gaps: gaps})
	}
	for name, want := range map[string]float64{"any_outages": 2, "any_outage_max": 3000, "any_outage_total": 4000} {
		if got, _ := threshold.Measure(name, []analysis.Summary{s}); got != want {
			t.Errorf("%s is %v, want %v", name, got, want)
		}
	}
	got := m.worstOutages([]prober.Outage{shardDown("s1", 10, 16), shardDown("s2", 15, 16)})
	want := watch.Outage{What: prober.ReadsAndWrites, Count: 2, Longest: 3 * time.Second, Total: 4 * time.Second, Now: 6 * time.Second}
	if !slices.Equal(got, []watch.Outage{want}) {
		t.Errorf("the metrics are %+v, want %+v", got, want)
	}
}
