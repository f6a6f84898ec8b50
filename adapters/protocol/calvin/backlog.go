package calvin

import "sort"

// A backlog holds what another shard may still need, in the order of the epochs.
type backlog[T interface{ epoch() uint64 }] []T

// after returns the items of later epochs. They share the backlog's memory.
func (b backlog[T]) after(epoch uint64) []T {
	return b[sort.Search(len(b), func(i int) bool { return b[i].epoch() > epoch }):]
}

// release drops the items up to an epoch.
func (b *backlog[T]) release(epoch uint64) {
	kept := b.after(epoch)
	clear((*b)[:len(*b)-len(kept)])
	*b = kept
}
