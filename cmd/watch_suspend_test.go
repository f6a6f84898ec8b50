//go:build unix

package cmd

import (
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"nines/internal/testenv"
	"nines/results"
)

func TestWatchSuspended(t *testing.T) {
	t.Parallel()
	watchSuspended(t)
}

func TestAccuracyWatchSuspended(t *testing.T) {
	testenv.Accuracy(t)
	r := watchSuspended(t)
	if away := r.Facts.Away; len(away) != 1 || away[0].To-away[0].From > suspension+time.Second {
		t.Errorf("unobserved periods %+v, want one of about %v", away, suspension)
	}
	if r.Gaps.Count != 0 {
		t.Errorf("outages %v, want none", r.fullOutages())
	}
}

// suspension is how long watchSuspended pauses nines, at least.
const suspension = 1500 * time.Millisecond

// watchSuspended pauses nines, as a sleeping machine would. It must report the suspension, and not count it
// as an outage.
func watchSuspended(t *testing.T) *watchRecord {
	s := newFlakyServer(t, nil)
	p := startWatch(t, "--http", s.URL, "--least", "400ms")
	s.awaitRequests(t, 50)
	p.signal(t, syscall.SIGSTOP)
	paused := period{from: time.Now()}
	time.Sleep(suspension + 100*time.Millisecond)
	s.CloseClientConnections() // simulate an idle timeout on the server
	paused.to = time.Now()
	p.signal(t, syscall.SIGCONT)
	s.awaitRequests(t, 100)
	r := p.end(t)

	paused.from = paused.to.Add(-suspension) // the signal takes a moment to stop all threads
	printed := func(a results.Away) bool { return a.To-a.From >= suspension && strings.Contains(p.out.String(), a.Why) }
	if !slices.ContainsFunc(r.Facts.Away, printed) {
		t.Errorf("unobserved periods %+v, want one of at least %v with a live line", r.Facts.Away, suspension)
	}
	wantNoOutageIn(t, slices.Concat(r.outages(t), r.fullOutages()), "nines was paused", paused)
	return r
}

func wantNoOutageIn(t *testing.T, got []reportedOutage, what string, in period) {
	t.Helper()
	if slices.ContainsFunc(got, func(o reportedOutage) bool { return o.overlaps(in) }) {
		t.Errorf("outages %v, want none from %v, when %s", got, in, what)
	}
}

func TestWatchControl(t *testing.T) {
	t.Parallel()
	watchWithControl(t)
}

func TestAccuracyWatchControl(t *testing.T) {
	testenv.Accuracy(t)
	p, r := watchWithControl(t)
	got := []int{p.countLines(outageLine.counts), p.countLines(outageLine.excluded), r.Gaps.Count, len(r.outages(t))}
	if want := []int{1, 1, 1, 1}; !slices.Equal(got, want) {
		t.Errorf("outages that are printed as counted and as excluded, in the summary and in outages.csv: %v, want %v", got, want)
	}
}

// watchWithControl checks that a period in which --control is also unreachable does not count as an outage
// of the service, and that a later outage does.
func watchWithControl(t *testing.T) (*watchProcess, *watchRecord) {
	s := newFlakyServer(t, nil)
	control := newFaultyProxy(t, "")
	p := startWatch(t, "--http", s.URL, "--control", control.address, "--least", "400ms")
	s.awaitRequests(t, 50)
	offline, down := s.outage(2*time.Second), s.outage(600*time.Millisecond)
	offline.begin = func() { control.refuse(); down.begin() }
	offline.end = func() { down.end(); control.listen() }
	offline = p.inject(t, offline)
	control.awaitConnections(t, 3)
	down = p.inject(t, down)
	r := p.end(t)

	if p.countLines(outageLine.excluded) == 0 {
		t.Errorf("live lines %v, want an outage that is excluded", p.lines())
	}
	for _, got := range [][]reportedOutage{r.outages(t), r.fullOutages()} {
		wantNoOutageIn(t, got, "the control was unreachable", r.certainlyDown(t, offline))
		if len(r.wantCovered(t, got, down)) == 0 {
			t.Errorf("outages %v, want one from %v, when the control was reachable", got, down.period)
		}
		r.wantOnlyRealOutages(t, got)
	}
	return p, r
}
