package watches_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"nines/analysis"
	"nines/analysis/internal/recordtest"
	"nines/results/history"
)

// outcome is what must not depend on how a history is stored.
func outcome(in analysis.Input) string {
	s := analysis.Analyze(in, analysis.Options{})
	m := s.Messages
	return fmt.Sprint(s.Verdict, m.Missed, m.Duplicated, m.Reordered, m.Unexpected, m.EndToEnd.N, m.EndToEnd.P50, m.EndToEnd.Max, s.Watchers.Behind.Total)
}

func readCSV(t *testing.T, text []byte, opts history.Options) (*history.History, error) {
	file := filepath.Join(t.TempDir(), "history.csv")
	if err := os.WriteFile(file, text, 0o600); err != nil {
		t.Fatal(err)
	}
	return history.Read(file, opts)
}

func TestLongAndExportedTrialsKeepTheirEvents(t *testing.T) {
	for _, level := range levels {
		r := rand.New(rand.NewPCG(1, 5))
		s := generate(r, level, 500)
		plantOnce(r, s, 0, drop)
		plantOnce(r, s, 1, goBack)
		plantOnce(r, s, 2, forge(ofRejectedWrite))
		in := s.input()
		want := outcome(in)
		if !strings.HasPrefix(want, string(analysis.VerdictIllegal)) {
			t.Fatalf("%s: the whole trial has %s", level, want)
		}

		long, err := analysis.LoadThinned(recordtest.Store(t, in), analysis.Thinning{Whole: 100, Load: 100, Checks: 200}, nil)
		if err != nil {
			t.Fatal(err)
		}
		if got := outcome(long); got != want {
			t.Errorf("%s: as a long trial it has %s, want %s", level, got, want)
		}

		var csv bytes.Buffer
		if err := history.WriteCSV(&csv, &history.History{Facts: in.Facts, Samples: in.Samples}); err != nil {
			t.Fatal(err)
		}
		h, err := readCSV(t, csv.Bytes(), history.Options{Watches: string(level), Period: in.Facts.Duration})
		if err != nil {
			t.Fatal(err)
		}
		if got := outcome(analysis.Input{Facts: h.Facts, Samples: h.Samples}); got != want {
			t.Errorf("%s: its export has %s, want %s", level, got, want)
		}
	}
}

func TestBadHistoriesOfWatches(t *testing.T) {
	const head = "session,node,kind,key,arg,result,outcome,sent_ms,done_ms,revision,through\n1,n1,write,0,7,,ok,0,1,5,\n"
	for _, c := range []struct{ row, level, want string }{
		{"2,n1,watch,1,,,ok,0,0,,", "", "pass --watches"},
		{"2,n1,read,0,,7,ok,2,3,,", "every-change", "applies only to a history of watches"},
		{"2,n1,watch,all,,,ok,0,0,,", "every-change", "is not a number of keys"},
		{"2,n1,receive,0,,7,ok,2,2,x,", "every-change", "is not a revision"},
		{"2,n1,receive,0,,7,ok,2,2,,\n3,n1,watch,1,,,ok,0,0,,", "every-change", "want the revision of the event"},
		{"2,n1,receive,0,,7,ok,2,2,5,", "every-change", "no row of the kind watch"},
	} {
		if _, err := readCSV(t, []byte(head+c.row+"\n"), history.Options{Watches: c.level}); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %q", c.row, err, c.want)
		}
	}
}
