package analysis

import (
	"fmt"
	"math"
	"slices"

	"nines/bench"
	"nines/internal/base/humanize"
	"nines/results"
)

// Load agents have their own clocks. Their samples are converted to the trial's clock with a known
// maximum error per agent. Any analysis that depends on the order of operations widens each operation by
// that error at both ends, so that no operation wrongly appears to precede another.

// withClockErrors returns the trial with its operations widened by their agents' clock errors.
func (t *trial) withClockErrors() *trial {
	if !t.severalClocks() {
		return t
	}
	longer := *t
	longer.Samples = slices.Clone(t.Samples)
	widenByClockError(longer.Samples, t.Facts.Agents)
	return &longer
}

func (t *trial) severalClocks() bool { return len(t.Facts.Agents) > 0 }

// widenByClockError moves each operation's start earlier and its end later by its agent's clock error.
func widenByClockError(ops []bench.Sample, by []results.Agent) {
	for i := range ops {
		s := &ops[i]
		if s.Agent == 0 || int(s.Agent) > len(by) || s.Sent == bench.Never {
			continue
		}
		off := by[s.Agent-1].Error
		s.Sent -= off
		if s.Done != bench.Never {
			s.Done += off
		}
	}
}

// GateAgents names the validity check that all load agents sent their part of the load on time.
const GateAgents = "load agents"

// agentImbalance is the fraction by which one agent's load may be smaller than another's. Requests near
// the ends of the measured period may fall on either side.
const agentImbalance = 0.01

// agentsGate checks the load agents. ok is false if there were none.
func (t *trial) agentsGate() (g Gate, ok bool) {
	all := t.Facts.Agents
	if !t.severalClocks() {
		return Gate{}, false
	}
	bound := ms(LagBound(t.Facts.Deadline))
	lags := t.agentLags()
	least, most := all[0].Offered, all[0].Offered
	for _, a := range all {
		least, most = min(least, a.Offered), max(most, a.Offered)
	}
	var wrong []string
	var lag, late, off MS // maxima over all agents
	for i, a := range all {
		complain := func(what string, args ...any) {
			wrong = append(wrong, fmt.Sprintf("agent %d %s", i+1, fmt.Sprintf(what, args...)))
		}
		if t.Facts.Arrivals != closedLoop && float64(a.Offered)+2 < (1-agentImbalance)*float64(most) {
			complain("had %d requests while another had %d", a.Offered, most)
		}
		if ms(a.Late) > bound {
			complain("began %s late", humanize.Millis(ms(a.Late)))
		}
		if lags[i] > bound {
			complain("sent %s late (p99)", humanize.Millis(lags[i]))
		}
		if ms(a.Error) > bound {
			complain("has a clock error of up to %s", humanize.Millis(ms(a.Error)))
		}
		lag, late, off = max(lag, lags[i]), max(late, ms(a.Late)), max(off, ms(a.Error))
	}
	saw := fmt.Sprintf("%d agents had %d to %d requests each, began up to %s late and sent up to %s late (p99). Their clock error is at most %s. The threshold is %s.",
		len(all), least, most, humanize.Millis(late), humanize.Millis(lag), humanize.Millis(off), humanize.Millis(bound))
	if len(wrong) > 0 {
		saw = fmt.Sprintf("Of %d agents, %s. The threshold is %s.", len(all), some(wrong), humanize.Millis(bound))
	}
	return gate(GateAgents, len(wrong) == 0, saw,
		"Use fewer agents, stop other work on their machines, or lower the rate."), true
}

// some lists the first few problems and counts the rest.
func some(wrong []string) string { return humanize.Some(wrong, 4) }

// agentLags returns each agent's p99 send lag, or the maximum if it has too few samples for a p99.
func (t *trial) agentLags() []MS {
	of := make([][]*bench.Sample, len(t.Facts.Agents))
	for _, s := range t.load {
		if i := int(s.Agent) - 1; i >= 0 && i < len(of) {
			of[i] = append(of[i], s)
		}
	}
	out := make([]MS, len(of))
	for i, samples := range of {
		q := quantiles(lags(samples))
		if out[i] = q.P99; math.IsNaN(float64(q.P99)) {
			out[i] = q.Max
		}
		if math.IsNaN(float64(out[i])) { // the agent sent no requests
			out[i] = 0
		}
	}
	return out
}

// usage returns the resource usage of the load generator. With agents, it takes the worst values.
func (t *trial) usage() *results.Usage {
	u := t.Facts.Usage
	if u == nil || !t.severalClocks() {
		return u
	}
	worst := *u
	for _, a := range t.Facts.Agents {
		if a.Usage == nil {
			continue
		}
		worst.Generator = max(worst.Generator, a.Usage.Generator)
		if a.Usage.PauseMax > worst.PauseMax {
			worst.Pauses, worst.PauseTotal, worst.PauseMax = a.Usage.Pauses, a.Usage.PauseTotal, a.Usage.PauseMax
		}
	}
	return &worst
}
