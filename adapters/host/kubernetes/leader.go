package kubernetes

import (
	"context"
	"time"

	"nines/adapters/host/kube"
	"nines/internal/sleep"
)

// WatchLeader invokes the callback for the pod that has the leader label, and for each pod that gets the
// label later, until ctx is done. A new pod with the old leader's name counts as an election too.
func (s *Selection) WatchLeader(ctx context.Context, elected func(pod string)) {
	var leader string // UID of the leader's pod
	for ctx.Err() == nil {
		labelled := make(map[string]bool) // by UID; the old leader may keep the label for some time
		// A failed watch is restarted. Its error can be ignored, because each fault lists the pods
		// itself and reports API errors.
		_ = s.api.Watch(ctx, s.theirs.String()+","+formatLabels(s.theirs.Leader), func(p *kube.Pod, gone bool) {
			uid := p.Metadata.UID
			if !gone && !labelled[uid] && uid != leader && !p.Terminating() && !isBystander(p) {
				leader = uid
				elected(p.Metadata.Name)
			}
			labelled[uid] = !gone
		})
		sleep.For(ctx, time.Second)
	}
}
