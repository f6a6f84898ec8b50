package verdict

import (
	"testing"
	"time"

	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/bench"
)

// A history without responses, or without reads, does not count as correct.
func TestNothingToCheck(t *testing.T) {
	write := bench.Sample{Session: 1, Key: 1, Arg: 1, Kind: bench.Write, Class: bench.Main, Done: msec, Outcome: bench.OK}
	silent := write
	silent.Outcome, silent.Done = bench.Unknown, bench.Never
	read := bench.Sample{Session: 1, Key: 1, Result: 1, Kind: bench.Read, Class: bench.Final, Sent: 2 * msec, Done: 3 * msec, Outcome: bench.OK}
	for _, c := range []struct {
		name                  string
		ops                   []bench.Sample
		linearizable, durable Verdict
	}{
		{"nothing answered", []bench.Sample{silent}, VerdictNA, VerdictNA},
		{"nothing read", []bench.Sample{write}, VerdictNA, VerdictUnknown},
		{"read back", []bench.Sample{write, read}, VerdictOK, VerdictOK},
	} {
		in := record.Input{Facts: recordtest.Facts(time.Second), Samples: c.ops}
		got := analyze(in).Checks
		if got[0].Verdict != c.linearizable || got[1].Verdict != c.durable {
			t.Errorf("%s: %+v", c.name, got[:2])
		}
	}
}
