package paxos

import "nines/adapters/replica/step"

// A Ballot is a proposal number. Each ballot belongs to exactly one node.
type Ballot = step.Ballot
