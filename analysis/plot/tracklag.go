package plot

import (
	"fmt"
	"html"
	"strings"

	"nines/analysis"
)

// lagTrack has a line for each replica.
func lagTrack(t *analysis.Summary, faults []span, s Scales) Track {
	const height = 1000
	top := s.lag * lagHeadroom
	c := Track{
		Kind: "lag", Title: "Replica lag", Alt: lagAlt(t.ReplicaLag),
		Seconds: s.seconds, PerSecond: 2 * 1000 / float64(t.ReplicaLag.Step), Unit: height / top,
		Y: LinearTicks(top),
	}
	var b strings.Builder
	for i, n := range t.ReplicaLag.Nodes {
		class, name := fmt.Sprintf("replica r%d", i%len(palette)+1), sanitize(n.Node)
		c.Keys = append(c.Keys, TrackKey{class, name})
		trackLine(&b, class, html.EscapeString(name), n.MS, func(ms int) float64 { return float64(ms) * c.Unit }, false)
	}
	c.setSVG(height, faults, b.String())
	return c
}
