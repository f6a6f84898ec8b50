package project

import (
	"testing"
	"time"

	"nines/analysis"
	"nines/testbed/support/golden"
)

func TestMergeable(t *testing.T) {
	messages := golden.Open(t)
	started := time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)
	run := func(dir string, seed uint64, after time.Duration, change func(*analysis.Summary)) Run {
		s := trial("raft-1", func(s *analysis.Summary) {
			s.Facts.Seed, s.Facts.Started, s.Facts.Deadline = seed, started.Add(after), 100*time.Millisecond
			if change != nil {
				change(s)
			}
		})
		return Run{Dir: dir, Summaries: []analysis.Summary{s}, Settings: map[string]map[string]string{"raft": {"timing.election": "1s"}}}
	}
	a := run("a", 1, 0, nil)
	slower := run("b", 2, time.Hour, nil)
	slower.Settings = map[string]map[string]string{"raft": {"timing.election": "2s"}}
	for name, c := range map[string]struct {
		b       Run
		refused bool
	}{
		"another seed":      {run("b", 2, time.Hour, nil), false},
		"another fault":     {run("b", 1, time.Hour, func(s *analysis.Summary) { s.Episodes[0].Fault = "isolate(leader)" }), false},
		"another system":    {run("b", 1, time.Hour, func(s *analysis.Summary) { s.Facts.System = "paxos" }), false},
		"the same run":      {run("b", 1, 0, nil), true},
		"the same seed":     {run("b", 1, time.Hour, nil), true},
		"another deadline":  {run("b", 2, time.Hour, func(s *analysis.Summary) { s.Facts.Deadline = time.Second }), true},
		"another prevote":   {run("b", 2, time.Hour, func(s *analysis.Summary) { s.Facts.Settings = map[string]string{"prevote": "false"} }), false},
		"another time-out":  {slower, true},
		"settings not told": {Run{Dir: "b", Summaries: run("b", 2, time.Hour, nil).Summaries}, false},
	} {
		golden.ErrorIf(t, messages, name, Mergeable([]Run{a, c.b}), c.refused)
	}
}
