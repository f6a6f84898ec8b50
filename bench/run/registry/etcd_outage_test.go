//go:build unix

package registry_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/adapters/host"
	"nines/adapters/server"
	"nines/adapters/server/etcd"
	"nines/analysis"
	"nines/bench"
	"nines/internal/testenv"
	"nines/testbed/support/noise"
	"nines/testbed/support/servertest"
)

// etcdWithFault runs a trial of a real etcd with one fault. It calls beside with the nodes' places once
// they respond.
func etcdWithFault(t *testing.T, duration, fault string, beside func([]host.Place)) analysis.Summary {
	t.Helper()
	path := testenv.Program(t, "etcd")
	text := fmt.Sprintf("{systems: [etcd], duration: %s, load: {rate: 50}, workload: {name: ycsb-a, keys: 20}, faults: [%s]}", duration, fault)
	s := servertest.Trial(t, text, func(w host.World) (bench.Cluster, error) {
		c, err := server.Start(etcd.New(etcd.Config{Binary: path, Reads: etcd.Linearizable}))(w)
		if err == nil {
			beside(w.Site.Places())
		}
		return c, err
	})
	noise.Only(t, &s, analysis.GateEnough) // the load is too light for a p99
	if s.Verdict != analysis.VerdictOK {
		t.Errorf("the verdict is %s, want %s: %+v", s.Verdict, analysis.VerdictOK, s.Checks)
	}
	return s
}

// An independent measurement with curl agrees with the trial's, within the resolution of both.
func TestAccuracyOutageAsCurlSeesIt(t *testing.T) {
	testenv.Accuracy(t)
	testenv.Program(t, "curl")
	const restart = "restart(rolling, graceful) + at(catch-up, crash(leader) for 2s)" // alone, it has no outage to compare
	for _, fault := range []string{"crash(leader)", restart, "replace(leader)"} {
		t.Run(fault, func(t *testing.T) {
			var script *servertest.Outsider
			s := etcdWithFault(t, "13s", "{at: 3s, for: 8s, fault: '"+fault+"'}", func(all []host.Place) {
				args := []string{"18"} // the script runs for 18 s, which covers the whole load
				for _, p := range all {
					args = append(args, p.ClientAt(etcd.ClientPort))
				}
				script = servertest.Time(t, "server/etcd/outage.sh", args...)
			})
			script.Agrees(t, s, 0)
		})
	}
}

// etcdWithPauses runs a trial that pauses all nodes together, n times at the given interval.
func etcdWithPauses(t *testing.T, n int, every, length time.Duration) analysis.Summary {
	t.Helper()
	var faults []string
	for i := range n {
		faults = append(faults, fmt.Sprintf("{at: %v, for: %v, fault: pause(all)}", every*time.Duration(i+1), length))
	}
	duration := every*time.Duration(n+1) + length
	s := etcdWithFault(t, duration.String(), strings.Join(faults, ", "), func([]host.Place) {})
	if s.Facts.Failure != "" || len(s.Episodes) != n {
		t.Fatalf("the trial has %d episodes and the failure %q, want %d episodes and no failure", len(s.Episodes), s.Facts.Failure, n)
	}
	for _, e := range s.Episodes {
		if e.Error != "" {
			t.Fatalf("the pause at %.0f ms failed: %s", e.Start, e.Error)
		}
	}
	return s
}

// TestAccuracyPausedTogether pauses all nodes nine times, each time for less than half of the election
// timeout, so that no election starts. The median outage may be shorter than its pause by one probe
// period, and longer by the usual latency and one probe period at each end. TestOutageMatchesProbes in
// package sandbox is the check that holds on a busy machine.
func TestAccuracyPausedTogether(t *testing.T) {
	testenv.Accuracy(t)
	const pauses = 9
	const every = 4 * time.Second // pauses in most seconds of a trial would be ordinary, and only be bounded
	s := etcdWithPauses(t, pauses, every, 400*time.Millisecond)
	var shorter, longer []analysis.MS
	for _, e := range s.Episodes {
		shorter = append(shorter, e.For-e.Out.Total)
		longer = append(longer, e.Out.Total-(e.End-e.Start)-baselineLatency(&s))
	}
	slices.Sort(shorter)
	slices.Sort(longer)
	t.Logf("outages were shorter than their pauses by %.1f ms, and longer by %.1f ms", shorter, longer)
	if probe := s.Gaps.Resolution; shorter[pauses/2] > probe || longer[pauses/2] > 2*probe {
		t.Errorf("the median outage is %.1f ms shorter and %.1f ms longer than its pause, want at most %.0f ms and %.0f ms",
			shorter[pauses/2], longer[pauses/2], probe, 2*probe)
	}
}

// baselineLatency returns the median latency before the fault.
func baselineLatency(s *analysis.Summary) analysis.MS {
	for _, l := range s.Latency {
		if l.Phase == "before" && l.Kind == "" && l.Node == "" {
			return l.Response.P50
		}
	}
	return 0
}
