package verdict

import (
	"slices"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"nines/analysis/internal/loss"
	"nines/analysis/internal/record"
	"nines/testbed/support/golden"
)

const msec = time.Millisecond

func TestMain(m *testing.M) {
	goleak.VerifyTestMain(m)
}

// analyze checks a trial whose workload is not messages.
func analyze(in record.Input) Result {
	return Of(loss.Of(record.New(in)))
}

func trialOf(in record.Input) *trial {
	return newTrial(loss.Of(record.New(in)))
}

func checkNamed(t *testing.T, s Result, name string) Check {
	t.Helper()
	i := slices.IndexFunc(s.Checks, func(c Check) bool { return c.Name == name })
	if i < 0 {
		t.Fatalf("no check %q in %+v", name, s.Checks)
	}
	return s.Checks[i]
}

// checkViolation compares the explanation of a violation and its witness with their golden text.
func checkViolation(t *testing.T, messages *golden.Messages, name string, c Check) {
	t.Helper()
	var operations []string
	for _, w := range c.Witness {
		operations = append(operations, w.What)
	}
	messages.Check(t, name, c.Why+"\n"+c.Under+"\n"+strings.Join(operations, "; "))
}
