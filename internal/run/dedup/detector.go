package dedup

import (
	"slices"

	"nines/adapters/host"
	"nines/adapters/replica"
	"nines/chaos"
	"nines/internal/base/faultkind"
	"nines/internal/run/setup"
	"nines/internal/run/virtualtime"
)

// Detector returns a [setup.System.Adjust] that turns resending off unless the system passes [Check]. Trials with the
// same conditions share one check. warn gets the reason of the first check that fails.
func Detector(open replica.Open, warn func(reason error)) func(*setup.Spec, *host.World) {
	passed := make(map[Conditions]bool)
	warned := false
	return func(x *setup.Spec, w *host.World) {
		under := conditionsOf(x, w)
		if _, checked := passed[under]; !checked {
			err := onClockOf(x, func() error { return Check(open, w.Timing, under) })
			passed[under] = err == nil
			if err != nil && !warned {
				warned = true
				warn(err)
			}
		}
		w.Server.AtMostOnce = !passed[under]
	}
}

func conditionsOf(x *setup.Spec, w *host.World) Conditions {
	batch := w.Batch
	if batch.SnapshotEvery > 0 {
		batch.SnapshotEvery, batch.Trailing = 4, 2 // so that the few commands of a check reach a snapshot
	}
	return Conditions{
		Nodes:     len(w.Nodes),
		CAS:       x.Workload.CAS(),
		Txns:      x.Workload.Txns(),
		Failovers: len(x.Faults()) > 0,
		Restarts:  slices.ContainsFunc(x.Faults(), restarts) || x.NeedsAny(chaos.CanMember),
		Batch:     batch,
	}
}

func restarts(f chaos.Fault) bool {
	return slices.ContainsFunc(chaos.KindsOf(f), func(kind string) bool { return faultkind.ClassOf(kind).Restart != "" })
}

// onClockOf runs a check in virtual time only if the trial does, because not every system can.
func onClockOf(x *setup.Spec, check func() error) error {
	if !x.Virtual() {
		return check()
	}
	bubble := virtualtime.Bubble{Timeout: virtualtime.DefaultTimeout, FullTimeout: true}
	return bubble.Do(check)
}
