package bench_test

import (
	"testing"

	"nines/bench"
)

// The columns are those of stored results, so this test names them.
func TestRevisionsAndTokensKeepTheirColumns(t *testing.T) {
	const revision, token = 70, 9
	for _, want := range []bench.Sample{
		{Kind: bench.Write, Outcome: bench.OK, Result: revision, Expect: token},
		{Kind: bench.Write, Outcome: bench.Rejected, Expect: token}, // its Result is left for the reason
		{Kind: bench.Receive, Outcome: bench.OK, Arg: revision},
		{Kind: bench.Watch, Outcome: bench.Rejected, Arg: revision},
		{Kind: bench.Campaign, Outcome: bench.OK, Arg: token},
		{Kind: bench.Resign, Outcome: bench.OK, Arg: token},
		{Kind: bench.CAS, Outcome: bench.OK},
	} {
		got := bench.Sample{Kind: want.Kind, Outcome: want.Outcome}
		got.SetRevision(revision)
		got.SetToken(token)
		if got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
		if (got.Revision() == revision) != (want.Arg == revision || want.Result == revision) {
			t.Errorf("%+v has the revision %d", got, got.Revision())
		}
		if (got.Token() == token) != (want.Arg == token || want.Expect == token) {
			t.Errorf("%+v has the token %d", got, got.Token())
		}
	}
}
