package record

import (
	"math/rand/v2"
	"testing"
	"time"

	"nines/bench"
	"nines/internal/testenv"
	"nines/results"
)

// An electionLog builds the record of three nodes that lead in turn. Times are in ms from the current incident.
type electionLog struct {
	Input
	now  time.Duration
	term uint64
}

func (l *electionLog) at(ms int) time.Duration { return l.now + time.Duration(ms)*time.Millisecond }

// node returns the leader for 0, and its successors for 1 and 2.
func (l *electionLog) node(i uint64) string { return l.Facts.Nodes[(l.term+i)%3] }

func (l *electionLog) event(ms int, node string, kind bench.EventKind) {
	l.Events = append(l.Events, bench.Event{At: l.at(ms), Node: node, Kind: kind, Term: l.term})
}

func (l *electionLog) elect(ms int) {
	l.term++
	l.event(ms, l.node(0), bench.EventLeader)
}

func (l *electionLog) fault(ms int, nodes ...string) *bench.Interval {
	l.Faults = append(l.Faults, bench.Interval{Fault: "unknown", Nodes: nodes, Start: l.at(ms), HealFrom: l.at(5000), End: l.at(5000)})
	return &l.Faults[len(l.Faults)-1]
}

// stop injects a fault at 0, which stops the nodes at the given time.
func (l *electionLog) stop(ms int, nodes ...string) {
	l.fault(0, nodes...)
	for _, node := range nodes {
		l.event(ms, node, bench.EventKilled)
		l.event(5000, node, bench.EventRestarted)
	}
}

func TestUnnecessaryElections(t *testing.T) {
	incidents := []struct {
		name                 string
		cause                func(*electionLog)
		elections            []int
		crashes, unnecessary int
	}{
		{"no fault", func(*electionLog) {}, []int{300}, 0, 1},
		{"stall", func(l *electionLog) { l.fault(0, l.node(0)) }, []int{300, 310}, 0, 2},
		{"pause", func(l *electionLog) { l.fault(0, l.node(0)).Fault = "pause(leader)" }, []int{300}, 0, 1},
		{"paused majority", func(l *electionLog) { l.fault(0, l.node(1), l.node(2)).Fault = "pause(without-leader(2))" }, []int{300}, 0, 1},
		{"crash", func(l *electionLog) { l.stop(0, l.node(0)) }, []int{300}, 1, 0},
		{"crash without events", func(l *electionLog) { l.fault(0, l.node(0)).Down = []string{l.node(0)} }, []int{300}, 1, 0},
		{"contested failover", func(l *electionLog) { l.stop(0, l.node(0)) }, []int{300, 310}, 1, 0},
		{"healthy successor is replaced", func(l *electionLog) { l.stop(0, l.node(0)) }, []int{300, 2000}, 1, 1},
		{"handover", func(l *electionLog) { l.stop(50, l.node(0)) }, []int{10}, 1, 0},
		{"follower is down", func(l *electionLog) { l.stop(0, l.node(2)) }, []int{300}, 0, 1},
		{"transfer, then stall", func(l *electionLog) { l.fault(0, l.node(1)).Fault = "transfer-leader(follower)" }, []int{10, 2000}, 0, 1},
		{"next fault begins before the election", func(l *electionLog) {
			l.stop(0, l.node(0))
			l.fault(100, l.Facts.Nodes...)
		}, []int{300}, 1, 0},
		{"leader steps down without a majority", func(l *electionLog) {
			l.stop(0, l.node(1), l.node(2))
			l.event(300, l.node(0), bench.EventNoLeader)
		}, []int{6000}, 0, 0},
		{"leader outlasts the lack of a majority", func(l *electionLog) { l.stop(0, l.node(1), l.node(2)) }, []int{8000}, 0, 1},
	}
	for seed := range testenv.SeedRange(200, 5000) {
		random := rand.New(rand.NewPCG(seed, 0))
		l := &electionLog{}
		l.Facts = results.Facts{Nodes: []string{"n1", "n2", "n3"}, Election: 200 * time.Millisecond, Duration: time.Hour}
		l.elect(-2000)
		l.elect(-1000) // in the warm-up
		var names []string
		var wantCrashes, wantUnnecessary, crashes int
		for range 1 + random.IntN(6) {
			incident := incidents[random.IntN(len(incidents))]
			l.now += 10 * time.Second
			incident.cause(l)
			for _, ms := range incident.elections {
				l.elect(ms)
			}
			names = append(names, incident.name)
			wantCrashes += incident.crashes
			wantUnnecessary += incident.unnecessary
		}
		trial := New(l.Input)
		for _, f := range trial.Spans {
			if trial.StoppedLeader(f) {
				crashes++
			}
		}
		if got := trial.UnnecessaryElections(); got != wantUnnecessary || crashes != wantCrashes {
			t.Fatalf("%q: %d unnecessary elections and %d leader crashes, want %d and %d", names, got, crashes, wantUnnecessary, wantCrashes)
		}
	}
}

// A fault that only slows the leader's links is not blamed for the restart that it overlaps.
func TestStopBelongsToTheFaultThatCausedIt(t *testing.T) {
	l := &electionLog{}
	l.Facts = results.Facts{Nodes: []string{"n1", "n2", "n3"}, Duration: time.Hour}
	l.elect(-1000)
	leader := l.node(0)
	restart := l.fault(0, leader)
	restart.Fault = "restart(rolling)"
	restart.Operations = []bench.Operation{{Fault: restart.Fault, Steps: []bench.OperationStep{
		{Action: "stop", Nodes: []string{leader}, Start: l.at(200), End: l.at(200)},
		{Action: "start", Nodes: []string{leader}, Start: l.at(200), End: l.at(201)},
	}}}
	l.fault(100, l.Facts.Nodes...).Fault = "delay(all, 5ms)"
	l.event(200, leader, bench.EventKilled)
	l.event(201, leader, bench.EventRestarted)
	trial := New(l.Input)
	if byRestart, byDelay := trial.StoppedLeader(trial.Spans[0]), trial.StoppedLeader(trial.Spans[1]); !byRestart || byDelay {
		t.Errorf("the restart stopped the leader: %t, and the delay did: %t", byRestart, byDelay)
	}
}
