package virtualtime

import (
	"regexp"
	"runtime"
	"slices"
	"strings"
)

// A goroutine is one entry of a stack dump.
type goroutine struct {
	state string // such as sync.Mutex.Lock
	stack string
}

// header matches the first line of a goroutine in a bubble, and captures its state and its bubble.
var header = regexp.MustCompile(`^goroutine \d+ [^\[\n]*\[([^,\]\n]+).*, (synctest bubble \d+)`)

// currentBubble returns the name that the bubble of the calling goroutine has in stack dumps.
func currentBubble() string {
	firstLine := make([]byte, 256)
	m := header.FindSubmatch(firstLine[:runtime.Stack(firstLine, false)])
	if m == nil {
		return ""
	}
	return string(m[2])
}

func allStacks() string {
	for size := 1 << 20; ; size *= 4 {
		dump := make([]byte, size)
		if n := runtime.Stack(dump, true); n < size {
			return string(dump[:n])
		}
	}
}

// clockHolders returns the goroutines of a bubble that keep its clock from advancing, because they are not durably
// blocked. bubble is nil if it has not started.
func clockHolders(dump string, bubble *string) (all []goroutine) {
	for stack := range strings.SplitSeq(dump, "\n\n") {
		m := header.FindStringSubmatch(stack)
		if m != nil && bubble != nil && m[2] == *bubble && !strings.Contains(m[1], "(durable)") {
			all = append(all, goroutine{state: m[1], stack: strings.TrimSpace(stack)})
		}
	}
	return all
}

// runs reports whether the goroutine can go on without help.
func (g goroutine) runs() bool {
	blocked := []string{"sync.", "semacquire", "IO wait", "chan ", "select"}
	return !slices.ContainsFunc(blocked, func(state string) bool { return strings.HasPrefix(g.state, state) })
}

// cause says why the goroutine stops the clock, and what would avoid that.
func (g goroutine) cause() string {
	switch {
	case g.runs():
		return "A goroutine runs without ever waiting. Make its loop sleep or block."
	case strings.Contains(g.state, "Mutex"):
		return "A goroutine waits for a mutex, whose holder sleeps, waits for the network or is deadlocked. " +
			"Release the mutex before waiting, or replace it with a channel."
	case g.state == "IO wait":
		return "A goroutine waits for a real socket or pipe. Use only the listener and the dialer that the node was given."
	}
	return "A goroutine waits for a channel or a WaitGroup from outside the trial. Create it when the node starts."
}

// explain shows one stack for each cause, and the remedies.
func explain(holders []goroutine) string {
	var lines []string
	for _, g := range holders {
		if !slices.Contains(lines, g.cause()) {
			lines = append(lines, g.cause(), "", g.stack, "")
		}
	}
	if lines == nil {
		lines = []string{"The trial does not end. A call into the system may never return."}
	}
	return strings.Join(append(lines, "To run the code as it is, use real time: add `time: real` to the scenario, or set NINES_SET=time=real."), "\n")
}
