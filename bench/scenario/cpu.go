package scenario

import (
	"time"

	"nines/bench"
	"nines/chaos"
	"nines/internal/quantity"
)

// CPU is the CPU time that the nodes get, and what their work costs in virtual time. The zero value sets no limit, and
// leaves CPU time free there.
type CPU struct {
	Limit float64 // quota of every node in CPUs, or 0 for none

	Model string // the preset that supplies the costs which are not given, or ""
	// The costs of the model of CPU time. It applies if any is above 0.
	PerMessage, PerRequest, PerKiB, PerCommand, PerDependency time.Duration
}

// goTCP is the preset with the costs of a Go server that has TCP connections to its peers, and serves its clients over
// HTTP. go run ./testbed/cpucosts measures them, and docs/hosts.md has the machines.
const goTCP = "go-tcp"

const (
	goTCPPerMessage    = 4900 * time.Nanosecond
	goTCPPerRequest    = 24 * time.Microsecond
	goTCPPerKiB        = 90 * time.Nanosecond
	goTCPPerCommand    = 1800 * time.Nanosecond
	goTCPPerDependency = 680 * time.Nanosecond
)

func (c *CPU) hasCosts() bool {
	return max(c.PerMessage, c.PerRequest, c.PerKiB, c.PerCommand, c.PerDependency) > 0
}

// CPUModelFields returns the paths of the fields that define the model of CPU time.
func CPUModelFields() []string {
	return []string{"cpu.model", "cpu.per_message", "cpu.per_request", "cpu.per_kib", "cpu.per_command", "cpu.per_dependency"}
}

// costField declares one cost of the model.
func (c *CPU) costField(name, about string, p *time.Duration, preset time.Duration) field {
	fromPreset := func() bool {
		if c.Model == goTCP {
			*p = preset
		}
		return c.Model == goTCP
	}
	return field{
		name:      name,
		about:     about,
		codec:     unless(func() bool { return *p == 0 && c.Model == "" }, duration(p, 0)),
		byDefault: is(p, 0).derivedBy(fromPreset).or("the preset's"),
	}
}

func cpuFields(c *CPU) []field {
	quota := bounds{bench.MinQuota, bench.MaxQuota}
	cpus := numberFrom(quantity.CPUs, &c.Limit, quota).describedAs("number of CPUs", anyOf(quota.schema("number"), matching(`^`+decimalPattern+` *m$`)))
	return []field{{
		name: "limit",
		about: "CPU quota of every node for the whole trial, in CPUs, such as `0.5` or `500m`. The fault `throttle` can lower it " +
			"for a time.",
		otherNames: "quota cpus cores limits",
		codec:      unlessZero(&c.Limit, cpus),
		byDefault:  is(&c.Limit, 0).called("unlimited"),
		condition:  true,
	}, {
		name: "model",
		about: "Model the CPU time of in-process nodes in virtual time, with the costs of this preset. `go-tcp` has the " +
			"measured costs of a Go server on TCP and HTTP. Without a preset, any cost above 0 enables the model.",
		otherNames: "preset",
		codec:      unlessZero(&c.Model, oneOf(&c.Model, "preset", goTCP)),
		byDefault:  is(&c.Model, "").called("none"),
	},
		c.costField("per_message", "Modeled CPU time to send a message to another node, and again to receive it.", &c.PerMessage, goTCPPerMessage),
		c.costField("per_request", "Modeled CPU time to receive and answer a client's request. Forwarding it to the leader costs two messages.", &c.PerRequest, goTCPPerRequest),
		c.costField("per_kib", "Additional modeled CPU time for each 1,024 bytes of a message or request.", &c.PerKiB, goTCPPerKiB),
		c.costField("per_command", "Modeled CPU time to log and apply a command, at each node that applies it.", &c.PerCommand, goTCPPerCommand),
		c.costField("per_dependency", "Modeled CPU time for one lookup or update in an index of dependencies, or to take one lock.", &c.PerDependency, goTCPPerDependency),
	}
}

// cpuRefusal returns why the scenario cannot pause or throttle a system in-process, if that is needed.
func cpuRefusal(s *Scenario, e *SystemEntry, on *HostEntry, needs chaos.Caps) error {
	if inProcess := !on.RealTime && on.Systems == nil; !inProcess {
		return nil
	}
	return chaos.CPUCluster{System: e.Caps, Virtual: s.Time == Virtual, Modeled: s.CPU.hasCosts()}.Refusal(needs)
}

// checkLimit rejects the limit of a resource that some system would run without, because the results would state it all
// the same. needs is the capability of the fault that sets such a limit.
func (d *decoder) checkLimit(s *Scenario, path string, isSet bool, resource string, needs chaos.Caps) {
	if !isSet || d.checked || !d.ok(path, "host") {
		return
	}
	for _, y := range s.Cast() {
		e := d.cat.system(y.Name)
		on := d.cat.hostOf(s.Host, e)
		if e == nil || on == nil {
			continue
		}
		if err := cpuRefusal(s, e, on, needs); err != nil {
			d.failf(path, "it cannot apply to %s: %w", y.Label, err)
			return
		}
		if e.Caps&on.Caps&needs == 0 {
			d.failf(path, "host %s cannot limit the %s of %s: remove it, or run real servers on the host sandbox or ssh", on.Name, resource, y.Label)
			return
		}
	}
}
