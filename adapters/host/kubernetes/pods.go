package kubernetes

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"nines/adapters/host/kube"
	"nines/internal/sleep"
)

// watch follows the pods with a label. Servers end a watch now and then, and a new one does not report
// the pods that were deleted in between, so those are found with a list.
func (s *Site) watch(ctx context.Context, label string) {
	const shortest, longest = 100 * time.Millisecond, 2 * time.Second
	known := make(map[string]*kube.Pod)
	update := func(p *kube.Pod, gone bool) {
		if !slices.Contains(slices.Collect(maps.Values(s.pods)), p.Metadata.Name) && !strings.HasPrefix(p.Metadata.Name, s.name) {
			return // another pod with the same labels, such as that of a backup Job
		}
		if known[p.Metadata.Name] = p; gone {
			delete(known, p.Metadata.Name)
		}
		s.updatePod(p, gone)
	}
	for delay := shortest; ctx.Err() == nil; delay = min(2*delay, longest) {
		began := time.Now()
		deleted, err := s.deleted(ctx, label, known)
		for _, p := range deleted {
			update(p, true)
		}
		if err == nil {
			err = s.api.Watch(ctx, label, update)
		}
		if err != nil && ctx.Err() == nil {
			s.log(s.places[0].Name, "cannot watch the pods: "+err.Error())
		}
		if time.Since(began) > longest {
			delay = shortest
		}
		sleep.For(ctx, delay)
	}
}

// deleted returns the known pods that no longer exist.
func (s *Site) deleted(ctx context.Context, label string, known map[string]*kube.Pod) (map[string]*kube.Pod, error) {
	if len(known) == 0 {
		return nil, nil
	}
	existing, err := (&Cluster{api: s.api}).pods(ctx, label)
	if err != nil {
		return nil, err
	}
	gone := maps.Clone(known)
	for _, p := range existing {
		delete(gone, p.Metadata.Name)
	}
	return gone, nil
}

// updatePod records the new state of a pod.
func (s *Site) updatePod(p *kube.Pod, gone bool) {
	name := p.Metadata.Name
	s.mu.Lock()
	before := s.seen[name]
	runs := !gone && p.Running() && (before == nil || !before.Running() || before.Metadata.UID != p.Metadata.UID)
	if runs {
		s.runningSince[name] = time.Now()
	}
	s.seen[name] = p
	if gone {
		delete(s.seen, name)
	}
	close(s.changed)
	s.changed = make(chan struct{})
	s.mu.Unlock()
	for node, pod := range s.pods {
		switch {
		case pod != name:
		case gone:
			s.log(node, fmt.Sprintf("pod %s is gone", name))
		case runs:
			s.log(node, fmt.Sprintf("pod %s is running on %s at %s", name, p.Spec.NodeName, p.Status.PodIP))
		}
	}
}

// await waits until the predicate returns true. The predicate runs with s.mu held, after each pod
// change.
func (s *Site) await(ctx context.Context, is func() bool) error {
	for {
		s.mu.Lock()
		ok, news := is(), s.changed
		s.mu.Unlock()
		if ok {
			return nil
		}
		select {
		case <-news:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}
