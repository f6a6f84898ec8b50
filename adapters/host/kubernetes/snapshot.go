package kubernetes

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"nines/adapters/host/kube"
	"nines/bench"
	"nines/chaos"
)

// A snapshot presents the pods of a [Selection] at one moment as a cluster, with one node per pod. Each
// fault injection takes a new snapshot.
type snapshot struct {
	selection *Selection
	pods      []*kube.Pod
	dryRun    bool // check faults, but do not inject them
}

// A ledSnapshot is a snapshot whose leader is known.
type ledSnapshot struct {
	snapshot
	leader string
}

// snapshot presents pods as a cluster. The caller must have checked their leader label.
func (s *Selection) snapshot(pods []*kube.Pod, dryRun bool) bench.Cluster {
	all := snapshot{s, pods, dryRun}
	if leader, _ := s.leaderOf(pods); leader != "" {
		return ledSnapshot{all, leader}
	}
	return all
}

func (s snapshot) Nodes() []string { return namesOf(s.pods) }
func (snapshot) Close() error      { return nil }

func (snapshot) Dial(context.Context, string, uint64) (bench.Client, error) {
	return nil, errors.ErrUnsupported
}

func (s snapshot) pod(name string) *kube.Pod { return s.pods[slices.Index(s.Nodes(), name)] }

// Address implements [chaos.Addresser].
func (s snapshot) Address(name string) string { return s.pod(name).Status.PodIP }

// Excuse implements [chaos.Excuser].
func (snapshot) Excuse(lacks chaos.Caps) error {
	if lacks != chaos.CanLead {
		return nil
	}
	return errors.New("the leader is unknown: add --leader-label with the label that only the leader's pod has, such as role=master")
}

// Status implements [bench.Inspector].
func (s ledSnapshot) Status(name string) bench.Status {
	return bench.Status{Up: name == s.leader || s.pod(name).Ready(), Leader: s.leader}
}

// Replace implements [chaos.Replacer].
func (s snapshot) Replace(ctx context.Context, how chaos.Replacement, names []string) (func(context.Context) (string, error), error) {
	var old []*kube.Pod
	for _, name := range names {
		old = append(old, s.pod(name))
	}
	in := s.selection
	if err := in.Refuses(string(how)); err != nil {
		return nil, err
	}
	if err := in.admit(ctx, how, old); err != nil || s.dryRun {
		return func(context.Context) (string, error) { return "checked", nil }, err
	}
	began := time.Now()
	if err := in.disrupt(ctx, how, old); err != nil {
		return nil, err
	}
	in.pending.Add(1)
	complete := sync.OnceFunc(func() { in.pending.Add(-1) })
	return func(ctx context.Context) (string, error) {
		defer complete()
		return in.awaitReplacements(ctx, old, began)
	}, nil
}
