package cmd

import (
	"math"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"nines/analysis/scorecard"
	"nines/cmd/internal/exit"
	"nines/internal/testenv"
	"nines/results"
)

// The expected values follow from the protocols, and from the round trips of 32, 76 and 108 ms between the regions.
func TestScorecardShowsContentionAndCost(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "out")
	summary, _ := exitsWith(t, exit.OK, "scorecard", "--quick", "--systems", "paxos,epaxos,2pc-raft,calvin,percolator,paxoscommit", "--out", dir)
	if !strings.HasPrefix(summary, "What to choose") || !strings.Contains(summary, "percolator (no leases)") {
		t.Errorf("the summary is:\n%s", summary)
	}
	var card scorecard.Card
	if err := results.ReadJSON(filepath.Join(dir, scorecard.File), "nines scorecard", &card); err != nil {
		t.Fatal(err)
	}
	paxos, epaxos, twoPC, calvin := card.Rows[0], card.Rows[1], card.Rows[2], card.Rows[3]
	for _, c := range []struct {
		what       string
		got        scorecard.Value
		want, give float64
	}{
		{"paxos: p50 on a hot key", paxos.HotKeyP50, 65, 1},
		{"epaxos: p50 without conflicts", epaxos.RegionP50, 34, 1},
		{"epaxos: p50 on a hot key", epaxos.HotKeyP50, 170, 10},
		{"paxos: p99 at 10% conflicts, which is its longest round trip", paxos.ConflictP99, 108, 1},
		{"epaxos: p50 at 10% conflicts", epaxos.ConflictP50, 34, 1},
		{"epaxos: p99 at 10% conflicts, which takes a second round trip", epaxos.ConflictP99, 153, 5},
		{"paxos: a follower crashes", paxos.HotKeyFollowerCrash, 0, 0},
		{"epaxos: a node crashes", epaxos.HotKeyFollowerCrash, 1150, 200},
		{"2pc-raft: commits on one key", twoPC.HotKeyCommits, 30, 2},
		{"calvin: commits on one key", calvin.HotKeyCommits, 300, 2},
		{"calvin: commits on few accounts", calvin.FewAccountsCommits, 300, 2},
		{"paxos: heartbeats and their responses", paxos.IdleMessages, 40, 0},
		{"paxoscommit: it has no heartbeats", card.Rows[5].IdleMessages, 0, 0},
		{"paxos: messages per write", paxos.WriteMessages, 4, 0},
		{"paxos: fsyncs per read", paxos.ReadSyncs, 0, 0},
		{"2pc-raft: six log entries and four messages", twoPC.WriteMessages, 28, 0},
		{"calvin: an fsync per node and epoch", calvin.IdleSyncs, 900, 1},
		{"calvin: fsyncs per transaction", calvin.WriteSyncs, 0, 0},
		{"calvin: p50, which has half an epoch of waiting", calvin.LowRateP50, 7, 0.2},
	} {
		if c.got.Value == nil || math.Abs(*c.got.Value-c.want) > c.give {
			t.Errorf("%s: got %s, want %v ± %v", c.what, describeValue(c.got), c.want, c.give)
		}
	}
}

func describeValue(v scorecard.Value) string {
	if v.Value == nil {
		return v.Missing
	}
	return strconv.FormatFloat(*v.Value, 'g', 4, 64)
}
