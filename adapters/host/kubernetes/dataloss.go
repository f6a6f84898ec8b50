package kubernetes

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"nines/adapters/host/kube"
	"nines/chaos"
)

// An ending is what a fault ends: a whole pod, or only its server.
type ending func(*kube.Pod) (loss string)

// CheckDataLoss returns the selected pods that one of the faults would leave without their data. It fails if there
// are any, unless [Cluster.AcceptDataLoss] is set. All pods count, because any may be a target later. It only reads.
func (c *Cluster) CheckDataLoss(ctx context.Context, t *Theirs, faults []chaos.Fault) (losing []string, err error) {
	pods, err := c.members(ctx, t)
	if err != nil {
		return nil, fmt.Errorf("kubernetes, namespace %s: %w", c.api.Namespace, err)
	}
	for _, f := range faults {
		var ends ending
		switch {
		case f.Needs()&chaos.CanReplace != 0:
			ends = (*kube.Pod).LossOnReplacement
		case f.Needs()&(chaos.CanCrash|chaos.CanStop) != 0 && t.Program != "":
			ends = (*kube.Pod).LossOnRestart
		default:
			continue
		}
		if err := c.guardData(pods, ends); err != nil {
			return nil, fmt.Errorf("cannot inject %s into the pods with %s: %w", f, t, err)
		}
		for _, p := range pods {
			if ends(p) != "" && !slices.Contains(losing, p.Metadata.Name) {
				losing = append(losing, p.Metadata.Name)
			}
		}
	}
	return losing, nil
}

// guardData returns an error if a user's pod would lose its data, unless that is accepted. Each injection
// asks again, because a pod's replacement can have other volumes.
func (c *Cluster) guardData(pods []*kube.Pod, ends ending) error {
	var losses []string
	for _, p := range pods {
		if why := ends(p); why != "" {
			losses = append(losses, fmt.Sprintf("pod %s would lose its data, because %s", p.Metadata.Name, why))
		}
	}
	if losses == nil || c.AcceptDataLoss {
		return nil
	}
	return fmt.Errorf("%s: to accept that, add --accept-data-loss", strings.Join(losses, "; "))
}
