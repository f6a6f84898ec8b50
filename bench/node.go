package bench

import (
	"math"
	"strconv"
)

// NoNode is the [Sample].Node of an operation whose node was not observed, as when a client library chooses the node
// and then fails. No node is charged with such an operation.
const NoNode = math.MaxUint16

// UnknownNode is the name of [NoNode].
const UnknownNode = "unknown node"

// NodeAt returns the [Sample].Node for an index, which is negative if the node is unknown.
func NodeAt(index int) uint16 {
	if index < 0 {
		return NoNode
	}
	return uint16(index)
}

// NodeName returns the name of a [Sample].Node among the given nodes.
func NodeName(nodes []string, node uint16) string {
	switch {
	case node == NoNode:
		return UnknownNode
	case int(node) < len(nodes):
		return nodes[node]
	}
	return "n" + strconv.Itoa(int(node))
}
