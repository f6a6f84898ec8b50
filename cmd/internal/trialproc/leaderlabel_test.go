package trialproc

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"nines/bench"
)

// A failover is recorded although the endpoint claims to be the leader in the same term throughout.
func TestLabelEvents(t *testing.T) {
	var got []string
	l := &labelEvents{endpoint: "n1", report: func(_ time.Time, e bench.Event) {
		got = append(got, fmt.Sprintf("%s %s %s %d", e.Node, e.Kind, e.Detail, e.Term))
	}}
	endpoint := func(kind bench.EventKind, term uint64) {
		l.filter(time.Now(), bench.Event{Node: "n1", Kind: kind, Term: term})
	}
	l.elected("db-0")
	endpoint(bench.EventLeader, 1)
	endpoint(bench.EventFailed, 0)
	l.elected("db-1")
	endpoint(bench.EventRestarted, 0)
	endpoint(bench.EventLeader, 1)
	want := []string{"db-0 leader  1", "n1 follows db-0 1", "n1 failed  0", "db-1 leader  2", "n1 follows db-1 2", "n1 restarted  0", "n1 follows db-1 2"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
