package report

import (
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/internal/loss"
	"nines/analysis/threshold"
	"nines/bench"
	"nines/results"
	"nines/testbed/support/golden"
)

// An unproven loss is a bound even where durability is not guaranteed, so that the verdict does not show it.
func TestUnprovenLossIsABound(t *testing.T) {
	wording := golden.Open(t)
	down := []results.Final{{Node: "n1"}}
	for name, change := range map[string]func(f *results.Facts){
		"failed reads":  func(*results.Facts) {},
		"no leader":     func(f *results.Facts) { f.MayLag, f.Guarantees.Leaderless = true, false },
		"not converged": func(f *results.Facts) { f.MayLag, f.Guarantees.Leaderless = true, true },
		"replica down":  func(f *results.Facts) { f.MayLag, f.Guarantees.Leaderless, f.Statuses = true, true, down },
		"held messages": func(f *results.Facts) {
			f.Object, f.Messages = bench.Messages, &results.Messages{DrainError: "after 80 s, the broker still had 199 messages to deliver"}
		},
		"broker down": func(f *results.Facts) {
			f.Object, f.Messages, f.Statuses = bench.Messages, &results.Messages{Drained: true}, down
		},
	} {
		all := analyzed(watched(10*time.Second, func(*bench.Sample) {}))
		s := &all[0]
		s.Facts.Once = true
		s.Writes = &analysis.Writes{Acknowledged: 2136, Unread: 199, LostUpper: 199}
		change(&s.Facts)
		metrics := []string{"lost_writes"}
		if s.Facts.Object == bench.Messages {
			s.Messages = new(loss.Messages)
			metrics = append(metrics, "lost_messages")
		}
		for _, id := range metrics {
			wantStatus(t, all, id+" == 0", threshold.Inconclusive)
			wantStatus(t, all, id+" < 200", threshold.Pass)
		}
		got := flat(summaryOf(t, all, View{}))
		mustSay(t, got, "199", "2136")
		mustNotSay(t, got, "Data loss")
		wording.Check(t, name, between(t, got, "Unproven loss", "System:"))
	}
}
