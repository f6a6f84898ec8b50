package faultexpr

import (
	"slices"
	"strings"
	"testing"
)

func TestOf(t *testing.T) {
	for fault, want := range map[string][][2]string{
		"delay({n1, n2}, 5ms) + kill(n3)":          nil,
		`run("a\"), b for c")`:                     nil,
		"replace(n1) + at(join, crash(n2) for 3s)": nil,
		"isolate(n1) until ack":                    {{"isolate(n1)", "until ack"}},
		"loss(all, 5%) for 2s, kill(n1), pause(n2) until 1s after new-leader": {
			{"loss(all, 5%)", "for 2s"}, {"kill(n1)", ""}, {"pause(n2)", "until 1s after new-leader"},
		},
	} {
		var got [][2]string
		for _, s := range Stages(fault) {
			got = append(got, [2]string{s.Fault.String(), s.Lasts})
		}
		if !slices.Equal(got, want) || ShortName(fault) != fault {
			t.Errorf("%s has the stages %q and the name %q", fault, got, ShortName(fault))
		}
	}
}

func TestLongSequenceHasAShortName(t *testing.T) {
	fault := strings.Repeat("isolate(all) + requests(leader, 4) for 20ms, ", 6) + "pause(leader)"
	if got := ShortName(fault); got != "isolate and pause in 7 stages" {
		t.Error(got)
	}
}
