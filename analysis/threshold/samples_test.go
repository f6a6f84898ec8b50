package threshold

import (
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/recordtest"
	"nines/bench"
)

func TestOutageThatSpansTwoFaults(t *testing.T) {
	s := service{latency: ms, down: recordtest.Sec(4, 7), refuses: true}.measure(false, nil, func(in *analysis.Input) {
		const at = 5500 * ms
		in.Facts.Route = "proxy"
		in.Faults = append(in.Faults, bench.Interval{Fault: "delay(n1, 1ms)", Evidence: "delayed", Start: at, Injected: at, HealFrom: 6 * time.Second, End: 6 * time.Second})
		for i := 0; i < len(in.Samples); i += 2 {
			in.Samples[i].Kind = bench.Read
		}
	})
	want := map[string]Status{}
	for _, m := range metric.All() {
		if m.Statistic == metric.TotalLength && !m.Needs(metric.Broker|metric.Watchers) {
			want[m.ID.Short()+" < 2500ms"] = Fail
			want[m.ID.Short()+" < 3500ms"] = Pass
		}
	}
	if want["write_slo_outage < 2500ms"] != Fail || want["full_downtime < 2500ms"] != Fail {
		t.Errorf("the totals are only %v", want)
	}
	wantStatuses(t, of(s), want)
}
