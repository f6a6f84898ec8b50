package history

import (
	"slices"
	"strings"
	"testing"
	"time"

	"nines/analysis"
	"nines/bench"
	"nines/results/measure/unfinished"
)

const endings = `session,node,kind,key,arg,result,outcome,due_ms,sent_ms,done_ms,phase,reason,unfinished,doubtful
1,n1,txn,1,[[:w 1 4]],[[:w 1 4]],ok,0,0,1,before,,,
1,n1,read,1,,4,ok,100,100,101,before,canceled,excused,
1,n1,txn,1,[[:r 1 nil]],,rejected,200,200,201,before,aborted,,
1,n1,txn,1,[[:w 1 5]],,rejected,300,300,301,before,refused,,
2,n1,read,1,,,unknown,400,400,450,before,canceled,omitted,true
3,n1,read,1,,,unknown,500,500,550,before,canceled,inferred,true
3,n1,read,1,,,unknown,600,600,650,before,the disk is full,perhaps,
`

func reasonsOf(h *History) (all []bench.Reason) {
	for i := range h.Samples {
		all = append(all, h.Samples[i].Reason())
	}
	return all
}

func TestEndingsOfAnExport(t *testing.T) {
	h := mustParse(t, endings, Options{From: "100ms"})
	want := []bench.Reason{0, 0, bench.ReasonAborted, bench.ReasonRefused, bench.ReasonCanceled, bench.ReasonCanceled, 0}
	if got := reasonsOf(h); !slices.Equal(got, want) {
		t.Errorf("the reasons are %v, want %v", got, want)
	}
	classes := unfinished.Requests{
		{Due: 300 * time.Millisecond, Session: 2, Class: unfinished.Omitted, Doubtful: true},
		{Due: 400 * time.Millisecond, Session: 3, Class: unfinished.Inferred},
	}
	if !slices.Equal(h.Facts.Unfinished, classes) || !strings.Contains(strings.Join(h.Facts.Elsewhere.Notes, "\n"), "unfinished in 2 rows") {
		t.Errorf("the classes are %+v, with the notes %q", h.Facts.Unfinished, h.Facts.Elsewhere.Notes)
	}
	got := analysis.Analyze(analysis.Input{Facts: h.Facts, Samples: h.Samples, Txns: h.Txns}, analysis.Options{}).Counts
	if got.Due != 5 || got.OK != 1 || got.Aborted != 1 || got.Refused != 1 || got.Unfinished.Inferred != 1 || got.Unfinished.Doubtful != 1 {
		t.Errorf("the counts are %+v", got)
	}
}

func TestEndingsOfOtherFilesAreIgnored(t *testing.T) {
	h := mustParse(t, strings.Replace(endings, "phase", "stage", 1), Options{})
	notes := strings.Join(h.Facts.Elsewhere.Notes, "\n")
	if slices.Max(reasonsOf(h)) != bench.NoReason || h.Facts.Unfinished != nil || !strings.Contains(notes, "stage, reason, unfinished, doubtful") {
		t.Errorf("got %v and %v, with the notes %s", reasonsOf(h), h.Facts.Unfinished, notes)
	}
}
