package declared

import (
	"errors"
	"fmt"
	"slices"

	"nines/adapters/host"
	"nines/adapters/replica"
	"nines/bench"
	"nines/bench/run/setup"
	"nines/bench/run/virtualtime"
	"nines/chaos"
)

// A duplicateDetector checks one system before its trials. Trials with the same settings and conditions share one check. The zero
// value is ready for use.
type duplicateDetector struct{ doubts map[variant]error }

type variant struct {
	settings string
	under    DedupConditions
}

// CheckDedup is like the function [CheckDedup], under the conditions of a trial.
func (d *duplicateDetector) Check(open replica.Open, x *setup.Spec, w *host.World) error {
	if !x.Ready.Guarantees.Led() {
		return errors.New("nines can test that only in a system with one leader")
	}
	if d.doubts == nil {
		d.doubts = make(map[variant]error)
	}
	v := variant{fmt.Sprint(x.Settings), conditionsOf(x, w)}
	if _, checked := d.doubts[v]; !checked {
		d.doubts[v] = onClockOf(x, func() error { return CheckDedup(open, w.Timing, v.under) })
	}
	return d.doubts[v]
}

func conditionsOf(x *setup.Spec, w *host.World) DedupConditions {
	batch := w.Batch
	if batch.SnapshotEvery > 0 {
		batch.SnapshotEvery, batch.Trailing = 4, 2 // so that the few commands of a check reach a snapshot
	}
	return DedupConditions{
		Nodes:     len(w.Nodes),
		CAS:       x.Workload.CAS(),
		Txns:      x.Workload.Txns(),
		Failovers: len(x.Faults()) > 0,
		Restarts:  slices.ContainsFunc(x.Faults(), restarts) || x.NeedsAny(chaos.CanMember),
		Batch:     batch,
		OwnFiles:  x.Ready.OwnFiles,
	}
}

func restarts(f chaos.Fault) bool {
	return slices.ContainsFunc(chaos.KindsOf(f), func(kind string) bool { return bench.FaultClassOf(kind).Restart != "" })
}

// onClockOf runs a check in virtual time only if the trial does, because not every system can.
func onClockOf(x *setup.Spec, check func() error) error {
	if !x.Virtual() {
		return check()
	}
	bubble := virtualtime.Bubble{Timeout: virtualtime.DefaultTimeout, FullTimeout: true}
	return bubble.Do(check)
}
