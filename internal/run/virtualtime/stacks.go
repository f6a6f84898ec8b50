package virtualtime

import (
	"slices"
	"strings"

	"nines/internal/base/stacks"
)

// goroutines returns those of the bubble.
func (c *bubbleClock) goroutines() []stacks.Goroutine {
	bubble := c.bubble.Load()
	if bubble == nil {
		return nil
	}
	return stacks.InBubble(stacks.All(), *bubble)
}

// clockHolders returns the goroutines that keep their bubble's clock from advancing, because they are not durably blocked.
func clockHolders(all []stacks.Goroutine) []stacks.Goroutine {
	return slices.DeleteFunc(slices.Clone(all), func(g stacks.Goroutine) bool { return strings.Contains(g.State, "(durable)") })
}

// isBlocked reports whether only something outside the bubble could make its clock advance.
func isBlocked(all []stacks.Goroutine) bool {
	holders := clockHolders(all)
	return len(holders) > 0 && !slices.ContainsFunc(holders, runs)
}

// runs reports whether a goroutine can go on without help.
func runs(g stacks.Goroutine) bool {
	blocked := []string{"sync.", "semacquire", "IO wait", "chan ", "select"}
	return !slices.ContainsFunc(blocked, func(state string) bool { return strings.HasPrefix(g.State, state) })
}

func waitsForIO(g stacks.Goroutine) bool { return g.State == "IO wait" }

// cause says why a goroutine stops the clock, and what would avoid that.
func cause(g stacks.Goroutine) string {
	switch {
	case runs(g):
		return "A goroutine runs without ever waiting. Make its loop sleep or block."
	case g.WaitsForMutex():
		return "A goroutine waits for a mutex, whose holder sleeps, waits for the network or is deadlocked. " +
			"Release the mutex before waiting, or replace it with a channel."
	case waitsForIO(g):
		return "A goroutine waits for a real socket or pipe, which no fault affects. Use only the listener and the dialer that the node was given."
	}
	return "A goroutine waits for a channel or a WaitGroup from outside the trial. Create it when the node starts."
}

// explain shows one stack for each cause, and the remedies.
func explain(all []stacks.Goroutine) string {
	var lines []string
	for _, g := range clockHolders(all) {
		switch {
		case slices.Contains(lines, cause(g)):
		case g.WaitsForMutex():
			lines = append(lines, cause(g), "", stacks.WithHolders(g, all), "")
		default:
			lines = append(lines, cause(g), "", g.Text, "")
		}
	}
	if lines == nil {
		lines = []string{"The trial does not end. A call into the system may never return."}
	}
	return strings.Join(append(lines, "To run in real time from the start, add `time: real` to the scenario, or set NINES_SET=time=real."), "\n")
}
