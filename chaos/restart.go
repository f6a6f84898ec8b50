package chaos

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"nines/bench"
	"nines/internal/humanize"
	"nines/results"
)

// An upgrader is a cluster whose nodes may have a second release: another binary or configuration.
type upgrader interface {
	// Upgradable reports whether there is a second release.
	Upgradable() bool
	// SelectRelease selects the release with which a stopped node starts from now on.
	SelectRelease(node string, upgraded bool)
}

// ChangesRelease reports whether a fault, or one that it is composed of, has the option upgrade or rollback. It is
// an implementation detail of nines.
func ChangesRelease(f Fault) (changes bool) {
	walk(f, func(p *fault) { changes = changes || p.procedure.release != "" })
	return changes
}

// losesPowerByDefault reports whether the fault takes the options graceful and crash, and has neither.
func (f *fault) losesPowerByDefault() bool { return f.kind.graceful != 0 && !f.graceful && !f.crash }

// TakesCrash reports whether the kind has the option crash, with which it needs only [CanCrash]. It is an implementation detail of nines.
func (k Kind) TakesCrash() bool {
	declared := kindOf(k.Name)
	return declared != nil && declared.graceful != 0
}

// RestartByCrash gives the option crash to each restart that would lose power, for a host that cannot. It changes f, and is an
// implementation detail of nines.
func RestartByCrash(f Fault) {
	walk(f, func(p *fault) { p.crash = p.crash || p.losesPowerByDefault() })
}

// checkRelease returns an error if the fault upgrades a cluster that has no second release.
func checkRelease(c bench.Cluster, f Fault) error {
	if u, ok := c.(upgrader); !ChangesRelease(f) || ok && u.Upgradable() {
		return nil
	}
	return errors.New("the system has nothing to upgrade to: set upgrade-to on a server that nines starts")
}

// restartNodes stops and restarts the nodes, either all at once or one at a time (rolling).
func restartNodes(ctx context.Context, t Target, f *fault, on [][]int) (Injected, error) {
	if err := checkRelease(t.Cluster, f); err != nil {
		return nil, err
	}
	r := &restart{operation: newOperation(t, f, on[0])}
	if err := r.begin(ctx, r.run); err != nil {
		return nil, errors.Join(err, r.undo(context.WithoutCancel(ctx)))
	}
	return r, nil
}

// A restart is an active restart fault.
type restart struct {
	*operation
	held     []string // the nodes that are stopped; owned by the worker until it has stopped
	launched startingNodes
}

func (r *restart) run() {
	if r.fault.oneAtATime() {
		r.inTurn(func(node string) bool { return r.restart([]string{node}) }, func(string) bool { return true })
		return
	}
	if !r.switchOver(r.nodes) || !r.restart(r.nodes) {
		return
	}
	for _, node := range r.nodes {
		if !r.awaitReady(node) || !r.awaitCatchUp(node) {
			return
		}
	}
}

// restart stops some nodes and starts them again.
func (r *restart) restart(nodes []string) bool {
	if !r.step(results.StepStop, nodes, func() error { return r.stop(nodes) }) {
		return false
	}
	r.markInjected()
	stayDown := func() error {
		sleep(r.stopping, r.fault.amount.d)
		return nil
	}
	if r.fault.amount.d > 0 {
		r.step(results.StepDown, nodes, stayDown)
	} else {
		awaitRank(r.ctx)
	}
	return r.step(results.StepStart, nodes, r.launch)
}

func (r *restart) stop(nodes []string) error {
	if len(r.steps) > 1 { // the first step is the injection, which is not abandoned
		if err := r.mayDisrupt(); err != nil {
			return err
		}
	}
	for _, n := range nodes {
		s := r.status(n)
		s.Leader = cmp.Or(s.Leader, r.before[n].Leader) // an earlier step may have begun an election
		r.before[n] = s
		if _, err := r.holds.hold(r.ctx, r.killer(), n); err != nil {
			return actionError{fmt.Errorf("restart: kill %s: %w", n, err)}
		}
		r.held = append(r.held, n)
		if release := r.fault.procedure.release; release != "" {
			r.Cluster.(upgrader).SelectRelease(n, release == upgrade)
		}
	}
	return nil
}

func (r *restart) killer() Killer {
	if r.fault.graceful {
		return stopKiller{r.Cluster.(Stopper), r.ctx}
	}
	if r.fault.crash {
		return crashKiller{Crasher: r.Cluster.(Crasher)}
	}
	return r.Cluster.(Killer)
}

// launch starts the stopped nodes. The later steps wait for the servers of a serverCluster.
func (r *restart) launch() error {
	err := r.start(r.ctx)
	if _, ok := r.Cluster.(serverCluster); !ok {
		return errors.Join(err, r.launched.awaitNodes(r.ctx))
	}
	r.held, r.launched = nil, startingNodes{} // a server that cannot start is a result, so healing does not try again
	return err
}

// start launches the stopped nodes.
func (r *restart) start(ctx context.Context) error {
	var errs []error
	for _, n := range slices.Clone(r.held) {
		end, err := r.holds.release(ctx, r.Cluster.(starter), n, false)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		r.held = slices.DeleteFunc(r.held, func(h string) bool { return h == n })
		r.launched.track(end)
		if end.started {
			r.cover(n)
		}
	}
	return errors.Join(errs...)
}

// undo ends a restart that could not be injected.
func (r *restart) undo(ctx context.Context) error {
	r.err = nil
	return r.Heal(ctx)
}

// Heal ends the restart. It starts the nodes that are down, and stops no others.
func (r *restart) Heal(ctx context.Context) error {
	return r.heal(ctx, func() error {
		if err := r.worker.end(ctx); err != nil {
			return fmt.Errorf("restart: %w", err)
		}
		if err := errors.Join(r.start(ctx), r.launched.awaitNodes(ctx)); err != nil {
			return err
		}
		if !errors.Is(r.unfinished, errExpired) {
			return nil
		}
		if !r.fault.isMaintenance() { // it has skipped no node, and recovery is measured as after any fault
			r.unfinished = nil
		}
		r.awaitResponses(ctx)
		return nil
	})
}

// awaitResponses waits for the servers that were still starting when the time ran out.
func (r *restart) awaitResponses(ctx context.Context) {
	s, ok := r.Cluster.(serverCluster)
	if !ok {
		return
	}
	for _, n := range r.covered {
		if err := s.AwaitResponse(ctx, n); err != nil {
			r.unfinished = err
			return
		}
	}
}

// Evidence returns text such as "3 of 3 nodes restarted in turn (n1 n2 n3), ready within 1.20 s of being
// stopped".
func (r *restart) Evidence() string {
	rolling := r.fault.oneAtATime()
	switch {
	case !r.worker.stopped(), len(r.held) > 0 && len(r.covered) == 0:
		return ""
	case r.unfinished == nil && (len(r.covered) == 0 || !rolling && len(r.covered) < len(r.nodes)):
		return ""
	}
	text := fmt.Sprintf("%d of %s restarted", len(r.covered), humanize.Count(len(r.nodes), "node"))
	if rolling {
		text += " in turn"
	}
	if len(r.covered) > 0 {
		text += " (" + strings.Join(r.covered, " ") + ")"
	}
	if longest := r.longestAbsence(); longest > 0 {
		text += fmt.Sprintf(", ready within %s of being stopped", humanize.Took(longest))
	}
	return r.evidence(text)
}

// longestAbsence returns the longest time from stopping a node until it had caught up, among the nodes that did.
func (r *restart) longestAbsence() (longest time.Duration) {
	stopped := make(map[string]time.Time)
	for _, s := range r.steps {
		for _, n := range s.nodes {
			switch {
			case s.action == results.StepStop:
				stopped[n] = s.start
			case s.action == results.StepCatchUp && !s.abandoned:
				longest = max(longest, s.end.Sub(stopped[n]))
			}
		}
	}
	return longest
}
