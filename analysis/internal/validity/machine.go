package validity

import (
	"fmt"
	"math"
	"slices"
	"time"

	"nines/analysis/internal/flaws"
	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/analysis/internal/speed"
	"nines/results"
)

// busy checks the load generator's utilization. A saturated generator cannot send on time.
func (t *trial) busy(u *results.Usage) Gate {
	share := u.Generator.Seconds() / t.End.Seconds()
	return gate(GateBusy, share <= busyShare,
		fmt.Sprintf("The load generator was busy for %.1f%% of the time. The threshold is %.0f%%. Together with the nodes, it used %.0f%% of %d cores.",
			100*share, 100*busyShare, 100*number.Ratio(t.Facts.CPU.Seconds(), t.End.Seconds()*float64(u.Cores)), u.Cores),
		"The load generator is at its limit. Lower "+rateToLower(&t.Facts)+", or use load agents.")
}

// collector checks the garbage collector's pauses. They stop the load generator and in-process nodes
// alike, and must not be mistaken for stalls of the system.
func (t *trial) collector(u *results.Usage) Gate {
	bound := time.Duration(lagShare * float64(t.Facts.Deadline))
	return gate(GatePauses, u.PauseMax <= bound,
		fmt.Sprintf("The garbage collector paused nines %d times, for %v in total and at most %v at once. The threshold is %v.", u.Pauses, u.PauseTotal.Round(time.Microsecond), u.PauseMax.Round(time.Microsecond), bound),
		t.relieveMachine())
}

// noise checks competition for CPU time. It fails the trial if the load was late too, and otherwise
// warns.
//
// The three signals differ in what they can affect. CPU pressure counts the trial's own threads, and the
// hypervisor stops the load generator together with the nodes, so the send lag measures the stalls of
// both. Other processes can also delay the nodes alone, which only their latency shows.
func (t *trial) noise(m *results.Noise, punctual bool, late *lateness) (Gate, scope) {
	stalled := m.Stalled.Seconds() / t.End.Seconds()
	steal := CPUShare(m, m.Steal, t.End)
	others := CPUShare(m, m.Others, t.End)
	saw := fmt.Sprintf("Other processes used %.1f%% of the CPU time (threshold %.0f%%), the hypervisor took %.1f%% (threshold %.0f%%), and a thread was waiting for a CPU %.1f%% of the time (threshold %.0f%%).",
		100*others, 100*MaxOthersCPU, 100*steal, 100*stealShare, 100*stalled, 100*stalledShare)
	do := t.relieveMachine()
	switch {
	case t.Facts.Shared != nil && steal <= stealShare:
		saw, do = saw+" The other trials of this run count as other processes.", "Lower --jobs."
	case others > MaxOthersCPU:
	case steal > stealShare:
		saw, do = saw+" The host of this virtual machine is busy.", "Repeat the trial, or use dedicated CPU cores."
	case stalled > stalledShare:
		saw, do = saw+" The trial's own threads competed for the CPU.", "Lower "+rateToLower(&t.Facts)+", or use more CPU cores."
	}
	g := gate(GateNoise, others <= MaxOthersCPU && steal <= stealShare && stalled <= stalledShare, saw, do)
	if punctual {
		g = warned(g)
	}
	return g, func(p *metricPeriod) []flaws.Impact {
		out := slices.Concat(late.all(p), flaws.ByFraction(steal, flaws.LatencyGroups()...))
		if t.Facts.Arrivals == record.ClosedLoop { // closed-loop throughput depends on the available CPU time
			out = append(out, flaws.ByFraction(steal+others, flaws.Throughput)...)
		}
		if others > MaxOthersCPU {
			baseline := speed.OfSuccessful(&late.measured.Steady.Response)
			delay := baseline.P99
			if math.IsNaN(float64(delay)) {
				delay = baseline.Max
			}
			out = slices.Concat(out, flaws.Unbounded(flaws.LatencyGroups()...), flaws.ByTime(2*min(delay, p.length()), flaws.Downtime, flaws.Duration))
		}
		return out
	}
}

const gateServerCPU = "server CPU"

// checkServerCPU warns if servers had to recover from a fault on saturated CPUs. It never fails the trial, because an
// outage that consists of a timeout is as long on any machine. checkShared covers concurrent trials.
func (t *trial) checkServerCPU(c *checklist) {
	if !t.Kind().HasLocalServers() || t.Facts.Shared != nil || len(t.Spans) == 0 || !t.Facts.SaturatedCPUs() {
		return
	}
	m := t.Facts.Usage.Machine
	stalled := min(1, m.Stalled.Seconds()/t.End.Seconds())
	saw := fmt.Sprintf("A thread was waiting for a CPU %.0f%% of the time, so the servers may have recovered more slowly than on dedicated machines.", 100*stalled)
	do := "Lower " + rateToLower(&t.Facts) + ", use more CPU cores, or run the nodes on other machines with --hosts."
	if t.Kind().OnPrivateCopy() {
		do = "Lower " + rateToLower(&t.Facts) + ", or use more CPU cores."
	}
	c.add(warning(gateServerCPU, false, saw, do), func(p *metricPeriod) []flaws.Impact {
		if p.kind == beforeFaults {
			return nil
		}
		return flaws.ByFraction(stalled, flaws.Downtime, flaws.Duration, flaws.Recovery)
	})
}

const gateQuota = "exact quota"

// checkQuota fails if a node may have had much less CPU time than its quota, for longer than a request may take. That
// can overload a server which a container's limit would not.
func (t *trial) checkQuota(c *checklist) {
	u := t.Facts.Usage
	if u == nil || u.Servers == nil || u.Servers.Inexact <= t.Facts.Deadline {
		return
	}
	saw := fmt.Sprintf("For %v, the signals that enforced a CPU quota cost more than the quota, because each wakes every thread of the server.", u.Servers.Inexact)
	do := "Run nines in a writable cgroup, as with systemd-run --user --scope -p Delegate=yes, or raise the quota."
	c.add(gate(gateQuota, false, saw, do), func(p *metricPeriod) []flaws.Impact {
		if p.kind == beforeFaults && t.Facts.CPULimit == 0 {
			return nil
		}
		return flaws.Unbounded(slices.Concat(flaws.WorkloadGroups(), flaws.OutageGroups())...)
	})
}

// MaxOthersCPU is the fraction of the CPU time that other processes may use before it is reported.
const MaxOthersCPU = 0.1

// CPUShare returns used as a fraction of the CPU time that all cores of the machine have in a period.
func CPUShare(m *results.Noise, used, period time.Duration) float64 {
	return used.Seconds() / (period.Seconds() * float64(max(1, m.Cores)))
}
