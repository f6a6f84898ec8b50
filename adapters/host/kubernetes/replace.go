package kubernetes

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"nines/adapters/host/kube"
	"nines/chaos"
)

// Replace implements [chaos.Replacer].
func (s *Site) Replace(ctx context.Context, how chaos.Replacement, nodes []string) (func(context.Context) (string, error), error) {
	old, err := s.currentPods(nodes)
	if err == nil {
		err = s.disrupter.admit(ctx, how, old)
	}
	if err != nil {
		return nil, err
	}
	began := time.Now()
	switch how {
	case chaos.Deleted, chaos.ForceDeleted, chaos.Evicted:
		err = s.disrupter.disrupt(ctx, how, old)
	case chaos.Drained:
		if err = s.drain(ctx, old); err != nil {
			err = errors.Join(err, s.undrain(ctx, old))
		}
	case chaos.RolledBy: // trigger a rollout by changing an annotation, as kubectl rollout restart does
		at := kube.Object{"annotations": kube.Object{"kubectl.kubernetes.io/restartedAt": began.Format(time.RFC3339Nano)}}
		err = s.api.Merge(ctx, kube.StatefulSets, s.set, kube.Object{"spec": kube.Object{"template": kube.Object{"metadata": at}}})
	default:
		err = fmt.Errorf("unknown pod replacement method %s", how)
	}
	if err != nil {
		return nil, err
	}
	return func(ctx context.Context) (string, error) {
		if how == chaos.Drained {
			if err := s.undrain(ctx, old); err != nil {
				return "", err
			}
		}
		return s.waitForReplacements(ctx, nodes, old, began)
	}, nil
}

// currentPods returns the pods of nodes, as the watch last saw them.
func (s *Site) currentPods(nodes []string) (pods []*kube.Pod, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, n := range nodes {
		p := s.seen[s.pods[n]]
		if p == nil {
			return nil, notYet{fmt.Errorf("pod %s does not exist", s.pods[n])}
		}
		pods = append(pods, p.AnyVersion())
	}
	return pods, nil
}

// waitForReplacements waits until a new pod is ready in place of each old one, and describes when and
// where each one started.
func (s *Site) waitForReplacements(ctx context.Context, nodes []string, old []*kube.Pod, began time.Time) (string, error) {
	var did []string
	var why string
	err := s.await(ctx, func() bool {
		did = nil
		for i, n := range nodes {
			name := s.pods[n]
			switch p := s.seen[name]; {
			case p == nil:
				why = "pod " + name + " has not been created again"
			case p.Metadata.UID == old[i].Metadata.UID:
				why = "pod " + name + " has not been replaced"
			case !p.Ready():
				reason, _ := p.WaitingReason()
				why = "the new pod " + name + " is not ready: " + cmp.Or(reason, "no reason reported")
			default:
				did = append(did, fmt.Sprintf("%s had a new pod after %.2f s, on %s", n, s.runningSince[name].Sub(began).Seconds(), p.Spec.NodeName))
			}
		}
		return len(did) == len(nodes)
	})
	if err != nil {
		return "", fmt.Errorf("%w: %s", err, why)
	}
	return strings.Join(did, "; "), nil
}
