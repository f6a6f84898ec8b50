//go:build linux

package hosttest

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"nines/adapters/host"
	"nines/chaos"
)

// An effect is what the nodes of a cluster observe during a fault.
type effect struct {
	// connectivity lists, for each node, the senders whose heartbeats it received during the fault.
	connectivity string
	// delay is the minimum latency from each node to the next.
	delay []time.Duration
	// fewest is the number of heartbeats on the link that carried the fewest, among those that carried any.
	fewest   int
	evidence string
}

// observeFault injects a fault until its effect so far is complete, or for at most waitTimeout. It returns
// the effect once all nodes are connected again.
func observeFault(t *testing.T, h heartbeatCluster, text string, complete func(effect) bool) (e effect) {
	t.Helper()
	f, err := chaos.Parse(text)
	if err != nil {
		t.Error(err)
		return e
	}
	whole := func(since time.Duration) func() string {
		return func() string {
			if r := connectivity(h, since, h.now()); strings.Count(r, "n") != len(h.Nodes())*len(h.Nodes()) {
				return text + ": not all nodes are connected: " + r
			}
			return ""
		}
	}
	eventually(t, whole(h.now()))
	in, err := f.Inject(t.Context(), chaos.Target{Cluster: h, Rand: rand.New(rand.NewPCG(1, 1))})
	if err != nil {
		t.Errorf("%s: %v", text, err)
		return e
	}
	began := h.now()
	for done := false; !done; done = complete(e) || h.now()-began > waitTimeout {
		time.Sleep(200 * time.Millisecond)
		now := h.now()
		e = effect{connectivity: connectivity(h, began, now), delay: delays(h, began, now), fewest: fewestOnALink(h, began)}
	}
	if err := in.Heal(t.Context()); err != nil {
		t.Errorf("%s: %v", text, err)
	}
	e.evidence = in.Evidence()
	eventually(t, whole(h.now()))
	return e
}

// connectivity lists, for each node, the senders of the heartbeats that were sent and received between
// two times, such as "n1: n2; n2: n1 n3; n3: n2".
func connectivity(h heartbeatCluster, from, to time.Duration) string {
	nodes := h.Nodes()
	heard := make([][]bool, len(nodes))
	for i := range heard {
		heard[i] = make([]bool, len(nodes))
	}
	for _, b := range h.since(from) {
		if b.got < to {
			heard[slices.Index(nodes, b.to)][slices.Index(nodes, b.from)] = true
		}
	}
	var lines []string
	for i, row := range heard {
		var line strings.Builder
		fmt.Fprintf(&line, "n%d:", i+1)
		for j, yes := range row {
			if yes {
				fmt.Fprintf(&line, " n%d", j+1)
			}
		}
		lines = append(lines, line.String())
	}
	return strings.Join(lines, "; ")
}

// delays returns the minimum latency from each node to the next, or an hour if nothing arrived. The
// minimum is insensitive to a busy machine.
func delays(h heartbeatCluster, from, to time.Duration) []time.Duration {
	nodes := h.Nodes()
	const none = time.Hour
	list := slices.Repeat([]time.Duration{none}, len(nodes))
	for _, b := range h.since(from) {
		i := slices.Index(nodes, b.from)
		if took := b.got - b.sent; b.got < to && b.to == nodes[(i+1)%len(nodes)] {
			list[i] = min(list[i], took)
		}
	}
	return list
}

// fewestOnALink counts the heartbeats of each link that were sent after a time, and returns the smallest
// count above zero.
func fewestOnALink(h heartbeatCluster, from time.Duration) int {
	counts := make(map[[2]string]int)
	for _, b := range h.since(from) {
		counts[[2]string{b.from, b.to}]++
	}
	if len(counts) == 0 {
		return 0
	}
	return slices.Min(slices.Collect(maps.Values(counts)))
}

// A Fault is a test case of the suite.
type Fault struct {
	text     string
	evidence string // a substring of the expected evidence
	// sporadic marks a fault that affects only some messages. It needs more heartbeats to affect every link.
	sporadic bool
	want     effect
}

// Faults returns the faults that every host with network faults must support, each with its effect on an
// in-process cluster of the given size.
func Faults(t *testing.T, nodes int) []Fault {
	t.Helper()
	all := []Fault{
		{text: "isolate(n1)", evidence: "messages dropped on 4 links"},
		{text: "one-way(n1 -> {n2, n3})", evidence: "messages dropped on 2 links"},
		{text: "delay(n1 -> n2, 90ms)", evidence: "messages delayed on 1 link"},
		{text: "loss(all, 10%)", evidence: "messages dropped on 6 links", sporadic: true},
		{text: "delay(n1, 90ms ± 20ms)", evidence: "messages delayed on 4 links"},
		{text: "reorder(n1 -> n2, 50%, 20ms)", evidence: "messages delayed on 1 link", sporadic: true}, // TCP turns reordering into delay
		{text: "rate(n1 -> n2, 1MB/s)", evidence: "messages delayed on 1 link"},
		{text: "swizzle(n1, 100ms)", evidence: "messages delayed on 4 links", sporadic: true},
		{text: "reset(n1)", evidence: "connections broken on"},
		{text: "kill(n1)", evidence: "was down"},
	}
	if testing.Short() {
		all = all[:4]
	}
	names := make([]string, nodes)
	for i := range names {
		names[i] = fmt.Sprintf("n%d", i+1)
	}
	for i := range all {
		synctest.Test(t, func(t *testing.T) {
			h := startInproc(t, names)
			defer h.Close()
			// With this many heartbeats, the minimum of a random delay is close to its lower bound.
			all[i].want = observeFault(t, h, all[i].text, func(e effect) bool { return e.fewest >= 300 })
		})
	}
	return all
}

// Try injects the fault into processes on the given places of a site, and fails the test unless it has
// the expected effect.
func (f *Fault) Try(t *testing.T, s Site, places []host.Place) {
	t.Helper()
	h := startProcesses(t, s, places)
	defer h.Close()
	heartbeats := 25
	if f.sporadic {
		heartbeats = 100
	}
	// The fault is injected once. A busy machine delays heartbeats, so it lasts until enough have arrived,
	// and one on each link was on time. Waiting cannot undo a heartbeat that came early or crossed a cut.
	got := observeFault(t, h, f.text, func(e effect) bool { return e.fewest >= heartbeats && !e.slowerThan(f.want) })
	if diff := got.diff(f.want, f.evidence); diff != "" {
		t.Errorf("%s: %s", f.text, diff)
	}
}

// waitTimeout limits waits for conditions that normally hold soon. It allows for a busy machine.
const waitTimeout = 2 * time.Minute

// Await polls ok until it returns "", for at most two minutes. It returns the last problem that ok
// reported, or "" on success.
func Await(ok func() (problem string)) (problem string) {
	for deadline := time.Now().Add(waitTimeout); time.Now().Before(deadline); time.Sleep(10 * time.Millisecond) {
		if problem = ok(); problem == "" {
			return ""
		}
	}
	return problem
}

func eventually(t testing.TB, ok func() (problem string)) {
	t.Helper()
	if problem := Await(ok); problem != "" {
		t.Error(problem)
	}
}

// maxOverhead is how much a host may add to the minimum latency of a link.
const maxOverhead = 30 * time.Millisecond

// slowerThan reports whether a link is silent or slow, although it should not be.
func (e effect) slowerThan(want effect) bool {
	for i, d := range want.delay {
		if e.delay[i]-d > maxOverhead {
			return true
		}
	}
	return strings.Count(e.connectivity, "n") < strings.Count(want.connectivity, "n")
}

// diff describes how e differs from the expected effect, or returns "".
func (e effect) diff(want effect, evidence string) string {
	switch {
	case e.connectivity != want.connectivity:
		return fmt.Sprintf("connectivity is %q, want %q as in one process", e.connectivity, want.connectivity)
	case !strings.Contains(e.evidence, evidence):
		return fmt.Sprintf("evidence %q, want %q", e.evidence, evidence)
	}
	for i, d := range want.delay {
		if more := e.delay[i] - d; more < -time.Millisecond || more > maxOverhead {
			return fmt.Sprintf("the minimum delays are %v, want %v as in one process", e.delay, want.delay)
		}
	}
	return ""
}
