//go:build unix

package main

import (
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"nines/internal/testenv"
)

func TestWatchSuspended(t *testing.T) {
	t.Parallel()
	watchSuspended(t)
}

func TestAccuracyWatchSuspended(t *testing.T) {
	testenv.Accuracy(t)
	p, r := watchSuspended(t)
	for _, want := range []string{"nines was suspended for 3.", "The results leave out 3."} {
		if !strings.Contains(p.out.String(), want) {
			t.Errorf("the output lacks %q", want)
		}
	}
	if r.Gaps.Count != 0 {
		t.Errorf("outages %v, want none", r.fullOutages())
	}
}

// watchSuspended pauses nines, as a sleeping machine would. It must report the suspension, and not count it
// as an outage.
func watchSuspended(t *testing.T) (*watchProcess, *watchRecord) {
	s := newFlakyServer(t, nil)
	p := startWatch(t, "--http", s.URL, "--least", "400ms")
	s.awaitRequests(t, 50)
	p.signal(t, syscall.SIGSTOP)
	paused := period{from: time.Now()}
	time.Sleep(3100 * time.Millisecond)
	s.CloseClientConnections() // simulate an idle timeout on the server
	paused.to = time.Now()
	p.signal(t, syscall.SIGCONT)
	p.awaitText(t, "nines was suspended for ")
	s.awaitRequests(t, 100)
	r := p.end(t)

	paused.from = paused.to.Add(-3 * time.Second) // the signal takes a moment to stop all threads
	for _, text := range []string{"nines was suspended for", "The results leave out"} {
		found := regexp.MustCompile(text+` ([\d.]+ s)`).FindAllStringSubmatch(p.out.String(), -1)
		if !slices.ContainsFunc(found, func(m []string) bool { return printedDuration(m[1]) >= paused.length() }) {
			t.Errorf("the output has %q, want %q with at least %v", found, text, paused.length())
		}
	}
	wantNoOutageIn(t, slices.Concat(r.outages(t), r.fullOutages()), "nines was paused", paused)
	return p, r
}

func wantNoOutageIn(t *testing.T, got []reportedOutage, what string, in period) {
	t.Helper()
	if slices.ContainsFunc(got, func(o reportedOutage) bool { return o.overlaps(in) }) {
		t.Errorf("outages %v, want none from %v, when %s", got, in, what)
	}
}

const notCountedByControl = "; not counted: the control was unreachable too\n"

func TestWatchControl(t *testing.T) {
	t.Parallel()
	watchWithControl(t)
}

func TestAccuracyWatchControl(t *testing.T) {
	testenv.Accuracy(t)
	p, r := watchWithControl(t)
	out := p.out.String()
	got := []int{strings.Count(out, " was down for "), strings.Count(out, notCountedByControl), r.Gaps.Count, len(r.outages(t))}
	if want := []int{2, 1, 1, 1}; !slices.Equal(got, want) {
		t.Errorf("outages that are printed, not counted, in the summary and in outages.csv: %v, want %v", got, want)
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

	if !strings.Contains(p.out.String(), notCountedByControl) {
		t.Errorf("the output lacks %q", notCountedByControl)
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
