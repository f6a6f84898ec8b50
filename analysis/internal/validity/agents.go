package validity

import (
	"fmt"
	"math"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/analysis/internal/speed"
	"nines/bench"
	"nines/internal/humanize"
	"nines/results"
)

// GateAgents names the validity check that all load agents sent their part of the load on time.
const GateAgents = "load agents"

// agentImbalance is the fraction by which one agent's load may be smaller than another's. Requests near
// the ends of the measured period may fall on either side.
const agentImbalance = 0.01

// agentsGate checks the load agents. ok is false if there were none.
func (t *trial) agentsGate() (g Gate, ok bool) {
	all := t.Facts.Agents
	if !t.SeveralClocks() {
		return Gate{}, false
	}
	bound := number.Millis(LagBound(t.Facts.Deadline))
	lags := t.agentLags()
	least, most := all[0].Offered, all[0].Offered
	for _, a := range all {
		least, most = min(least, a.Offered), max(most, a.Offered)
	}
	var wrong []string
	var lag, late, off number.MS // maxima over all agents
	for i, a := range all {
		complain := func(what string, args ...any) {
			wrong = append(wrong, fmt.Sprintf("agent %d %s", i+1, fmt.Sprintf(what, args...)))
		}
		if t.Facts.Arrivals != record.ClosedLoop && float64(a.Offered)+2 < (1-agentImbalance)*float64(most) {
			complain("had %d requests while another had %d", a.Offered, most)
		}
		if number.Millis(a.Late) > bound {
			complain("began %s late", humanize.Millis(number.Millis(a.Late)))
		}
		if lags[i] > bound {
			complain("sent %s late (p99)", humanize.Millis(lags[i]))
		}
		if number.Millis(a.Error) > bound {
			complain("has a clock error of up to %s", humanize.Millis(number.Millis(a.Error)))
		}
		lag, late, off = max(lag, lags[i]), max(late, number.Millis(a.Late)), max(off, number.Millis(a.Error))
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
func (t *trial) agentLags() []number.MS {
	out := make([]number.MS, len(t.Facts.Agents))
	for i := range out {
		samples := t.Requests.Where(func(s *bench.Sample) bool { return int(s.Agent) == i+1 })
		q := speed.QuantilesOf(speed.Lags(samples))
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
	if u == nil || !t.SeveralClocks() {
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
