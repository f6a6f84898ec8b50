//go:build linux

package volume

import (
	"slices"
	"time"

	"nines/chaos"
	"nines/internal/sleep"
)

// Linux's default writeback settings.
const (
	writebackInterval = 5 * time.Second  // vm.dirty_writeback_centisecs, and the commit interval of ext4
	dirtyExpire       = 30 * time.Second // vm.dirty_expire_centisecs
)

// runWriteback makes old changes durable in the background until stop is closed, as the kernel does.
func (v *volume) runWriteback(stop <-chan struct{}) {
	for now := range sleep.Ticks(stop, writebackInterval) {
		if !slices.ContainsFunc(v.faults.List(), func(f chaos.DiskFault) bool { return f.Stall || f.Fail }) {
			_ = v.writeBack(now.Add(-dirtyExpire)) // a failure at worst leaves the backups of removed files behind
		}
	}
}
