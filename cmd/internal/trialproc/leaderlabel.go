package trialproc

import (
	"sync"
	"time"

	"nines/bench"
)

// labelEvents reports the leader of the pods behind a single endpoint. The endpoint's own status cannot
// tell one leader from the next, because it leads to whichever pod has the role. So the endpoint is
// recorded as following the pod that has the leader label.
type labelEvents struct {
	endpoint string
	report   func(time.Time, bench.Event)

	mu     sync.Mutex
	leader string
	term   uint64 // the number of leaders so far
}

// elected records that a pod got the leader label.
func (l *labelEvents) elected(pod string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.leader, l.term = pod, l.term+1
	now := time.Now()
	l.report(now, bench.Event{Node: pod, Kind: bench.EventLeader, Term: l.term})
	l.follow(now)
}

// filter passes on an event of the endpoint, unless it is about the leader.
func (l *labelEvents) filter(at time.Time, e bench.Event) {
	if e.Kind == bench.EventLeader || e.Kind == bench.EventFollows || e.Kind == bench.EventNoLeader {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.report(at, e)
	if e.Kind == bench.EventRestarted && l.leader != "" { // a restart clears the role
		l.follow(at)
	}
}

func (l *labelEvents) follow(at time.Time) {
	l.report(at, bench.Event{Node: l.endpoint, Kind: bench.EventFollows, Detail: l.leader, Term: l.term, Inferred: true})
}
