package assembly

import (
	"fmt"
	"slices"

	"nines/bench/run/setup"
	"nines/chaos"
)

// CheckApplicable returns why a trial will skip a fault, as far as that is known without a cluster.
func CheckApplicable(p Trial, f chaos.Fault) error {
	host := HostFor(p)
	system, err := SystemOf(p.System)
	if err != nil {
		return err
	}
	return chaos.Suffers(f, func(f chaos.Fault) error {
		if !host.Injects(f) {
			return fmt.Errorf("host %s cannot inject it", host.Name)
		}
		if host.Shared { // commands and pod faults do not depend on the system
			return nil
		}
		if host.Name == setup.Host {
			if err := setup.InProcess(p.Scenario, system.Caps).Refusal(f.Needs()); err != nil {
				return err
			}
		}
		if lacks := system.Caps.Lacks(f.Needs()); lacks != 0 {
			return fmt.Errorf("%s does not support %s", system.Name, lacks)
		}
		if point := chaos.PointOf(f); point != "" && !slices.Contains(system.Points, point) {
			return fmt.Errorf("%s has no failpoint %s", system.Name, point)
		}
		return nil
	})
}
