package history

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"nines/analysis"
	"nines/testbed/support/golden"
)

// checkNamed returns one check of a history.
func checkNamed(t *testing.T, h *History, name string) analysis.Check {
	t.Helper()
	checks := summaryOf(h).Checks
	at := slices.IndexFunc(checks, func(c analysis.Check) bool { return c.Name == name })
	if at < 0 {
		t.Fatalf("no check %s in %+v", name, checks)
	}
	return checks[at]
}

func TestEmptyPollsAndOverdrafts(t *testing.T) {
	messages := golden.Open(t)
	const (
		poll  = "dequeue nil -> fail "
		drain = "drain nil -> ok [1]"
		move  = "transfer {:from 0, :to 1, :amount 9} -> fail "
		audit = "read nil -> ok {0 5, 1 5}"
	)
	plain := mustParse(t, sequential("enqueue 1", drain), Options{})
	for name, c := range map[string]struct {
		ops    []string
		errors uint64
	}{
		// The queue is not empty, and the check ignores that as Jepsen's does.
		"empty polls":            {[]string{"enqueue 1", poll + ":exhausted", poll + "nil, :error :empty", poll + "nil", drain}, 0},
		"one of several queues":  {[]string{"enqueue [7 1]", "dequeue [7 nil] -> fail [7 :exhausted]", "drain [7 nil] -> ok [7 [1]]"}, 0},
		"an exhausted drain":     {[]string{"enqueue 1", "dequeue nil -> ok 1", "drain nil -> ok :exhausted"}, 0},
		"failed polls":           {[]string{"enqueue 1", poll + ":timeout", poll + "nil, :error :pool-exhausted", "enqueue 2 -> fail 2, :error :exhausted", drain}, 3},
		"no reasons":             {[]string{"enqueue 1", poll + "nil", `enqueue "b" -> fail "b"`, drain}, 2},
		"overdrafts":             {[]string{audit, move + "[:negative 0 -4]", move + "nil, :error [:negative 0 -4]", move + "nil, :error :insufficient-funds"}, 0},
		"failed transfers":       {[]string{audit, move + "nil", move + "nil, :error :conflict", move + ":empty"}, 3},
		"an aborted transaction": {[]string{"txn [[:append 1 1]] -> fail nil, :error :precondition-failed", "txn [[:r 1 nil]] -> ok [[:r 1 []]]"}, 1},
	} {
		h := mustParse(t, sequential(c.ops...), Options{})
		messages.Check(t, name, addedNotes(h, plain))
		for form, h := range exports(t, h, Options{}) {
			s := summaryOf(h)
			if got := s.Counts.Due - s.Counts.OK; got != c.errors || s.Verdict != "ok" {
				t.Errorf("%s%s: %d errors, verdict %s; want %d, ok: %+v", name, form, got, s.Verdict, c.errors, s.Checks)
			}
		}
	}
}

// The first violation is found in a prefix of the history, but is explained from all of it.
func TestExplanationsAgreeWithTheHistory(t *testing.T) {
	messages := golden.Open(t)
	take := func(v string) string { return "dequeue nil -> ok " + v }
	inFlight := op("invoke", 9, "dequeue", "nil", 0) + sequential("enqueue 1", "enqueue 2", "enqueue 3", take("3"), take("2")) + op("ok", 9, "dequeue", "1", 20e6)
	for name, c := range map[string]struct {
		text, check string
		never       bool
	}{
		"reordered":            {sequential("enqueue 1", "enqueue 2", take("2"), take("1"), "drain nil -> ok []"), "queues", false},
		"left for the drain":   {sequential("enqueue 1", "enqueue 2", take("2"), "drain nil -> ok [1]"), "queues", false},
		"one was in flight":    {inFlight, "queues", false},
		"empty too early":      {sequential("enqueue 1", take("nil"), take("1")), "queues", false},
		"skipped for good":     {sequential("enqueue 1", "enqueue 2", take("2"), "drain nil -> ok []"), "queues", true},
		"a failed enqueue":     {sequential("enqueue 1 -> fail 1", take("1")), "queues", false},
		"a failed add":         {sequential("add 1 -> fail 1", "read nil -> ok #{1}"), "sets", false},
		"an invented element":  {sequential("add 1", "read nil -> ok #{1 2}"), "sets", true},
		"ahead of a later add": {sequential("add 2", "read nil -> ok 5", "add 3"), "counters", false},
	} {
		got := checkNamed(t, mustParse(t, c.text, Options{}), c.check)
		if got.Verdict != "illegal" || strings.Contains(got.Why, "never dequeued") && !c.never || strings.Contains(got.Why, "never add") && !c.never {
			t.Errorf("%s: %s: %s", name, got.Verdict, got.Why)
		}
		messages.Check(t, name, got.Why)
	}
}

func TestFinalReads(t *testing.T) {
	messages := golden.Open(t)
	const mark = ", :final? true"
	final := func(v string) string { return "read nil" + mark + " -> ok " + v + mark }
	finalList := func(v string) string { return "txn [[:r 1 nil]]" + mark + " -> ok [[:r 1 " + v + "]]" }
	const stale = "read nil -> ok nil"
	for name, c := range map[string]struct {
		ops     []string
		verdict analysis.Verdict
		lost    int
	}{
		"a counter converged":   {[]string{"add 3", "read nil -> ok 0", "add 4", final("7"), final("7")}, "ok", 0},
		"a counter lost an add": {[]string{"add 3", "add 4", final("7"), final("4")}, "illegal", 1},
		"a lost decrement":      {[]string{"add 3", "add -2", final("1"), final("3")}, "illegal", 1},
		"an unanswered add":     {[]string{"add 3", "add -2 -> info -2", final("1"), final("3")}, "ok", 0},
		"a set converged":       {[]string{"add 0", stale, "add 1", "add 2 -> info 2", final("[1 0]"), final("[0 1]")}, "ok", 0},
		"a set lost elements":   {[]string{"add 0", "add 1", "add 2", final("[0 1 2]"), final("[1]"), final("[0 1]")}, "illegal", 2},
		"a broadcast arrived":   {[]string{"read nil -> ok []", "broadcast 0", "broadcast 1", final("[0 1]")}, "ok", 0},
		"a broadcast was lost":  {[]string{"broadcast 0", "broadcast 1", final("[0 1]"), final("nil")}, "illegal", 2},
		"the final read failed": {[]string{"broadcast 0", "read nil" + mark + " -> fail nil, :error :timeout"}, "unknown", 0},
		"a register converged":  {[]string{"write 1", stale, final("1")}, "ok", 0},
		"marked on completion":  {[]string{"write 1", "read nil -> ok nil" + mark}, "illegal", 1},
		"a list converged":      {[]string{"txn [[:append 1 1]]", finalList("[1]")}, "ok", 0},
		"a list lost an append": {[]string{"txn [[:append 1 1]]", "txn [[:append 1 2]]", finalList("[1 2]"), finalList("[1]")}, "illegal", 1},
		"a bank":                {[]string{"transfer {:from 0, :to 1, :amount 1}", final("{0 4, 1 6}")}, "n/a", 0},
		"not final":             {[]string{"add 1" + mark, "read nil, :final? false -> ok 0"}, "n/a", 0},
	} {
		for _, level := range []Check{Strict, ReadCommitted} {
			h := mustParse(t, sequential(c.ops...), Options{Check: level})
			got := checkNamed(t, h, "durable")
			if got.Verdict != c.verdict || got.Lost != c.lost || strings.Contains(notesText(h), "final?") {
				t.Errorf("%s, %s: %s with %d lost, want %s with %d: %s\n%s", name, level, got.Verdict, got.Lost, c.verdict, c.lost, got.Why, notesText(h))
			}
			if level == Strict {
				messages.Check(t, name, got.Why)
			}
		}
	}
}

func TestOneMistakeGivesOneProblem(t *testing.T) {
	for name, c := range map[string]struct {
		text  string
		lines []int
	}{
		"unsupported operations": {sequential("send [1 2]", "send [1 3]", "read nil -> ok [1 2 3]", "poll nil", "send [1 4]"), []int{1, 7}},
		"an invalid invocation":  {sequential("cas 1", "write 1"), []int{1}},
		"an invalid completion":  {op("invoke", 0, "write", "1", 1) + op("okay", 0, "write", "1", 2) + op("invoke", 0, "write", "2", 3), []int{2}},
	} {
		_, err := parseString(c.text, Options{})
		problems, _ := errors.AsType[Problems](err)
		var lines []int
		for _, p := range problems {
			lines = append(lines, p.Line)
		}
		if !slices.Equal(lines, c.lines) {
			t.Errorf("%s: want problems in the lines %v: %v", name, c.lines, err)
		}
	}
}
