package server

import (
	"slices"
	"testing"

	"nines/bench"
)

func TestInstallationsAreReadFromTheLog(t *testing.T) {
	var got []bench.EventKind
	read := installReporter(func(e bench.Event) { got = append(got, e.Kind) })
	for i, c := range []struct {
		line string
		want bench.EventKind
	}{
		{"raft INFO: log [committed=2] starts to restore snapshot [index: 40, term: 2]", ""},
		{`{"level":"info","msg":"starting etcd server"}`, ""},
		{`{"level":"info","msg":"saved snapshot","snapshot-index":11}`, ""},
		{`{"level":"info","msg":"log [committed=11] starts to restore snapshot [index: 6011, term: 2]"}`, bench.EventInstalling},
		{`{"level":"info","msg":"applied snapshot","current-snapshot-index":6011}`, bench.EventInstalled},

		{"Learner - Getting a diff from the leader 0x100000007", ""},
		{"Learner - Learner received UPTODATE message", ""},
		{"Learner - Getting a snapshot from leader 0x100000400", bench.EventInstalling},
		{"Learner - Exception when following the leader", bench.EventInstallAborted},
		{"Learner - Getting a snapshot from leader 0x200000000", bench.EventInstalling},
		{"Learner - Learner received UPTODATE message", bench.EventInstalled},

		{"* MASTER <-> REPLICA sync started", ""},
		{"* MASTER <-> REPLICA sync: Loading DB in memory", bench.EventInstalling},
		{"* MASTER <-> REPLICA sync started", bench.EventInstallAborted},
		{"* PRIMARY <-> REPLICA sync: Loading DB in memory", bench.EventInstalling},
		{"* PRIMARY <-> REPLICA sync: Finished with success", bench.EventInstalled},
	} {
		got = nil
		read(c.line)
		if (got != nil || c.want != "") && !slices.Equal(got, []bench.EventKind{c.want}) {
			t.Errorf("line %d, %s: got %v, want %q", i+1, c.line, got, c.want)
		}
	}
}
