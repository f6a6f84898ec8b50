package plot

import (
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"nines/analysis"
	"nines/analysis/internal/roles"
)

// An isolationStyle says how a role lane shows that a node was isolated. It does not rely on colour:
// full isolation has a shaded background and two edges, and partial isolation has a dashed lower edge.
type isolationStyle struct {
	partly bool
	role   roles.NodeRole // a pseudo-role that identifies the style in spans
	note   string
}

var isolationStyles = []isolationStyle{
	{false, "isolated", " An isolated node had no link with a majority of the nodes."},
	{true, "partly isolated", " A partly isolated node lost some of its links, or one direction."},
}

// mark draws one period of isolation. The node's role is drawn on top of it.
func (k *isolationStyle) mark(c draw.Canvas, x0, x1, y, height vg.Length) {
	half := height * 0.48
	x1 = max(x1, x0+0.6)
	if k.partly {
		c.StrokeLine2(stroke(alarm, 1, 0.9, 2, 1.4), x0, y-half, x1, y-half)
		return
	}
	c.SetColor(alarm.alpha(0.22))
	c.Fill(box(x0, y-half, x1, y+half))
	c.StrokeLine2(stroke(alarm, 1, 0.9), x0, y-half, x1, y-half)
	c.StrokeLine2(stroke(alarm, 1, 0.9), x0, y+half, x1, y+half)
}

// isolationSpans converts periods of isolation to the spans of a lane. If they must be downsampled, full
// isolation takes priority over partial isolation.
func isolationSpans(cuts []roles.RoleCut, end float64) []analysis.RoleSpan {
	const not roles.NodeRole = ""
	var (
		spans  []analysis.RoleSpan
		rarest []roles.NodeRole
		at     analysis.MS
	)
	for _, c := range cuts {
		from := max(c.From, at)
		if from > at {
			spans = append(spans, analysis.RoleSpan{From: at, To: from, Role: not})
		}
		for _, look := range isolationStyles {
			if look.partly == c.Partly && c.To > from {
				spans = append(spans, analysis.RoleSpan{From: from, To: c.To, Role: look.role})
			}
		}
		at = max(at, c.To)
	}
	for _, look := range isolationStyles {
		rarest = append(rarest, look.role)
	}
	return downsampleSpans(spans, end, append(rarest, not))
}
