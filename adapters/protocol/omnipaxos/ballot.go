package omnipaxos

import "nines/adapters/replica/step"

// A Ballot is a proposal number. Each ballot belongs to exactly one server.
type Ballot = step.Ballot
