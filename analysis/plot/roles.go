package plot

import (
	"cmp"
	"slices"
	"strings"

	"golang.org/x/image/font"
	gonum "gonum.org/v1/plot"
	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/roles"
)

// roleLanes are the strips below a chart over time, one per node, that show when it was leader, down,
// isolated or partly isolated.
type roleLanes []analysis.NodeRoles

const (
	maxRoleLanes   = 15   // further nodes are not drawn
	roleRows       = 1.3  // distance between lanes, in multiples of the text size
	roleLaneHeight = 1.05 // height of a lane, in multiples of the text size
)

// rolesOf returns the lanes of a trial. There are none if it recorded no roles.
func rolesOf(t *analysis.Summary) roleLanes {
	lanes := slices.Concat(t.Roles[:min(len(t.Roles), maxRoleLanes)], contenderLanes(t))
	if t.Application == nil {
		return lanes
	}
	return slices.Insert(lanes, 0, downLane(applicationLabel, t.Application), downLane(serviceLabel(t), metric.WriteProbes.In(t)))
}

func downLane(name string, outages *analysis.Outages) analysis.NodeRoles {
	lane := analysis.NodeRoles{Node: name}
	for _, o := range outages.List {
		lane.Spans = append(lane.Spans, analysis.RoleSpan{From: o.Start, To: o.Start + o.Length, Role: analysis.RoleDown})
	}
	return lane
}

// roleHolds is the role of a contender that believes that it holds the lock.
const roleHolds roles.NodeRole = "holds"

// contenderLanes returns a lane for each contender that held the lock of an election.
func contenderLanes(t *analysis.Summary) (lanes roleLanes) {
	for _, b := range t.Beliefs {
		if len(lanes) == 0 || lanes[len(lanes)-1].Node != b.Contender {
			lanes = append(lanes, analysis.NodeRoles{Node: b.Contender})
		}
		lane := &lanes[len(lanes)-1]
		lane.Spans = append(lane.Spans, analysis.RoleSpan{From: b.From, To: b.To, Role: roleHolds})
	}
	return lanes
}

// note returns the caption text that explains the lanes.
func (l roleLanes) note() string {
	if len(l) == 0 {
		return ""
	}
	var note strings.Builder
	note.WriteString(" The lanes show the role of each node.")
	for _, look := range isolationStyles {
		if l.hasIsolation(look.partly) {
			note.WriteString(look.note)
		}
	}
	return note.String()
}

// hasIsolation reports whether some node was partly isolated, or fully if partly is false.
func (l roleLanes) hasIsolation(partly bool) bool {
	return slices.ContainsFunc(l, func(n analysis.NodeRoles) bool {
		return slices.ContainsFunc(n.Cut, func(c roles.RoleCut) bool { return c.Partly == partly })
	})
}

func (l roleLanes) height(f Format) vg.Length {
	if len(l) == 0 {
		return 0
	}
	return f.length(0.5 + roleRows*float64(len(l)))
}

// A roleStyle says how a role is drawn. Leaders, followers and inactive nodes differ in the height of
// the bar, not only in its colour.
type roleStyle struct {
	role  roles.NodeRole
	label string
	part  float64 // fraction of the lane's height
	alpha float64
	tint  func(tint) tint // maps the system's colour to the role's
}

var (
	systemTint = func(t tint) tint { return t }
	mutedTint  = func(tint) tint { return muted }
	alarmTint  = func(tint) tint { return alarm }
)

var roleStyles = []roleStyle{
	{analysis.RoleLeads, "leader", 0.8, 1, systemTint},
	{analysis.RoleFollows, "follower", 0.4, 0.4, systemTint},
	{analysis.RoleUp, "up", 0.4, 0.4, systemTint},
	{analysis.RoleNoLeader, "knows no leader", 0.08, 0.6, mutedTint},
	{analysis.RoleDown, "down", 0.22, 1, alarmTint},
	{roles.RolePaused, "paused", 0.8, 0.85, mutedTint},
	{roleHolds, "acts as holder", 0.6, 0.7, systemTint},
}

func styleForRole(r roles.NodeRole) *roleStyle {
	for i := range roleStyles {
		if roleStyles[i].role == r {
			return &roleStyles[i]
		}
	}
	return nil // a role from a later version of nines
}

// keys returns legend entries for the roles and kinds of isolation that occur.
func (l roleLanes) keys(t tint) []legendEntry {
	seen := map[roles.NodeRole]bool{}
	for _, n := range l {
		for _, s := range slices.Concat(n.Spans, n.Paused) {
			seen[s.Role] = true
		}
	}
	var keys []legendEntry
	for _, look := range roleStyles {
		if seen[look.role] {
			keys = append(keys, legendEntry{look.label, func(c draw.Canvas) {
				look.fill(c, t, c.Min.X, c.Max.X, c.Center().Y, c.Size().Y*1.2)
			}})
		}
	}
	for _, look := range isolationStyles {
		if l.hasIsolation(look.partly) {
			keys = append(keys, legendEntry{string(look.role), func(c draw.Canvas) { look.mark(c, c.Min.X, c.Max.X, c.Center().Y, c.Size().Y*1.2) }})
		}
	}
	return keys
}

// draw draws the lanes under dc, in which p has been drawn, leaving a vertical gap of below.
func (l roleLanes) draw(dc draw.Canvas, f Format, p *gonum.Plot, plan schedule, t tint, below vg.Length) {
	if len(l) == 0 {
		return
	}
	area := p.DataCanvas(dc)
	area.Max.Y = dc.Min.Y - below - f.length(0.2)
	area.Min.Y = area.Max.Y - f.length(roleRows)*vg.Length(len(l))
	x := func(ms analysis.MS) vg.Length { return clampX(area, area.X(p.X.Norm(float64(ms)/1000))) }
	bands(plan.spans)(area, func(s float64) vg.Length { return area.X(p.X.Norm(s)) }, nil)
	label := aligned(textStyle(muted, f.Text*0.85, font.WeightNormal), text.XRight)
	for i, n := range l {
		y := area.Max.Y - f.length(roleRows)*(vg.Length(i)+0.5)
		drawWithin(area, label, vg.Point{X: area.Min.X - f.length(0.4), Y: y - f.length(0.3)}, sanitize(n.Node), f.length(3.8))
		for _, s := range isolationSpans(n.Cut, plan.seconds*1000) {
			for _, look := range isolationStyles {
				if look.role == s.Role {
					look.mark(area, x(s.From), x(s.To), y, f.length(roleLaneHeight))
				}
			}
		}
		roles := downsampleSpans(n.Spans, plan.seconds*1000, rolePriority)
		for _, s := range slices.Concat(roles, n.Paused) { // a pause is drawn over the role
			if look := styleForRole(s.Role); look != nil {
				look.fill(area, t, x(s.From), x(s.To), y, f.length(roleLaneHeight))
			}
		}
	}
}

func (k *roleStyle) fill(c draw.Canvas, t tint, x0, x1, y, height vg.Length) {
	half := height * vg.Length(k.part) / 2
	c.SetColor(k.tint(t).alpha(k.alpha))
	c.Fill(box(x0, y-half, max(x1, x0+0.6), y+half))
}

// maxRoleSpans is the largest number of spans in a lane that are drawn individually.
const maxRoleSpans = 1000

var rolePriority = []roles.NodeRole{analysis.RoleDown, analysis.RoleLeads, analysis.RoleNoLeader, analysis.RoleFollows, analysis.RoleUp}

// downsampleSpans merges spans into fixed time slots if there are too many to distinguish. Each slot
// shows the role that comes first in rarest, so that brief events remain visible.
func downsampleSpans(spans []analysis.RoleSpan, end float64, rarest []roles.NodeRole) []analysis.RoleSpan {
	if len(spans) <= maxRoleSpans {
		return spans
	}
	width := analysis.MS(end / maxRoleSpans)
	var out []analysis.RoleSpan
	for from := analysis.MS(0); len(spans) > 0 && float64(from) < end; from += width {
		slot := analysis.RoleSpan{From: from, To: from + width, Role: spans[0].Role}
		for len(spans) > 0 && spans[0].From < slot.To {
			if cmp.Less(slices.Index(rarest, spans[0].Role), slices.Index(rarest, slot.Role)) {
				slot.Role = spans[0].Role
			}
			if spans[0].To > slot.To {
				break
			}
			spans = spans[1:]
		}
		if n := len(out); n > 0 && out[n-1].Role == slot.Role {
			out[n-1].To = slot.To
			continue
		}
		out = append(out, slot)
	}
	return out
}
