package faultrecord

import (
	"slices"
	"strings"
	"testing"

	"nines/bench"
)

func TestRecordedTargets(t *testing.T) {
	on := func(name, nodes string) bench.Target { return bench.Target{Name: name, Nodes: strings.Fields(nodes)} }
	for _, c := range []struct {
		nodes   string
		targets []bench.Target
		want    string
	}{
		{"n3 n1 n2", []bench.Target{on("leader", "n3"), on("rest", "n1 n2")}, "leader n3, rest n1 n2"},
		{"n1 n2 n3", []bench.Target{on("{n1, n2}", "n1 n2"), on("n3", "n3")}, "n1 n2, n3"},
		{"n1 n2", []bench.Target{on("leader", "n1"), on("leader", "n1"), on("leader", "n2")}, "leader n1, leader n2"},
		{"n3", []bench.Target{on("follower", "n2")}, "n3"}, // the system chose another successor
		{"", []bench.Target{on("leader", "n2")}, ""},       // the injection failed
	} {
		if got := DescribeNodes(&bench.Interval{Nodes: strings.Fields(c.nodes), Targets: c.targets}); got != c.want {
			t.Errorf("%v on %s: got %q, want %q", c.targets, c.nodes, got, c.want)
		}
	}
}

func TestContenders(t *testing.T) {
	v := bench.Interval{Parts: []bench.FaultPart{{Contender: "c3", Origin: bench.OriginPreparatory}, {Contender: "c1"}, {Contender: "c1"}, {}}}
	if got := OnNodes(&v); got != " on holder c1" {
		t.Errorf("got %q", got)
	}
	v.Nodes, v.Targets = []string{"n3"}, []bench.Target{{Name: "leader", Nodes: []string{"n3"}}}
	if got := DescribeNodes(&v); got != "holder c1, leader n3" {
		t.Errorf("got %q", got)
	}
}

func TestRecordsWithoutTargets(t *testing.T) {
	for _, c := range []struct{ fault, nodes, want string }{
		{"kill(leader)", "n3", "leader n3"},
		{`kill(leader) + mark("drill")`, "n3", "leader n3"},
		{"kill(n2)", "n2", "n2"},
		{"kill(majority)", "n1 n3", "majority n1 n3"},
		{"one-way(rest -> leader)", "n2 n3 n1", "rest n2 n3, leader n1"},
		{"delay(leader -> rest, 50ms ± 10ms)", "n2 n1 n3", "leader n2, rest n1 n3"},
		{"partition({n1, n4} | random(2) | rest)", "n1 n4 n2 n5 n3", "n1 n4, random(2) n2 n5, rest n3"},
		{"partition(leader | clients)", "n2", "leader n2"},
		{"at(voted, partition(coordinator | rest))", "n2 n1 n3", "coordinator n2, rest n1 n3"},

		{"one-way(majority -> rest)", "n1 n3 n2", "n1 n3 n2"},
		{"loss(leader -> all, 5%)", "n2 n1 n3", "n2 n1 n3"},
		{"kill(follower) + slow-sync(leader, 20ms)", "n1 n2", "n1 n2"},
		{"kill(leader), kill(any)", "n1", "n1"},
		{"one-of(kill(leader), kill(follower))", "n1", "n1"},
		{"chained(follower)", "n1 n2", "n1 n2"},
		{"ring()", "n1 n2 n3 n4", "n1 n2 n3 n4"},
		{"deploy(canary)", "a", "a"},
	} {
		if got := DescribeNodes(&bench.Interval{Fault: c.fault, Nodes: strings.Fields(c.nodes)}); got != c.want {
			t.Errorf("%s on %s: got %q, want %q", c.fault, c.nodes, got, c.want)
		}
	}
	split := bench.Interval{Fault: "partition(majority | rest)", Nodes: []string{"n1", "n3", "n2"}, Sides: [][]string{{"n1", "n3"}, {"n2"}}}
	if got, want := OnNodes(&split), " on majority n1 n3, rest n2"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// Whatever text an imported fault has, its description keeps all nodes.
func FuzzDescribe(f *testing.F) {
	f.Add("partition({n1, n4} | random(2) | rest)", "n1 n4 n2 n5 n3")
	f.Add("at(voted, kill(random(99999999999999999999)))", "n1")
	f.Fuzz(func(t *testing.T, fault, list string) {
		nodes := strings.Fields(list)
		got := DescribeNodes(&bench.Interval{Fault: fault, Nodes: nodes})
		if slices.ContainsFunc(nodes, func(n string) bool { return !strings.Contains(got, n) }) {
			t.Errorf("%q on %q: got %q", fault, nodes, got)
		}
	})
}
