package virtualtime

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"

	"nines/internal/stacks"
	"nines/results"
)

// tolerateLeak recovers from the panic with which package synctest reports goroutines that remain. Their clock has
// stopped, so they never run again.
func tolerateLeak(leaked *atomic.Bool) {
	p := recover()
	if p == nil {
		return
	}
	if !strings.Contains(fmt.Sprint(p), "blocked goroutines remain") {
		panic(p)
	}
	leaked.Store(true)
}

// noteLeak names the goroutines of the system among those that remain in the bubble.
func noteLeak(f *results.Facts, left []stacks.Goroutine) {
	// While a goroutine keeps the clock from advancing, those that run the bubble remain too.
	left = slices.DeleteFunc(left, func(g stacks.Goroutine) bool {
		return strings.Contains(g.Text, "testing/synctest.") || strings.Contains(g.Text, "(*bubbleClock).pass")
	})
	if len(left) == 0 {
		return
	}
	if f.Notes == nil {
		f.Notes = make(map[string]string)
	}
	f.Notes[results.NoteGoroutinesLeft] = "these did not end when the nodes and clients were closed: " + stacks.Names(left)
}
