package downtime

import (
	"cmp"
	"slices"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/bench"
	"nines/results"
)

// An account is a period to which costs are charged: a step, the rest of a triggered fault, or the rest of the
// episode.
type account struct {
	from, to   number.MS
	disruptive bool // it changes the cluster, and does not only wait
	cost       *OperationCost
	operation  *Operation // nil for the rest of the episode
}

// A ledger has the accounts of an episode. The first is for the time outside the steps, and the others are sorted
// by their start.
type ledger []account

func newLedger(e *Episode, f record.Span) ledger {
	var steps ledger
	begun := slices.DeleteFunc(slices.Clone(f.Operations), func(o bench.Operation) bool { return len(o.Steps) == 0 })
	for i := range e.Operations {
		o := &e.Operations[i]
		for k := range o.Steps {
			s := &o.Steps[k]
			a := account{from: s.Start, to: s.Start + s.Duration, disruptive: disrupts(s.Action), cost: &s.OperationCost, operation: o}
			if k+1 < len(o.Steps) {
				a.to = o.Steps[k+1].Start
			}
			if s.Triggered != "" { // the step begins only when the fault has been injected
				a.from = min(a.from, number.Millis(begun[i].Triggered.Start))
				a.disruptive = true
				// The fault may outlast the operation, and then remains the cause.
				rest := account{from: o.Steps[0].Start + o.Duration, to: number.Millis(begun[i].Triggered.End), cost: a.cost, operation: o}
				steps = append(steps, rest)
			}
			steps = append(steps, a)
		}
	}
	slices.SortStableFunc(steps, func(a, b account) int { return cmp.Compare(a.from, b.from) })
	return append(ledger{{cost: e.OutsideSteps}}, steps...)
}

func disrupts(action string) bool {
	return slices.Contains([]string{results.StepSwitchover, results.StepStop, results.StepRemove, results.StepJoin, results.StepPromote}, action)
}

// at returns the index of the account for a time.
func (l ledger) at(t number.MS) int {
	for i := len(l) - 1; i > 0; i-- {
		if l[i].from <= t && t < l[i].to {
			return i
		}
	}
	return 0
}

// causeOf returns the index of the account for an outage: the nearest disruptive step within slack of its start,
// or else the step in which it began.
func (l ledger) causeOf(o Outage, slack number.MS) int {
	cause, nearest := l.at(o.Start), slack
	for i, a := range l {
		distance := max(0, a.from-o.Start, o.Start-a.to)
		if a.disruptive && distance <= nearest && a.from < o.Start+o.Length {
			cause, nearest = i, distance
		}
	}
	return cause
}

// A charge is an outage with the index of its account.
type charge struct {
	Outage
	account int
}

// chargeOperations divides an episode's write downtime and failed requests among the steps of its operations.
func (t *trial) chargeOperations(e *Episode, f record.Span, p Probes) {
	if len(e.Operations) == 0 {
		return
	}
	e.OutsideSteps = &OperationCost{Downtime: number.NaN()}
	l := newLedger(e, f)
	charges := l.chargeDowntime(f, p)
	for s := range t.DueIn(f.Start, min(f.End, t.End)).All {
		if s.Outcome == bench.OK {
			continue
		}
		due := number.Millis(s.Due)
		account := l.at(due)
		if i := slices.IndexFunc(charges, func(c charge) bool { return c.Start <= due && due < c.Start+c.Length }); i >= 0 {
			account = charges[i].account
		}
		l[account].cost.FailedRequests++
		if o := l[account].operation; o != nil {
			o.FailedRequests++
		}
	}
}

// chargeDowntime charges the write outages of each shard, and returns them.
func (l ledger) chargeDowntime(f record.Span, p Probes) (all []charge) {
	var byShard [][]charge
	worst, most := 0, number.MS(0)
	for i := range p.cluster {
		parts, slack, measured := worstParts(f, p.writes[i:i+1], p.cluster[i:i+1])
		if !measured {
			return nil
		}
		var charges []charge
		for _, o := range parts {
			charges = append(charges, charge{o, l.causeOf(o, slack)})
		}
		byShard = append(byShard, charges)
		if total := Sum(parts).Total; total > most {
			worst, most = i, total
		}
	}
	for i, charges := range byShard {
		for cost, total := range l.totals(charges) {
			if i == worst {
				cost.Downtime = total
			} else {
				cost.OtherShards = max(cost.OtherShards, total)
			}
		}
	}
	return slices.Concat(byShard...)
}

// totals adds up some charges for each account and each operation.
func (l ledger) totals(charges []charge) map[*OperationCost]number.MS {
	totals := map[*OperationCost]number.MS{}
	for i, a := range l {
		var sum number.MS
		for _, c := range charges {
			if c.account == i {
				sum += c.Length
			}
		}
		totals[a.cost] += sum
		if a.operation != nil {
			totals[&a.operation.OperationCost] += sum
		}
	}
	return totals
}
