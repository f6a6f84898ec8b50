package assembly

import (
	"errors"
	"fmt"

	"nines/adapters/existing/footprint"
	"nines/adapters/existing/messaging"
	"nines/bench/run/registry"
	"nines/bench/run/setup"
)

// checkReadOnly validates the settings that limit writes, and rejects a read-only trial that would write.
func (x *Spec) checkReadOnly() error {
	if value := x.Settings[setup.AcceptUnknownQuota]; value != "" && value != "true" && value != "false" {
		return fmt.Errorf("%s: %q: want true or false", setup.AcceptUnknownQuota, value)
	}
	switch value := x.Settings[registry.ReadOnly]; {
	case value == "" || value == "false":
		return nil
	case value != "true":
		return fmt.Errorf("%s: %q: want true or false", registry.ReadOnly, value)
	case !x.Host().Shared:
		return errors.New("read-only is for an existing cluster: add --endpoints")
	case !x.Scenario.Load.None():
		return errors.New("read-only sends only probes: set load.rate to 0, or remove read-only")
	case setup.HasMessages(x.Scenario):
		return errors.New("the workload messages publishes, and read-only does not: remove one of them")
	case x.Scenario.Probes.Once:
		return errors.New("probes.once counts lost writes, and read-only sends none: remove one of them")
	}
	return nil
}

// WriteVolume returns what the trial writes to an existing cluster, apart from a closed-loop load, whose
// rate is unknown. ok is false if it writes to none.
func (x *Spec) WriteVolume() (v footprint.Volume, ok bool) {
	s := x.Scenario
	probes := s.Probes.Rate * float64(len(x.Nodes)) / 2
	if setup.HasMessages(s) { // every probe publishes
		v = footprint.Volume{Rate: 2*probes + x.Facts().Rate, Queue: messaging.MaxBacklogBytes, ValueSize: int(s.Workload.ValueSize)}
		return v, x.shared()
	}
	v = footprint.Volume{
		Cost: x.Adapter.Footprint, Rate: probes + x.Facts().Rate*(1-s.Workload.Reads), Keys: uint64(len(x.Nodes) * max(1, len(x.Shards()))), ValueSize: int(s.Workload.ValueSize),
	}
	v.Keys++ // the key that checks the permission to write
	if s.Probes.Once {
		v.NewKeys = probes
	}
	if !s.Load.None() || s.Workload.Preload {
		v.Keys += s.Workload.Keys
	}
	switch {
	case s.Workload.Preload:
		v.Unpaced = s.Workload.Keys
	case !s.Load.None() && x.Facts().Rate == 0:
		const closedLoop = 10_000 // about what a closed loop writes between two readings of the quota, at most
		v.Unpaced = closedLoop
	}
	return v, x.shared() && !x.ReadOnly()
}

// NeedsQuotaGuard reports whether the trial could bring an existing cluster closer to its quota.
func (x *Spec) NeedsQuotaGuard() bool {
	v, writes := x.WriteVolume()
	return writes && (!x.Scenario.Load.None() || !v.Negligible())
}

// AcceptsUnknownQuota reports whether the trial may write although the quota cannot be read: the user has said so, or
// its load only overwrites a few keys in place.
func (x *Spec) AcceptsUnknownQuota() bool {
	v, _ := x.WriteVolume()
	return x.Settings[setup.AcceptUnknownQuota] == "true" || v.Negligible() && !v.Revisions && x.Workload.Overwrites()
}
