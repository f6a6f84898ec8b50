package scenario

import (
	"nines/chaos"
	"nines/internal/base/faultkind"
)

// CPU is the CPU time that the nodes get. The zero value sets no limit.
type CPU struct {
	Limit float64 // quota of every node in CPUs, or 0 for none
}

func cpuFields(c *CPU) []field {
	return []field{{
		name: "limit",
		about: "CPU quota of every node for the whole trial, in CPUs, such as `0.5`. The fault `throttle` can lower it " +
			"for a time.",
		otherNames: "quota cpus cores limits",
		codec:      unlessZero(&c.Limit, number(&c.Limit, bounds{faultkind.MinQuota, faultkind.MaxQuota})),
		byDefault:  is(&c.Limit, 0).called("unlimited"),
		condition:  true,
	}}
}

// checkCPULimit rejects a limit that some system would run without, because the results would state it all the same.
func (d *decoder) checkCPULimit(s *Scenario) {
	if s.CPU.Limit == 0 || !d.ok("cpu.limit", "host") {
		return
	}
	for _, y := range s.Cast() {
		e := d.cat.system(y.Name)
		on := d.cat.hostOf(s.Host, e)
		if e == nil || on == nil {
			continue
		}
		if e.Caps&on.Caps&chaos.CanThrottle == 0 {
			d.failf("cpu.limit", "host %s cannot limit the CPU time of %s: remove it, or run real servers on the host sandbox or ssh", on.Name, y.Label)
			return
		}
	}
}
