package kubernetes

import (
	"errors"
	"fmt"
	"slices"

	"nines/chaos"
	"nines/results"
)

// Excuse implements [chaos.Excuser].
func (s *Site) Excuse(lacks chaos.Caps) error {
	const missing = "need Chaos Mesh, which is not installed or which you lack the RBAC permissions to use"
	switch {
	case lacks&chaos.CanMember != 0:
		return results.ErrInPods
	case lacks&chaos.CanHostDown != 0:
		return errors.New("host-down is not available for pods: use the sandbox or ssh host")
	case lacks&chaos.CanKill != 0:
		return s.withPrivilegedHint("a pod's disk keeps writes that were not fsynced")
	case lacks&(chaos.CanLink|chaos.CanLead) != 0 && !slices.Contains(s.mesh, networkChaos):
		return s.withPrivilegedHint("network faults between pods " + missing)
	case lacks&chaos.CanDisk != 0 && !s.createdPods():
		return errors.New("disk faults are not injected into existing pods")
	case lacks&chaos.CanDisk != 0 && !slices.Contains(s.mesh, ioChaos):
		return s.withPrivilegedHint("disk faults in pods " + missing)
	case lacks&chaos.CanReplace != 0 && !s.persistent:
		return errors.New("a replaced pod would lose its data: use a persistent volume, such as volume: 1Gi")
	}
	return nil
}

// Refuses implements [chaos.Refuser].
func (s *Site) Refuses(kind string) error {
	if slices.Contains([]string{"reorder", "hold-back", "swizzle", "reset", "stall", "disk-full"}, kind) {
		return s.withPrivilegedHint("Chaos Mesh has no equivalent of " + kind)
	}
	return nil
}

// createdPods reports whether nines created the pods for this trial.
func (s *Site) createdPods() bool { return s.set == s.name }

// withPrivilegedHint returns the reason for an unsupported fault as an error. It suggests privileged
// pods if nines created the pods.
func (s *Site) withPrivilegedHint(why string) error {
	if !s.createdPods() {
		return errors.New(why)
	}
	return fmt.Errorf("%s; nines injects this fault itself with the setting privileged: true", why)
}
