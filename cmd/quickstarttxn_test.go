package cmd

import (
	"strconv"
	"strings"
	"testing"

	"nines/analysis"
	"nines/bench/run/assembly"
	"nines/cmd/internal/exit"
	"nines/internal/testenv"
	"nines/testbed/support/clitest"
)

// With every seed, 2PC is in doubt until its coordinator returns after 4 s. Paxos Commit decides after one election
// timeout and 3PC after one and a half, and they pay with one and two more message delays of 5 ms. Only replicated shards
// are down for less than the fault: for an election of 1 to 2 s.
func TestQuickstartTxnShowsTheDifference(t *testing.T) {
	clitest.Slow(t)
	want := map[string]struct{ doubt, down, spread, p50 analysis.MS }{
		"2pc":          {4000, 3950, 300, 10},
		"3pc":          {1500, 3950, 300, 20},
		"paxoscommit":  {1000, 3950, 300, 15},
		"2pc-raft":     {950, 950, 1300, 30},
		"2pc-raft-par": {950, 950, 1300, 20},
	}
	for seed := range testenv.Seeds(1, 4) {
		var all []analysis.Summary
		for _, p := range assembly.List(effective(t, flags(t, "quickstart-txn", "--time", "virtual", "--seed", strconv.Itoa(seed+1)))) {
			s, _ := simulateTrial(t, p)
			all = append(all, s)
			w := want[s.Facts.System]
			if got := s.InDoubt.Max; got < w.doubt || got > w.doubt+w.spread {
				t.Errorf("seed %d: %s was in doubt for %v ms, want about %v", seed+1, s.Facts.System, got, w.doubt)
			}
			if got := s.Episodes[0].AtWorst(); got < w.down || got > w.down+w.spread {
				t.Errorf("seed %d: %s was down for %v ms, want about %v", seed+1, s.Facts.System, got, w.down)
			}
			if got := s.Steady.Response.P50; got < w.p50 || got > w.p50+2 {
				t.Errorf("seed %d: %s has a p50 of %v ms, want about %v", seed+1, s.Facts.System, got, w.p50)
			}
			if !s.Valid {
				t.Errorf("seed %d: %s: %s", seed+1, s.Facts.System, s.NoEvidence())
			}
			// Clients of the dead node are refused. The other nodes abort, because its vote is missing.
			if c := s.Counts; s.Facts.Shards == nil && (c.Refused == 0 || c.Aborted < c.Refused) || c.Aborted+c.Refused != c.Rejected {
				t.Errorf("seed %d: %s: %+v", seed+1, s.Facts.System, c)
			}
		}
		if err := exit.OfTrials(all); err != nil {
			t.Error(err)
		}
		if text := summaryText(t, all...); strings.Count(text, "\n") > 47 {
			t.Errorf("the summary has over 47 lines:\n%s", text)
		}
	}
}
