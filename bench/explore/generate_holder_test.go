package explore

import (
	"slices"
	"strings"
	"testing"
	"time"

	"nines/analysis"
	"nines/bench"
	"nines/results"
)

const electing = "workload: {name: leader-election}"

func TestHolderSchedules(t *testing.T) {
	for _, c := range []struct {
		system, line string
		lease        time.Duration
	}{
		{"etcd", electing, 2 * time.Second},
		{"etcd", "workload: {name: leader-election, lease: 10s}", 10 * time.Second},
		{"zookeeper", electing, 4 * time.Second}, // two ticks
		{"{system: zookeeper, tick: 3s, config: maxClientCnxns=0}", electing, 8 * time.Second},
	} {
		s := spaceOf(t, c.system, c.line)
		seen := map[string]bool{}
		for n := range uint64(120) {
			p := s.Plan(1, n+1)
			parsed := parsePlan(t, s, p)
			if parsed.Workload.Lease != c.lease || parsed.Regression.ProgressTimeout < 2*c.lease+4*s.unit || p.Quiet > 0 {
				t.Fatalf("%s: want a lease of %v, a progress timeout that allows for it, and a steady load:\n%s", c.system, c.lease, s.Scenario(p))
			}
			for kind, call := range holderCalls {
				for _, f := range p.Faults {
					if f.hasHolderCall(kind) {
						seen[call+" within the lease"] = seen[call+" within the lease"] || f.For < c.lease/2
						seen[call+" beyond the lease"] = seen[call+" beyond the lease"] || f.For > 3*c.lease/2 && f.end() < p.Duration
						seen[call+" alone"] = seen[call+" alone"] || len(p.Faults) == 1 && len(f.Parts) == 1
						seen[call+" with a node"] = seen[call+" with a node"] || len(f.Parts) > 1
					}
				}
			}
		}
		for what, reached := range seen {
			if !reached {
				t.Errorf("%s, %s: no trial has %s", c.system, c.line, what)
			}
		}
		if len(seen) != 4*len(holderCalls) {
			t.Errorf("%s: some kind is missing: %v", c.system, seen)
		}
	}
}

// The parser refuses a fault of the holder in any other workload.
func TestDefaultSearchReachesTheHolder(t *testing.T) {
	s := spaceOf(t, "etcd")
	var kinds []string
	for n := range uint64(40) {
		p := s.Plan(1, n+1)
		parsePlan(t, s, p)
		kinds = append(kinds, features(p)...)
	}
	for kind := range holderCalls {
		if !slices.Contains(kinds, kind) {
			t.Errorf("no trial has %s", kind)
		}
	}
}

func TestOnlyFaultsOfTheHolder(t *testing.T) {
	only := func(o *Options) { o.Only = []string{bench.KindPauseHolder} }
	s, err := newSpace("systems: [etcd]", only)
	if err != nil {
		t.Fatal(err)
	}
	for n := range uint64(20) {
		p := s.Plan(1, n+1)
		parsePlan(t, s, p)
		other := func(f Fault) bool { return f.Text() != "pause(holder)" }
		if len(p.Faults) == 0 || slices.ContainsFunc(p.Faults, other) {
			t.Errorf("trial %d has %v", n+1, p.Faults)
		}
	}
	for _, text := range []string{"systems: [raft]", "systems: [etcd]\nworkload: {name: register}"} {
		if _, err := newSpace(text, only); err == nil || !strings.Contains(err.Error(), "needs the workload leader-election") {
			t.Errorf("%s: %v", text, err)
		}
	}
}

// withoutHolder returns a trial of a minute on a healthy cluster, in which no guarded write succeeds from 5 s on.
func withoutHolder(lease time.Duration, faults ...bench.Interval) analysis.Input {
	const gap = 100 * time.Millisecond
	in := analysis.Input{Faults: faults, Facts: results.Facts{
		Nodes: []string{"n1", "n2", "n3"}, Duration: time.Minute, Guarantees: results.Guarantees{Replicated: true},
		Workload: leaderElection, Object: bench.Election, Lease: lease, Election: time.Second, Probe: gap, Deadline: time.Second, Rate: 10,
	}}
	write := func(class bench.Class, node uint16, at time.Duration, outcome bench.Outcome) {
		id := uint64(len(in.Samples) + 1)
		in.Samples = append(in.Samples, bench.Sample{
			Due: at, Sent: at, Done: at + time.Millisecond, Node: node, Session: id, Key: id, Arg: id, Kind: bench.Write, Class: class, Outcome: outcome,
		})
	}
	for at := time.Duration(0); at < time.Minute; at += gap {
		for node := range uint16(3) {
			write(bench.Probe, node, at, bench.OK)
		}
		if at < 5*time.Second {
			write(bench.Main, 0, at, bench.OK)
		} else {
			write(bench.Main, 0, at, bench.Rejected)
		}
	}
	return in
}

func TestTimeWithoutAHolder(t *testing.T) {
	crash := func(contender string, from, to time.Duration) bench.Interval {
		f := during("crash(holder)", from*time.Second, to*time.Second)
		f.Parts = []bench.FaultPart{{Kind: bench.KindCrashHolder, Effect: bench.EffectUnharmed, Contender: contender, From: f.Start, To: f.End, End: f.End}}
		return f
	}
	for _, c := range []struct {
		name   string
		lease  time.Duration
		faults []bench.Interval
		want   string
	}{
		{"no successor", 10, []bench.Interval{crash("c1", 5, 60)}, "The active fault was crash(holder) on holder c1"},
		{"none after a restart", 10, []bench.Interval{crash("c1", 5, 6)}, "no fault was active"},
		{"within two leases and an election", 26, []bench.Interval{crash("c1", 5, 60)}, ""},
		{"each successor crashes", 10, []bench.Interval{crash("c1", 5, 6), crash("c2", 20, 21), crash("c3", 40, 41)}, ""},
		{"no contender is left", 2, []bench.Interval{crash("c1", 5, 60), crash("c2", 8, 60), crash("c3", 11, 60)}, ""},
	} {
		in := withoutHolder(c.lease*time.Second, c.faults...)
		s, tested := stall(&in, 15*time.Second)
		if !tested || (s != nil) != (c.want != "") || s != nil && !strings.HasSuffix(s.Why, c.want) {
			t.Errorf("%s: got %+v, tested: %t, want %q", c.name, s, tested, c.want)
		}
	}
}
