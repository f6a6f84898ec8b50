package calvin

import (
	"nines/adapters/kv"
	"nines/adapters/replica/step"
	"nines/bench"
)

// The messages between any two nodes.
type (
	// feed carries what the sender's shard has for the receiver's shard.
	feed struct {
		Batches  batches
		Verdicts []verdict
		Results  []result
		Progress progress
	}
	// subscribe requests a feed with all that follows the given epochs, and the feeds of the next election timeout.
	subscribe struct{ Batches, Verdicts, Results uint64 }
	// report is sent to all nodes once per round.
	report struct {
		Progress progress
		Saved    uint64    // the epoch of the sender's checkpoint on disk
		Horizons []horizon // by shard
	}
	// checkpointRequest asks a node of the same shard for its state, if it has executed more.
	checkpointRequest struct{ Executed uint64 }
	// checkpointResponse has an encoded checkpoint.
	checkpointResponse struct{ State []byte }
)

// The messages with which the leaders align their epochs. Times are in ticks.
type (
	clockRequest  struct{ SentAt int }
	clockResponse struct{ SentAt, Clock int }
)

// batches are all transactions of one sequencer for one shard in a range of epochs.
type batches struct {
	After, Through uint64
	Txns           []*transaction
}

// A verdict says whether the values that a shard has read abort a transaction.
type verdict struct {
	position
	Aborts bool
}

// A result is what a shard contributes to the reply to a client.
type result struct {
	Epoch  uint64
	Ticket ticket
	Found  []bench.Found
	Err    error
}

func (r result) epoch() uint64 { return r.Epoch }

// progress holds the last epoch that a node has seen sealed in its own log, and the last that it has executed in full.
type progress struct{ Sealed, Executed uint64 }

// A horizon holds the epochs up to which a shard needs nothing more from others.
type horizon struct {
	Stable   uint64 // a majority has a checkpoint on disk, and needs no batches or verdicts
	Answered uint64 // its leader needs no results
}

const (
	positionSize = step.NumberSize + 2*step.LengthSize
	ticketSize   = step.LengthSize + 2*step.NumberSize
)

func txnsSize(txns []*transaction) (size int) {
	for _, t := range txns {
		size += positionSize + t.encodedSize()
	}
	return size
}

func (f *feed) size() int {
	size := step.Numbers(4) + 3*step.LengthSize + len(f.Verdicts)*(positionSize+1)
	size += txnsSize(f.Batches.Txns)
	for i := range f.Results {
		size += step.NumberSize + ticketSize + 1 + kv.FoundSize(f.Results[i].Found)
	}
	return size
}
