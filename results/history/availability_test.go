package history

import (
	"bytes"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"nines/analysis"
	"nines/bench"
)

// rounds returns a history of 600 rounds of 4 ms, in each of which one operation writes and one changes
// nothing. The writes of the middle 200 rounds fail. In write, # stands for a new value.
func rounds(write, other string) string {
	var ops []string
	for i := range 600 {
		w := strings.ReplaceAll(write, "#", fmt.Sprint(i+1))
		if _, value, _ := strings.Cut(w, " "); i >= 200 && i < 400 {
			w += " -> fail " + value + ", :error :no-quorum"
		}
		ops = append(ops, w, other)
	}
	return sequential(ops...)
}

func ofKind(s *analysis.Summary, kind string) analysis.KindOut {
	if at := slices.IndexFunc(s.ByKind, func(k analysis.KindOut) bool { return k.Kind == kind }); at >= 0 {
		return s.ByKind[at]
	}
	return analysis.KindOut{}
}

// exports returns a history by itself, and as it is read from each of its exports.
func exports(t *testing.T, h *History, opts Options) map[string]*History {
	t.Helper()
	if o := h.Facts.Object; o == bench.Counters || o == bench.Accounts { // their adds have no results, which an export needs
		return map[string]*History{"": h}
	}
	var asCSV, asEDN bytes.Buffer
	if err := WriteCSV(&asCSV, h); err != nil {
		t.Fatal(err)
	}
	if _, err := WriteEDN(&asEDN, h); err != nil {
		t.Fatal(err)
	}
	return map[string]*History{"": h, " as CSV": mustParse(t, asCSV.String(), opts), " as EDN": mustParse(t, asEDN.String(), opts)}
}

func TestReadsDoNotHideAWriteOutage(t *testing.T) {
	for name, c := range map[string]struct{ write, other string }{
		"register":       {"write #", "read nil -> ok 1"},
		"failed swap":    {"write #", "cas [-1 -2] -> fail nil, :error :precondition-failed"},
		"counter":        {"add 1", "read nil -> ok 1"},
		"set":            {"add #", "read nil -> ok #{1}"},
		"bank":           {"transfer {:from 0, :to 1, :amount 1}", "read nil -> ok {0 5, 1 5}"},
		"list-append":    {"txn [[:r 2 nil] [:append 1 #]]", "txn [[:r 1 nil]] -> ok [[:r 1 [1]]]"},
		"rw-register":    {"txn [[:w 1 #]]", "txn [[:r 1 nil] [:r 2 nil]]"},
		"scan":           {"write [# #]", "txn [[:scan 1 1]] -> ok [[:scan 1 1 [1]]]"},
		"an empty queue": {"enqueue #", "dequeue nil -> fail nil, :found nil"},
		"an empty poll":  {"enqueue #", "dequeue nil -> fail :exhausted"},
		"an overdraft":   {"transfer {:from 0, :to 1, :amount 1}", "transfer {:from 0, :to 1, :amount 9} -> fail [:negative 0 -4]"},
		"mutex":          {"acquire [# nil]", "acquire [1 nil] -> fail :already-held"},
	} {
		opts := Options{Check: Nothing}
		for form, h := range exports(t, mustParse(t, rounds(c.write, c.other), opts), opts) {
			before := slices.Clone(h.Samples)
			s := summaryOf(h)
			if got := float64(ofKind(&s, "write").Gaps.Total); math.Abs(got-800) > 10 || s.Gaps.Total != 0 {
				t.Errorf("%s%s: write downtime %v ms, full outage %v ms; want 800 and 0", name, form, got, s.Gaps.Total)
			}
			if txns := ofKind(&s, "txn"); txns.Due > 0 && (txns.Due != 600 || txns.Good != 400) {
				t.Errorf("%s%s: %d of %d transactions that write were good, want 400 of 600", name, form, txns.Good, txns.Due)
			}
			if !slices.Equal(before, h.Samples) {
				t.Errorf("%s%s: the analysis changed its input", name, form)
			}
		}
	}
}
