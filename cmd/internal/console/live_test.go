package console

import (
	"strings"
	"testing"
	"time"

	"nines/analysis"
	"nines/bench"
	"nines/bench/watch"
	"nines/chaos"
	"nines/cmd/internal/prober"
	"nines/results"
	"nines/testbed/support/golden"
)

// The page shows the user's marks, and shows a service without a leader as up.
func TestLiveMarks(t *testing.T) {
	page, err := ListenLive(results.Manifest{Name: "watch"})
	if err != nil {
		t.Fatal(err)
	}
	defer page.Close()
	page.Marks = func() []bench.Interval { return []bench.Interval{{Fault: chaos.Mark("upgrade"), Start: time.Second}} }
	page.Start(results.Facts{Trial: "x-1", System: "x", Repeat: 1})
	page.UpdateWatch(2*time.Second, nil, &watch.View{Nodes: []watch.Node{{Name: "x"}}})
	html, err := page.page.Page(page.now.snapshot(), page.status)
	if err != nil {
		t.Fatal(err)
	}
	if text := string(html); !strings.Contains(text, "upgrade") || !strings.Contains(text, `data-of="up"`) {
		t.Errorf("no mark, or no node that is up:\n%s", text[strings.Index(text, "<main>"):])
	}
	if spans := page.now.Roles[0].Spans; len(spans) != 1 || spans[0].Role != analysis.RoleUp {
		t.Errorf("the roles of the node are %+v", spans)
	}
}

// The status line of a watch shows an ongoing outage.
func TestLiveOutage(t *testing.T) {
	page, err := ListenLive(results.Manifest{Name: "watch"})
	if err != nil {
		t.Fatal(err)
	}
	defer page.Close()
	page.Marks = func() []bench.Interval { return nil }
	page.Start(results.Facts{Trial: "x-1", System: "x", Repeat: 1})
	down := prober.Outage{What: "shop"}
	down.From, down.To = 2*time.Second, 5*time.Second
	page.UpdateWatch(down.To, []prober.Outage{down}, new(watch.View))
	wantValues(t, page.status, "shop", "3s")
	golden.Open(t).Check(t, "status", page.status)
}
