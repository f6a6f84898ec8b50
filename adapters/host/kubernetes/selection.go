package kubernetes

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"

	"nines/adapters/host/kube"
	"nines/bench"
	"nines/chaos"
	"nines/internal/sleep"
)

// A Selection is the existing pods behind the endpoints of a cluster, whatever their owners and names.
// They are listed again for each fault. nines never connects to them, and creates no object for them.
type Selection struct {
	disrupter
	first   []*kube.Pod  // the pods at the start
	pending atomic.Int32 // the number of pod replacements in progress
}

// Select returns the pods that t selects, and modifies nothing. It fails unless all are ready and have
// an owner. If t names a leader label, exactly one pod must have it.
func (c *Cluster) Select(ctx context.Context, t *Theirs) (*Selection, error) {
	s := &Selection{Cluster: c, theirs: t}
	var err error
	if s.first, err = c.members(ctx, t); err == nil && len(s.first) == 0 {
		err = c.noPodsError(ctx, t)
	}
	if err == nil {
		err = errors.Join(checkOwners(s.first), s.checkReady(s.first))
	}
	if err != nil {
		return nil, fmt.Errorf("kubernetes, namespace %s: %w", c.api.Namespace, err)
	}
	return s, nil
}

// Describe returns the names of the pods at the start, and of their leader.
func (s *Selection) Describe() (pods []string, leader string) {
	leader, _ = s.leaderOf(s.first) // Select has already checked the leader label
	return namesOf(s.first), leader
}

func checkOwners(pods []*kube.Pod) error {
	for _, p := range pods {
		if len(p.Metadata.OwnerReferences) == 0 {
			return fmt.Errorf("pod %s has no owner, so nothing would replace it: use a selector that leaves it out", p.Metadata.Name)
		}
	}
	return nil
}

// checkReady returns an error unless the workload is complete and ready, and has one leader.
func (s *Selection) checkReady(pods []*kube.Pod) error {
	for _, p := range pods {
		if !p.Ready() {
			return notReadyError(p)
		}
	}
	if len(pods) < len(s.first) {
		return fmt.Errorf("only %d of %d pods with %s exist", len(pods), len(s.first), s.theirs)
	}
	_, err := s.leaderOf(pods)
	return err
}

// leaderOf returns the one pod that has the leader label, or "" if no such label was given.
func (s *Selection) leaderOf(pods []*kube.Pod) (string, error) {
	if len(s.theirs.Leader) == 0 {
		return "", nil
	}
	label := formatLabels(s.theirs.Leader)
	leaders := slices.DeleteFunc(slices.Clone(pods), func(p *kube.Pod) bool { return p.Terminating() || !p.HasLabels(s.theirs.Leader) })
	switch len(leaders) {
	case 0:
		return "", fmt.Errorf("none of the pods %s has the leader label %s: compare with kubectl get pods --show-labels", podNames(pods), label)
	case 1:
		return leaders[0].Metadata.Name, nil
	}
	return "", fmt.Errorf("the pods %s all have the leader label %s: want exactly one, so select the pods of only one cluster or shard", podNames(leaders), label)
}

// Refuses implements [chaos.Refuser].
func (*Selection) Refuses(kind string) error {
	if how := chaos.Replacement(kind); how == chaos.Drained || how == chaos.RolledBy {
		return fmt.Errorf("%s is not available for the pods behind endpoints: use evict-pod or delete-pod", kind)
	}
	return nil
}

// Pods returns the current pods as a cluster, from whose nodes a fault chooses its targets. The fault is
// postponed while the workload is not ready, unless an overlapping fault is still replacing pods.
func (s *Selection) Pods(ctx context.Context) (bench.Cluster, error) {
	pods, err := s.list(ctx)
	if err != nil {
		return nil, err
	}
	if s.pending.Load() == 0 {
		err = s.checkReady(pods)
	}
	if err == nil {
		pods = slices.DeleteFunc(pods, (*kube.Pod).Terminating)
		_, err = s.leaderOf(pods)
	}
	if err != nil {
		return nil, notYet{err}
	}
	return s.snapshot(pods, false), checkOwners(pods)
}

func (s *Selection) list(ctx context.Context) ([]*kube.Pod, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	pods, err := s.members(ctx, s.theirs)
	if err != nil {
		return nil, readError("list the pods", err)
	}
	return pods, nil
}

// Rehearse returns an error if a fault could not be injected into the pods as they were at the start: a
// target does not exist, or a disruption budget forbids it. It only reads.
func (s *Selection) Rehearse(ctx context.Context, f chaos.Fault) error {
	return chaos.Suffers(f, func(f chaos.Fault) error {
		refused := func(how chaos.Replacement) bool { return s.Refuses(string(how)) != nil }
		if f.Needs() != chaos.CanReplace || slices.ContainsFunc(chaos.ReplacementsOf(f), refused) { // only pod replacements have a dry run; a command fault would really run
			return nil
		}
		_, err := f.Inject(ctx, chaos.Target{Cluster: s.snapshot(s.first, true), Rand: rand.New(rand.NewPCG(0, 0))})
		if err != nil {
			return fmt.Errorf("cannot inject %s into the pods with %s: %w", f, s.theirs, err)
		}
		return nil
	})
}

// pollInterval is how often the pods are listed while nines waits for a replacement.
const pollInterval = 250 * time.Millisecond

// awaitReplacements waits until the old pods are gone and the workload is ready, and describes what
// happened.
func (s *Selection) awaitReplacements(ctx context.Context, old []*kube.Pod, began time.Time) (string, error) {
	var gone time.Duration
	why := errors.New("the pods were not listed")
	for {
		pods, err := s.list(ctx)
		if err == nil {
			err = checkGone(old, pods)
		}
		if err == nil && gone == 0 {
			gone = time.Since(began)
		}
		if err == nil {
			err = s.checkReady(pods)
		}
		if err == nil {
			evidence := fmt.Sprintf("%s gone after %.1f s; all pods ready after %.1f s", podNames(old), gone.Seconds(), time.Since(began).Seconds())
			if leader, _ := s.leaderOf(pods); leader != "" {
				evidence += ", with " + leader + " as the leader"
			}
			return evidence, nil
		}
		if ctx.Err() == nil {
			why = err
		}
		if !sleep.For(ctx, pollInterval) {
			return "", fmt.Errorf("%w: %s", context.Cause(ctx), why.Error())
		}
	}
}

func checkGone(old, pods []*kube.Pod) error {
	for _, p := range old {
		if slices.ContainsFunc(pods, func(q *kube.Pod) bool { return q.Metadata.UID == p.Metadata.UID }) {
			return fmt.Errorf("pod %s is still terminating", p.Metadata.Name)
		}
	}
	return nil
}
