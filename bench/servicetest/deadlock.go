package servicetest

import (
	"fmt"
	"regexp"
	"runtime"
	"runtime/pprof"
	"slices"
	"strconv"
	"strings"
	"time"

	"nines/internal/stacks"
	"nines/results"
)

// processLabel is the profiler label that the goroutines of a process inherit. Its value is the process's directory.
const processLabel = "nines-process"

// A look returns all goroutines, and those of them that wait for a mutex where a running node does.
type look func() (all, waiters []stacks.Goroutine)

// mutexWaiters is a [look]. It ignores crashed processes, which may well wait for ever.
func (c *cluster) mutexWaiters() (all, waiters []stacks.Goroutine) {
	var profile strings.Builder
	_ = pprof.Lookup("goroutine").WriteTo(&profile, 1) // a Builder does not fail
	all = stacks.All()
	return all, c.runningWaiters(profile.String(), all)
}

// runningWaiters selects the goroutines that wait for a mutex at a line where a running node does.
//
// Only the profile has labels, and only the stacks say who is stalled, so the two are matched by line. A waiter
// remains stalled only if more are stalled at its line than the goroutines outside the running nodes can account for.
// Requiring that all are stalled would miss a deadlock behind which new requests keep queuing.
func (c *cluster) runningWaiters(profile string, all []stacks.Goroutine) (waiters []stacks.Goroutine) {
	running, others := c.countWaiters(profile)
	stalled := make(map[string]int)
	for _, g := range all {
		if g.WaitsForMutex() && g.Stalled {
			stalled[g.Site()]++
		}
	}
	for _, g := range stacks.InBubble(all, "") {
		if !g.WaitsForMutex() {
			continue
		}
		if site := g.Site(); running[site] > 0 {
			g.Stalled = g.Stalled && stalled[site] > others[site]
			waiters = append(waiters, g)
		}
	}
	return waiters
}

// The number of goroutines in an entry of a goroutine profile, and the file and line of each of their calls.
var (
	profileCount = regexp.MustCompile(`(?m)^(\d+) @`)
	profileSite  = regexp.MustCompile(`(?m)\t([^\t\n]+:\d+)$`)
)

// countWaiters returns how many goroutines of running nodes, and how many others, wait at each line.
func (c *cluster) countWaiters(profile string) (running, others map[string]int) {
	running = make(map[string]int)
	others = make(map[string]int)
	for entry := range strings.SplitSeq(profile, "\n\n") {
		count := profileCount.FindStringSubmatch(entry)
		if count == nil || !strings.Contains(entry, "sync.runtime_Semacquire") {
			continue
		}
		n, _ := strconv.Atoi(count[1]) // the pattern matches only digits
		bySite := others
		if c.isOfRunningNode(entry) {
			bySite = running
		}
		for _, site := range profileSite.FindAllStringSubmatch(entry, -1) {
			bySite[site[1]] += n
		}
	}
	return running, others
}

func (c *cluster) isOfRunningNode(profileEntry string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, n := range c.nodes {
		if p := n.current; p != nil && !p.detached.Load() && strings.Contains(profileEntry, strconv.Quote(p.dir)) {
			return true
		}
	}
	return false
}

// findDeadlock watches a cluster that has no more faults or load. It returns as soon as each goroutine that waits for a mutex
// has been seen to go on, and returns an error if one does not run for a minute.
func findDeadlock(look look, canceled <-chan struct{}) error {
	const pause, limit = 50 * time.Millisecond, time.Minute + time.Second
	runtime.GC() // see [stacks.Goroutine.Stalled]
	all, suspects := look()
	if err := checkNotAbandoned(all, suspects); err != nil {
		return err
	}
	for began, over := time.Now(), false; len(suspects) > 0 && !over; {
		select {
		case <-canceled:
			return nil
		case <-time.After(pause):
		}
		over = time.Since(began) > limit
		earlier := suspects
		all, suspects = look()
		suspects = slices.DeleteFunc(suspects, func(g stacks.Goroutine) bool {
			return !slices.ContainsFunc(earlier, func(e stacks.Goroutine) bool { return e.ID == g.ID })
		})
	}
	for _, g := range suspects {
		if g.Stalled {
			const format = "deadlock: a goroutine of a node has waited for a mutex for a minute, without faults or load\n\n%s"
			return results.Deadlocked.Mark(fmt.Errorf(format, stacks.WithHolders(g, stacks.InBubble(all, ""))))
		}
	}
	return nil
}

// checkNotAbandoned returns an error if a mutex is locked only because an earlier trial stopped with its virtual clock.
func checkNotAbandoned(all, waiters []stacks.Goroutine) error {
	abandoned := make(map[string]bool)
	for _, g := range all {
		if g.Bubble != "" && g.Mutex() != "" {
			abandoned[g.Mutex()] = true
		}
	}
	for _, g := range waiters {
		if abandoned[g.Mutex()] {
			const format = "the mutex at %s is shared with a trial whose virtual time stuck, and which still holds it: " +
				"create the mutex in Start, or add `time: real` to the scenario"
			return results.Unavailable.Mark(fmt.Errorf(format, g.Site()))
		}
	}
	return nil
}
