package explore

import (
	"fmt"
	"slices"
	"time"

	"nines/bench/run/setup"
	"nines/bench/scenario"
	"nines/chaos"
	"nines/results/measure/faultexpr"
)

// The load under which progress is checked is light, so that a slow system is not taken for one that has stopped.
const (
	progressRate   = 10 // requests per second
	progressProbes = 2  // per node and second
)

const progressTimeoutField = "regression.progress_timeout"

func (s *Space) checksProgress() bool {
	return !s.options.Plain && !s.options.Scenario.Regression.SafetyOnly
}

func (s *Space) knowsLeader() bool { return s.traits.Supports(&chaos.Kind{Needs: chaos.CanLead}) }

// survivesNodeLoss reports whether the system must make progress while some node is away.
func (s *Space) survivesNodeLoss() bool {
	f := &s.traits.Facts
	shards := s.shardsOf(s.sizes[0])
	if len(shards) == 0 {
		return s.sizes[0] > 2 && f.Guarantees.Replicated && sparesANode(f, f.Nodes)
	}
	replicas := shards[0].Nodes
	canElect := len(replicas) > 2 || len(replicas) == 2 && f.Guarantees.Design.PrimaryAlone
	fromFile := s.options.System.Definition != "" // it does not say which failures its shards survive
	return !fromFile && canElect && sparesANode(f, replicas)
}

// simpleTargets returns the nodes that the first trials take away.
func (s *Space) simpleTargets() []string {
	const most = 5
	switch {
	case !s.survivesNodeLoss():
		return setup.NodeNames(1)
	case s.knowsLeader():
		return []string{"leader", "follower"}
	}
	return setup.NodeNames(min(most, s.sizes[0])) // any of them may have a special role
}

// simpleTrials returns the functions that draw the first trials.
func (s *Space) simpleTrials() (all []func(*generator) Plan) {
	for _, fault := range s.simpleFaults() {
		all = append(all, func(g *generator) Plan { return g.simple(fault) })
	}
	// With a leader, all commands share one log, so the probes are blocked whenever the workload is. In real time,
	// a system may only be unable to report its leader, and each of these trials could take a minute.
	conflictsMatter := s.traits.Facts.Guarantees.Leaderless && s.Virtual && s.survivesNodeLoss()
	if s.checksProgress() && conflictsMatter && s.has("crash") && s.has("delay") && s.hasRegisters() {
		for _, node := range setup.NodeNames(2) {
			all = append(all, func(g *generator) Plan { return g.contended(node) })
		}
	}
	return all
}

// simpleFaults returns the faults of the trials in which one node, or the holder of the lock, is isolated, crashed or paused.
func (s *Space) simpleFaults() (faults []string) {
	if !s.checksProgress() {
		return nil
	}
	if s.onlyElects() { // another contender must take over
		for _, kind := range s.holderKinds() {
			faults = append(faults, holderCalls[kind])
		}
	}
	for _, alike := range [][]string{{isolate}, {"crash", "kill", "host-down"}, {"pause"}} {
		i := slices.IndexFunc(alike, s.has)
		if i < 0 {
			continue
		}
		for _, target := range s.simpleTargets() {
			faults = append(faults, alike[i]+"("+target+")")
		}
	}
	return faults
}

// timeForProgress returns the length of a check. The progress timeout is its last part, because requests that were in flight
// may still succeed at first.
func (s *Space) timeForProgress() time.Duration {
	slack := 2 * time.Second
	if s.traits.Server && !s.traits.Scripted { // restarts take time, and delay the schedule
		slack += min(10*s.unit, 10*time.Second)
	}
	return slack + s.ProgressTimeout
}

// simple draws a trial with one fault, which stays until the end unless the system needs the node.
func (g *generator) simple(fault string) Plan {
	p := Plan{Seed: g.trialSeed(), Nodes: g.Nodes, Rate: progressRate, Probes: outageProbes}
	p.Required = append(g.constants(), g.workload(loadStyle{keys: fewKeys})...)
	// The timeout of the space changes when the time scale is measured, and a repetition must keep this one.
	p.Required = append(p.Required, scenario.Set{Path: progressTimeoutField, Value: g.ProgressTimeout.String()})
	f := Fault{At: min(2*g.Unit, time.Second), For: g.timeForProgress(), Parts: []string{fault}}
	if call, _ := faultexpr.Parse(fault).(faultexpr.Call); !slices.Equal(call.Targets, []faultexpr.Target{"leader"}) { // a lost follower may matter only once its backlog has grown
		f.For += 3 * time.Second
	}
	p.Duration = f.end()
	if !g.survivesNodeLoss() || g.stalls {
		f.For = g.brief(1, 2)
		p.Duration += f.For
	}
	g.add(&p, f)
	g.waitForSlowWrites(&p)
	return p
}

// contended draws a trial in which a node crashes for good while all clients write one key. Its links are slow until
// then, so that it leaves unfinished commands behind, on which all later ones depend.
func (g *generator) contended(node string) Plan {
	p := Plan{Seed: g.trialSeed(), Nodes: g.Nodes, Rate: progressRate * g.Nodes, Probes: outageProbes}
	p.Required = append(g.constants(),
		scenario.Set{Path: "workload.name", Value: registers},
		scenario.Set{Path: "workload.keys", Value: "1"},
		scenario.Set{Path: "workload.reads", Value: "0"},
		scenario.Set{Path: progressTimeoutField, Value: g.ProgressTimeout.String()})
	const delay = 2 * time.Second / progressRate // the node gets four requests per round trip
	slow := Fault{At: time.Second, For: 5 * delay, Parts: []string{fmt.Sprintf("delay(%s, %v)", node, delay)}}
	crash := Fault{At: slow.end() - delay, For: delay + g.timeForProgress(), Parts: []string{"crash(" + node + ")"}}
	p.Duration = crash.end()
	g.add(&p, slow)
	g.add(&p, crash)
	g.waitForSlowWrites(&p)
	return p
}

// endsWithProgressCheck selects the trials that get a check of progress. One without probes must stay idle, because later
// writes can repair the damage that it is meant to show.
func (s *Space) endsWithProgressCheck(p *Plan, n uint64) bool {
	every := uint64(2)
	if s.Virtual || len(s.options.Scenario.Thresholds) > 0 { // the check then costs about as much as the rest of the trial
		every = 4
	}
	return s.checksProgress() && p.Probes > 0 && n%every == 0
}

// addProgressCheck heals everything, and gives the system time to make progress. Most checks have faults of their own that
// leave a majority connected, or at least may.
func (g *generator) addProgressCheck(p *Plan) {
	for i := range p.Faults {
		p.Faults[i].Every = 0
	}
	if p.Quiet == 0 && p.Rate > progressRate {
		p.Quiet = p.Duration
	}
	from := max(p.lastEnd(), g.Unit)
	p.Duration = from + g.timeForProgress()
	p.Probes = max(p.Probes, progressProbes)
	g.waitForSlowWrites(p)
	if g.survivesNodeLoss() && !g.stalls {
		g.addLastingFaults(p, from)
	}
}

// addLastingFaults adds faults that last from a time, or from earlier, until the end.
func (g *generator) addLastingFaults(p *Plan, from time.Duration) {
	count := []int{0, 1, 1, 1, 2}[g.IntN(5)]
	if !g.Virtual { // two often leave no majority, and the trial would then wait for nothing
		count = min(count, 1)
	}
	g.Spare = true
	for range count {
		t := g.weighted(func(t *template) bool { return t.Role&chaos.RolePersistent != 0 })
		if t == nil {
			return
		}
		at := from
		hasMotif := slices.ContainsFunc(p.Faults, func(f Fault) bool { return f.Stages != nil })
		if !hasMotif { // the elections of a motif need all nodes
			at -= g.PickTime(0, g.within(from))
		}
		g.Length = p.Duration - at
		g.add(p, Fault{At: at, For: g.Length, Parts: []string{g.fault(t)}})
	}
}

// waitForSlowWrites raises the client timeout. A system that waits for a lost node in each request is slow, but makes progress.
func (g *generator) waitForSlowWrites(p *Plan) {
	timeout := max(g.clientTimeout, chaos.RoundDuration(g.ProgressTimeout/3), g.options.Scenario.Load.Deadline)
	p.Required = slices.DeleteFunc(p.Required, func(s scenario.Set) bool { return s.Path == abandonField })
	p.Required = append(p.Required, scenario.Set{Path: abandonField, Value: timeout.String()})
	g.limitConnections(p, timeout)
}
