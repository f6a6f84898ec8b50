package plottest

import (
	"math"
	"slices"

	"nines/analysis"
	"nines/analysis/internal/roles"
	"nines/analysis/internal/speed"
	"nines/results/measure/faultexpr"
)

// fillHeatMap counts the requests by scheduled send time and response time, in up to 200 columns.
func fillHeatMap(sum *analysis.Summary, ops []op, c Config) {
	if len(ops) == 0 {
		return
	}
	width := math.Ceil(c.Seconds*1000/200/binMS) * binMS
	h := speed.Heat{BinMS: analysis.MS(width), PerDecade: 8, Columns: make([]speed.HeatColumn, int(math.Ceil(c.Seconds*1000/width)))}
	tops := make([]float64, 59) // the last of the 60 rows is open-ended
	for row := range tops {
		tops[row] = h.Top(row)
	}
	for _, o := range ops {
		col := &h.Columns[int(o.due/width)]
		if col.Counts == nil {
			col.Counts = make([]uint32, 60)
		}
		if col.Due++; math.IsInf(o.done, 1) {
			col.Failed++
			continue
		}
		row, _ := slices.BinarySearch(tops, o.done-o.due)
		col.Counts[row]++
	}
	sum.Heat = h
}

// fillRoles makes the first node the leader. Each fault kills or isolates the leader, and the next node
// takes over when the outage ends.
func fillRoles(sum *analysis.Summary, s Service, c Config) {
	nodes := sum.Facts.Nodes
	if len(nodes) < 2 || c.Seconds <= 0 {
		return
	}
	end, leader := analysis.MS(c.Seconds*1000), 0
	out := make([]analysis.NodeRoles, len(nodes))
	for i := range nodes {
		out[i] = analysis.NodeRoles{Node: nodes[i], Spans: []analysis.RoleSpan{{To: end, Role: analysis.RoleFollows}}}
	}
	turn := func(node int, at float64, role roles.NodeRole) {
		spans := out[node].Spans
		last := &spans[len(spans)-1]
		last.To = min(analysis.MS(at*1000), end)
		if last.To < end {
			out[node].Spans = append(spans, analysis.RoleSpan{From: last.To, To: end, Role: role})
		}
	}
	out[0].Spans[0].Role = analysis.RoleLeads
	for _, st := range s.Stalls {
		if st.NA != "" {
			continue
		}
		was := leader
		if faultexpr.HasKind(st.Fault, "kill") {
			turn(was, st.From, analysis.RoleDown)
		} else {
			turn(was, st.From+0.5, analysis.RoleNoLeader)
			out[was].Cut = append(out[was].Cut, roles.RoleCut{From: analysis.MS(st.From * 1000), To: min(analysis.MS(st.To*1000), end)})
		}
		leader = (leader + 1) % len(nodes)
		turn(leader, st.From+st.Gap, analysis.RoleLeads)
		turn(was, max(st.To, st.From+st.Gap)+0.3, analysis.RoleFollows)
	}
	sum.Roles = out
}
