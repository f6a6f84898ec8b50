package section

import (
	"nines/analysis"
	"nines/bench"
	"nines/internal/base/faultnodes"
)

// FaultNodes names the nodes of an episode with their roles, such as "leader n3, rest n1 n2".
func FaultNodes(e *analysis.Episode) string {
	if e.Targets != "" {
		return e.Targets
	}
	return faultnodes.Describe(&bench.Interval{Fault: e.Fault, Nodes: e.Nodes})
}
