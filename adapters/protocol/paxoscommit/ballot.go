package paxoscommit

import (
	"fmt"

	"nines/adapters/commit"
)

// A ballot is a proposal number made of a round (from 1), a node, and that node's epoch, which increases
// at every start. A restarted node that has forgotten its proposal therefore cannot propose a different
// value in the same ballot. Ballot 0 belongs to the coordinator, and in it each participant proposes its
// own vote.
type ballot uint64

const (
	epochBits = 24 // the same width as in a transaction's Seq
	nodeBits  = 8
)

func newBallot(round uint64, node int, epoch uint64) ballot {
	return ballot(round<<(nodeBits+epochBits) | uint64(node)<<epochBits | epoch)
}

func (b ballot) round() uint64 { return uint64(b >> (nodeBits + epochBits)) }

// leader returns the node that leads this ballot of transaction id.
func (b ballot) leader(id commit.ID) int {
	if b == 0 {
		return id.Node
	}
	return int(b >> epochBits & (1<<nodeBits - 1))
}

// String formats the ballot as round.node.epoch.
func (b ballot) String() string {
	if b == 0 {
		return "0"
	}
	return fmt.Sprintf("%d.%d.%d", b.round(), b.leader(commit.ID{}), b&(1<<epochBits-1))
}
