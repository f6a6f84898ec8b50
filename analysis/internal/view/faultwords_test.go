package view

import (
	"cmp"
	"strings"
	"testing"

	"nines/chaos"
)

func recorded(t *testing.T, written string) string {
	t.Helper()
	f, err := chaos.Parse(written)
	if err != nil {
		t.Fatal(err)
	}
	return f.String()
}

func TestFaultWords(t *testing.T) {
	for written, want := range map[string]string{ // "" stands for the expression
		"kill(holder) + crash(leader)":          "Lock holder crashes and leader crashes",
		"partition(holder | rest)":              "Lock holder is isolated",
		"one-way(rest->leader)":                 "Leader receives nothing",
		"one-way(leader -> rest)":               "Leader cannot send",
		"one-way(node 2 -> leader)":             "Node n2 cannot send to leader",
		"delay(leader, 50ms ± 10ms)":            "Leader's links +50 ms ± 10 ms",
		"at(voted, kill(coordinator))":          "Coordinator loses power after the votes",
		"crash(follower) + stall(leader)":       "Follower crashes and leader's disk stalls",
		"constrained(follower, 500ms)":          "Only stale follower reaches a quorum",
		"kill(leader) for 2s, isolate(leader)":  "",
		"crash(leader), crash(leader)":          "",
		"one-of(kill(leader), isolate(leader))": "",
		"crash({n1, n3})":                       "",
		"crash(leader) + stall(random(2))":      "",
		`mark("a) + crash(leader")`:             "",
	} {
		expression := recorded(t, written)
		if got := FaultWords(expression); got != cmp.Or(want, expression) {
			t.Errorf("%s: %q, want %q", expression, got, want)
		}
	}
}

func TestEveryKindHasWords(t *testing.T) {
	for _, k := range chaos.Kinds() {
		expression := recorded(t, k.Example)
		got := FaultWords(expression)
		literal := map[string]bool{"links": true, "add": true, "move-slots": true, "reads-only": true, "requests": true, "read-keys": true, "run": true, "mark": true}[k.Name]
		if (got == expression) != literal || strings.Contains(got, "$") {
			t.Errorf("%s: %q", expression, got)
		}
	}
}
