package history

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"nines/bench"
	"nines/testbed/support/golden"
)

// evenlySpaced returns a history of evenly spaced writes, each taking a fifth of the spacing.
func evenlySpaced(n int, every float64, columns string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "session,node,kind,key,arg,result,outcome,%s\n", columns)
	for i := range n {
		fmt.Fprintf(&b, "1,n1,write,%d,%d,,ok,%.6f,%.6f\n", i, i, float64(i)*every, (float64(i)+0.2)*every)
	}
	return b.String()
}

// Seconds in a column of milliseconds produce a note, and correct times do not.
func TestSecondsAsMilliseconds(t *testing.T) {
	messages := golden.Open(t)
	for name, c := range map[string]struct {
		text  string
		noted bool
	}{
		"seconds":            {evenlySpaced(200, 0.05, "sent_ms,done_ms"), true},
		"called so":          {evenlySpaced(200, 0.05, "sent_s,done_s"), false},
		"milliseconds":       {evenlySpaced(200, 50, "sent_ms,done_ms"), false},
		"quick, for long":    {evenlySpaced(20_000, 0.1, "sent_ms,done_ms"), false},
		"a few milliseconds": {evenlySpaced(5, 2, "sent_ms,done_ms"), false},
	} {
		notes := notesWith(notesText(mustParse(t, c.text, Options{})), "sent_s")
		if (len(notes) > 0) != c.noted {
			t.Errorf("%s: %q", name, notes)
		}
		messages.Check(t, name, strings.Join(notes, "\n"))
	}
}

// Fault times in seconds in a column of milliseconds produce a note. They are detected by comparison
// with the history's times.
func TestFaultsInSeconds(t *testing.T) {
	messages := golden.Open(t)
	text := evenlySpaced(600, 100, "sent_ms,done_ms")
	for end, noted := range map[time.Duration]bool{25 * time.Millisecond: true, 25 * time.Second: false, bench.Never: true} {
		h := mustParse(t, text, Options{Faults: []bench.Interval{{Fault: "kill(n1)", Start: 20 * time.Millisecond, End: end}}})
		notes := notesWith(notesText(h), "start_s")
		if (len(notes) > 0) != noted {
			t.Errorf("%v: %q", end, notes)
		}
		messages.Check(t, end.String(), strings.Join(notes, "\n"))
	}
}
