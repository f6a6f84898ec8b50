package chaos

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"nines/bench"
	"nines/internal/base/humanize"
)

// restartNodes stops and restarts the nodes, either all at once or one at a time (rolling).
func restartNodes(ctx context.Context, t Target, f *fault, on [][]int) (Injected, error) {
	r := &restarter{cluster: t.Cluster, graceful: f.graceful, holds: t.holds, down: f.amount.d, rolling: f.on[0].role == rolling, before: make(map[string]bench.Status)}
	r.nodes = nodeNamesOf(t.Cluster.Nodes(), on)[0]
	if r.rolling {
		for n := range slices.Chunk(r.nodes, 1) {
			r.groups = append(r.groups, n)
		}
	} else {
		r.groups = [][]string{r.nodes}
	}
	if err := r.stop(ctx, r.groups[0]); err != nil {
		return nil, errors.Join(err, r.start(context.WithoutCancel(ctx)))
	}
	r.worker = startWorker(ctx, r.run)
	return r, nil
}

// restarter restarts nodes group by group.
type restarter struct {
	cluster bench.Cluster
	holds   *nodeHolds
	down    time.Duration // how long each group stays down
	rolling bool
	// graceful shuts nodes down gracefully instead of killing them.
	graceful bool
	nodes    []string
	groups   [][]string
	worker   *worker

	// These fields are owned by the worker until it has stopped.
	held      []string // nodes that are stopped
	restarted []string
	before    map[string]bench.Status // each node's status when it was stopped
	longest   time.Duration           // longest time from stopping a group until it was ready
	stopped   time.Time
	failed    error // set if a node could not be stopped
	finished  bool  // the fault has been healed
}

func (r *restarter) Nodes() []string { return r.nodes }

func (r *restarter) stop(ctx context.Context, group []string) error {
	r.stopped = time.Now()
	for _, n := range group {
		r.before[n] = r.status(n)
		if _, err := r.holds.hold(ctx, r.killer(ctx), n); err != nil {
			return fmt.Errorf("restart: kill %s: %w", n, err)
		}
		r.held = append(r.held, n)
	}
	return nil
}

func (r *restarter) killer(ctx context.Context) Killer {
	if r.graceful {
		return stopKiller{r.cluster.(Stopper), ctx}
	}
	return r.cluster.(Killer)
}

// start restarts the stopped nodes.
func (r *restarter) start(ctx context.Context) error {
	var errs []error
	for _, n := range slices.Clone(r.held) {
		end, err := r.holds.release(ctx, r.cluster.(starter), n, false)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		r.held = slices.DeleteFunc(r.held, func(h string) bool { return h == n })
		if end.started {
			r.restarted = append(r.restarted, n)
		}
	}
	return errors.Join(errs...)
}

func (r *restarter) run(ctx, stopping context.Context) {
	for i, g := range r.groups {
		if i > 0 {
			if stopping.Err() != nil {
				return
			}
			if r.failed = r.stop(ctx, g); r.failed != nil {
				return
			}
		}
		sleep(stopping, r.down)
		if r.start(ctx) != nil || !r.ready(stopping, g) { // Heal will retry starting the nodes that are still down
			return
		}
		r.longest = max(r.longest, time.Since(r.stopped))
	}
}

// ready waits until each node of the group has caught up. The node must know a leader, if it did before.
// It must also have applied what it had applied when it was stopped, and what the leader had committed
// when the node learned of it.
func (r *restarter) ready(stopping context.Context, group []string) bool {
	if _, ok := r.cluster.(bench.Inspector); !ok {
		return stopping.Err() == nil
	}
	for _, n := range group {
		s := r.status(n)
		for !s.Up || r.before[n].Leader != "" && s.Leader == "" {
			if !sleep(stopping, leaderPoll) {
				return false
			}
			s = r.status(n)
		}
		goal := r.before[n].Applied
		if s.Leader != n { // a node that is its own leader has no other log to follow
			goal = max(goal, r.status(s.Leader).Committed)
		}
		for r.status(n).Applied < goal {
			if !sleep(stopping, leaderPoll) {
				return false
			}
		}
	}
	return true
}

func (r *restarter) status(node string) bench.Status {
	if c, ok := r.cluster.(bench.Inspector); ok {
		return c.Status(node)
	}
	return bench.Status{}
}

// Heal ends the restart. It starts the nodes that are down, and stops no others.
func (r *restarter) Heal(ctx context.Context) error {
	if r.finished {
		return nil
	}
	if err := r.worker.end(ctx); err != nil {
		return fmt.Errorf("restart: %w", err)
	}
	if err := r.start(ctx); err != nil {
		return err
	}
	r.finished = true
	return r.failed
}

// Evidence returns text such as "3 of 3 nodes restarted in turn (n1 n2 n3), ready within 1.20 s of being
// stopped". A rolling restart that was healed partway through still counts as effective.
func (r *restarter) Evidence() string {
	if len(r.restarted) == 0 || !r.rolling && len(r.restarted) < len(r.nodes) {
		return ""
	}
	turn := ""
	if r.rolling {
		turn = " in turn"
	}
	text := fmt.Sprintf("%d of %s restarted%s (%s)", len(r.restarted), humanize.Count(len(r.nodes), "node"), turn, strings.Join(r.restarted, " "))
	if r.longest > 0 {
		text += fmt.Sprintf(", ready within %s of being stopped", humanize.Took(r.longest))
	}
	return text
}
