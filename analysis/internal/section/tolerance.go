package section

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"nines/analysis/internal/tolerance"
	"nines/analysis/internal/view"
	"nines/internal/humanize"
	"nines/results/measure/faultexpr"
)

// toleranceTables shows how many nodes may be killed, which side of a network partition stays
// available, and whether both agree with the protocol's guarantees.
func toleranceTables(r *Report) []Table {
	maps := r.Run.ToleranceSweeps()
	if len(maps) == 0 {
		return nil
	}
	killed := toleranceGrid("Operations available, by number of killed nodes", maps, 0, func(r view.ToleranceRow) []view.Pair { return r.Killed })
	killed.note("RW: reads and writes. R or W: only those. A number: percentage of the keys. " + view.NoneServed + ": nothing. " + view.MixedServed + ": inconsistent. " +
		view.NotJudged + ": not evaluated. !: differs from the guarantee. Two entries mean that the leader survived / that it was killed.")
	killed.note("Tolerated failures: how many nodes, whichever they are, may fail with every key still readable and writable, according to the protocol.")
	for _, m := range maps {
		if t := m.Facts().Tolerance; t != nil {
			killed.note(m.Name + ": " + t.Formula + " (" + t.Source + ").")
		}
	}
	split := toleranceGrid("Operations available in a network partition, by nodes on the leader's side", maps, 1, func(r view.ToleranceRow) []view.Pair { return r.Split })
	split.drop(2)
	split.note("Each entry is the leader's side / the other side. In a sharded system it is the first side / the other side.")
	return []Table{killed, split, deviations(r.Run), notEvaluated(r.Run)}
}

func toleranceGrid(title string, maps []view.ToleranceSweep, first int, pairs func(view.ToleranceRow) []view.Pair) Table {
	t := newTable(title, 2, nameColumn("system"), nameColumn("nodes"), numberColumn("tolerated failures").defined(FaultTolerance.Term()))
	widest := 0
	for _, m := range maps {
		for _, r := range m.Rows {
			widest = max(widest, len(pairs(r)))
		}
	}
	for k := range widest {
		t.Columns = append(t.Columns, nameColumn(strconv.Itoa(k+first)))
	}
	for _, m := range maps {
		for _, r := range m.Rows {
			cells := make([]Cell, len(t.Columns))
			cells[0], cells[1], cells[2] = text(m.Name).with(m.Status), text(strconv.Itoa(r.Nodes)), count(r.Theory)
			for i, p := range pairs(r) {
				cells[3+i] = text(p.String())
			}
			if len(pairs(r)) > 0 {
				t.add(cells...)
			}
		}
	}
	return t
}

func toleranceAnswer(r *Report) []Table {
	if r.Run.Purpose != view.ToleranceMap {
		return nil
	}
	var all []Table
	if tables := toleranceTables(r); len(tables) > 0 {
		all = append(all, tables[0].pivot("Node failures that the protocol tolerates, by cluster size", 0, 2))
	}
	t := deviations(r.Run)
	t.drop(5) // the column of probes
	t.drop(2) // the leader column
	t.Grouped, t.Keys, t.Notes = true, 2, nil
	return append(all, t)
}

// toleranceResult says whether availability matched the guarantees under every fault.
func toleranceResult(run *view.Run) Message {
	evaluated, different, skipped, fromTheStart := 0, 0, 0, 0
	for _, s := range run.Trials {
		for _, v := range s.Tolerance {
			differs := slices.ContainsFunc(v.Sides, func(s tolerance.Side) bool { return !s.Reads.Agrees || !s.Writes.Agrees })
			switch {
			case v.Fault == "" && v.Unjudged == "" && differs:
				fromTheStart++
			case v.Fault == "":
			case v.Unjudged != "":
				skipped++
			case differs:
				evaluated, different = evaluated+1, different+1
			default:
				evaluated++
			}
		}
	}
	m := Message{Severity: view.Good, Label: "Fault tolerance", Text: fmt.Sprintf("under %s, every side had exactly the reads and writes that its protocol guarantees.", humanize.Count(evaluated, "fault"))}
	switch {
	case different+fromTheStart > 0:
		m.Severity, m.Text = view.Warning, fmt.Sprintf("under %d of %s, availability differed from what the protocol guarantees.", different, humanize.Count(evaluated, "fault"))
	case evaluated == 0:
		m.Severity, m.Text = view.Warning, "no fault was compared with the protocol's guarantees."
	}
	if fromTheStart > 0 {
		m.Text += fmt.Sprintf(" In %s it already differed before the first fault.", humanize.Count(fromTheStart, "trial"))
	}
	if skipped > 0 {
		m.Text += fmt.Sprintf(" %s could not be evaluated.", humanize.Count(skipped, "fault"))
	}
	return m
}

func deviations(run *view.Run) Table {
	t := newTable("Where availability differs from the guarantee", 1, nameColumn("trial"), proseColumn("fault"), nameColumn("leader"), proseColumn("clients of"),
		nameColumn("operation"), numberColumn("probes within SLO").defined(Deadline.Term()), proseColumn("measured"), proseColumn("guaranteed"))
	for _, s := range run.Trials {
		for _, v := range s.Tolerance {
			for _, side := range v.Sides {
				nodes := strings.Join(side.Nodes, " ")
				if side.Dead {
					nodes += " (dead)"
				}
				for i, x := range []tolerance.Service{side.Reads, side.Writes} {
					if v.Unjudged != "" || x.Agrees {
						continue
					}
					good := count(x.Good)
					good.Value.Base, good.OfBase = float64(x.Due), true
					t.add(trialCell(s), text(cmp.Or(faultexpr.ShortName(v.Fault), "none")), text(v.Leader), text(nodes), text([]string{"reads", "writes"}[i]), good,
						text(shardsAvailable(x.Served, x.Partly, x.Keys)), text(shardsAvailable(x.Theory, 0, x.Keys)))
				}
			}
		}
	}
	t.note("Probes are counted in the last third of the fault. Each difference is a bug in the system, in its declared guarantee, or in the measurement.")
	return t
}

func shardsAvailable(fully, partly, shards int) string {
	switch {
	case shards > 1 && partly > 0:
		return fmt.Sprintf("%d of %d shards, %d partly", fully, shards, partly)
	case shards > 1:
		return fmt.Sprintf("%d of %d shards", fully, shards)
	case partly > 0:
		return "partly available"
	case fully == 1:
		return "available"
	}
	return "unavailable"
}

func notEvaluated(run *view.Run) Table {
	t := newTable("Faults that could not be evaluated", 1, nameColumn("trial"), proseColumn("fault"), proseColumn("reason"))
	for _, s := range run.Trials {
		for _, v := range s.Tolerance {
			if v.Unjudged != "" {
				t.add(trialCell(s), text(cmp.Or(faultexpr.ShortName(v.Fault), "none")), text(v.Unjudged))
			}
		}
	}
	return t
}
