package faultrecord

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"nines/bench"
)

// Package chaos compares the derived parts of its own faults with the recorded ones. These records have less.
func TestPartsOfForeignAndOldRecords(t *testing.T) {
	for _, c := range []struct{ fault, nodes, down, want string }{
		{"nemesis start", "", "", "[]"},
		{"failure of zone b", "n1 n2", "n1", "[n1 n2]; [n1]stopped"},
		{"deploy(canary)", "a", "", "deploy[a]"},
		{"kill(n1)", "n1", "", "kill[n1]unsteady?"},
		{"kill(leader)", "n1", "n1", "kill[n1]stopped"},
		{`pause(leader) + mark("drill")`, "n1", "", "pause[n1]paused"},
		{"pause(n1) + crash(n2)", "n1 n2", "n2", "pause[n1]paused; crash[n2]stopped"},
		{"pause(leader) + crash(follower)", "n1 n2", "n2", "pause[n1 n2]unsteady?; crash[n1 n2]unsteady?; [n2]stopped"},
		{"pause(n1), pause(n2)", "n1 n2", "", "pause[n1]unsteady?; pause[n2]unsteady?"},
		{`mark("pause(n1)")`, "", "", ""},
	} {
		v := bench.Interval{Fault: c.fault, Nodes: strings.Fields(c.nodes), Down: strings.Fields(c.down), Start: 1, Injected: 2, HealFrom: 3, End: 4}
		var got []string
		for _, p := range Parts(&v) {
			text := fmt.Sprintf("%s%v%s", p.Kind, p.Nodes, p.Effect)
			if p.Approximate {
				text += "?"
			}
			got = append(got, text)
			if p.From != 1 || p.To != 3 || p.End != 4 {
				t.Errorf("%s: %+v has other times than its interval", c.fault, p)
			}
		}
		if strings.Join(got, "; ") != c.want {
			t.Errorf("%s: got %q, want %q", c.fault, got, c.want)
		}
	}
}

func TestUnsupportedFaultHasNoParts(t *testing.T) {
	if parts := Parts(&bench.Interval{Fault: "pause(n1)", NA: "no signals"}); parts != nil {
		t.Errorf("got %+v", parts)
	}
}

// Whatever a fault is called, the nodes that count as stopped are those that its record has as down.
func FuzzParts(f *testing.F) {
	f.Add("kill(n1) + restart(n2) + at(stop, kill(n3)), one-of(a(), b())", "a()", "n1 n2 n3", "n1")
	f.Fuzz(func(t *testing.T, fault, picked, nodes, down string) {
		v := bench.Interval{Fault: fault, Picked: picked, Nodes: strings.Fields(nodes), Down: strings.Fields(down), HealFrom: 1, End: 1}
		var got []string
		for _, p := range Parts(&v) {
			if p.Effect == bench.EffectStopped {
				got = union(got, p.Nodes)
			}
		}
		slices.Sort(got)
		if want := slices.Compact(slices.Sorted(slices.Values(v.Down))); !slices.Equal(got, want) {
			t.Errorf("%q stopped %q, want %q", fault, got, want)
		}
	})
}
