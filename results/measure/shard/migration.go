package shard

import (
	"context"
	"errors"
)

// ErrNotSharded is the error of a fault that refers to a shard of a system which has none.
var ErrNotSharded = errors.New("the system has no shards that are groups of nodes")

// ErrFewSlots means that a shard has no slots to spare.
var ErrFewSlots = errors.New("the shard has too few slots left")

// A Migration moves hash slots between shards, one at a time. It is not safe for concurrent use.
type Migration interface {
	// Open starts to move a slot between the shards with these indices, and prefers a slot that holds keys. The
	// slot may be open even after an error, so Finish must succeed before the next call.
	Open(ctx context.Context, from, to int) error
	// Finish moves the keys of the open slot, and assigns the slot to its new shard. It does nothing if no slot is
	// open. After an error it may be called again, and then continues with the current leaders of the shards.
	// It returns what this call moved, even with an error.
	Finish(ctx context.Context) (slots, keys int, err error)
}
