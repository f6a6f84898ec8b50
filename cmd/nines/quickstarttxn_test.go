package main

import (
	"strconv"
	"strings"
	"testing"

	"nines/analysis"
	"nines/cmd/nines/internal/clitest"
	"nines/cmd/nines/internal/exit"
	"nines/internal/run/assembly"
	"nines/internal/test/testenv"
)

// With every seed, 2PC is in doubt until its coordinator returns after 5 s. Paxos Commit decides after one election
// timeout and 3PC after one and a half, and they pay with one and two more message delays of 5 ms.
func TestQuickstartTxnShowsTheDifference(t *testing.T) {
	clitest.Slow(t)
	want := map[string]struct{ doubt, p50 analysis.MS }{"2pc": {5000, 10}, "3pc": {1500, 20}, "paxoscommit": {1000, 15}}
	for seed := range testenv.Seeds(1, 4) {
		var all []analysis.Summary
		for _, p := range assembly.List(effective(t, flags(t, "quickstart-txn", "--time", "virtual", "--seed", strconv.Itoa(seed+1)))) {
			s, _ := simulateTrial(t, p)
			all = append(all, s)
			w := want[s.Facts.System]
			if got := s.InDoubt.Max; got < w.doubt || got > w.doubt+300 {
				t.Errorf("seed %d: %s was in doubt for %v ms, want about %v", seed+1, s.Facts.System, got, w.doubt)
			}
			if got := s.Steady.Response.P50; got < w.p50 || got > w.p50+2 {
				t.Errorf("seed %d: %s has a p50 of %v ms, want about %v", seed+1, s.Facts.System, got, w.p50)
			}
			// Clients of the dead node are refused. The other nodes abort, because its vote is missing.
			if c := s.Counts; c.Refused == 0 || c.Aborted < c.Refused || c.Aborted+c.Refused != c.Rejected {
				t.Errorf("seed %d: %s: %+v", seed+1, s.Facts.System, c)
			}
		}
		if err := exit.OfTrials(all); err != nil {
			t.Error(err)
		}
		if text := summaryText(t, all...); strings.Count(text, "\n") > 35 {
			t.Errorf("the summary has over 35 lines:\n%s", text)
		}
	}
}
