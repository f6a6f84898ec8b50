package analysis

import (
	"testing"

	"nines/results"
	"nines/testbed/support/golden"
)

func TestNoEvidence(t *testing.T) {
	messages := golden.Open(t)
	failed := []Gate{{Name: "generator lag"}, {Name: "finished", Pass: true}, {Name: "probe lag"}}
	for _, c := range []struct {
		name   string
		s      Summary
		counts bool // as evidence
	}{
		{"correct", Summary{Valid: true, Verdict: VerdictOK}, true},
		{"promises nothing", Summary{Valid: true, Verdict: VerdictNA}, true},
		{"unknown is no pass", Summary{Valid: true, Verdict: VerdictUnknown}, false},
		{"illegal and not valid", Summary{Verdict: VerdictIllegal, Gates: failed}, false},
		{"not valid", Summary{Verdict: VerdictOK, Gates: failed}, false},
		{"planted", Summary{Valid: true, Verdict: VerdictOK, Facts: results.Facts{Expect: "ok"}}, false},
	} {
		got := c.s.NoEvidence()
		if (got == "") != c.counts {
			t.Errorf("%s: %q, want that it counts: %t", c.name, got, c.counts)
		}
		messages.Check(t, c.name, got)
	}
}

func TestLabelWithout(t *testing.T) {
	f := results.Facts{System: "etcdraft,rate=500,for=4s,prevote=off",
		Variant: []results.Variable{{Name: "rate", Value: "500"}, {Name: "for", Value: "4s"}, {Name: "prevote", Value: "off"}}}
	for _, c := range []struct {
		axes []string
		want string
	}{
		{nil, f.System},
		{[]string{"for"}, "etcdraft,rate=500,prevote=off"},
		{[]string{"for", "rate", "nodes"}, "etcdraft,prevote=off"},
	} {
		if got := LabelWithout(&f, c.axes...); got != c.want {
			t.Errorf("without %v: %s, want %s", c.axes, got, c.want)
		}
	}
}

// In a matrix over faults, the label has their sanitized names or their numbers.
func TestScheduleAxes(t *testing.T) {
	fault, other := results.Variable{Name: "fault", Value: "loss(leader, 20%)"}, results.Variable{Name: "faults[1].fault", Value: "{a: b}"}
	for label, variant := range map[string][]results.Variable{
		"etcdraft,fault=loss(leader-20%)":                               {fault},
		"etcdraft,fault=loss(leader-20%),for=3s,nodes=5":                {fault, {Name: "for", Value: "3s"}, {Name: "nodes", Value: "5"}},
		"etcdraft,nodes=5,fault#2":                                      {{Name: "nodes", Value: "5"}, fault},
		"etcdraft,faults[0].fault=kill(any),nodes=5,faults[1].fault#12": {{Name: "faults[0].fault", Value: "kill(any)"}, {Name: "nodes", Value: "5"}, other},
	} {
		want := "etcdraft"
		if len(variant) > 1 {
			want += ",nodes=5"
		}
		f := results.Facts{System: label, Variant: variant}
		if got := LabelWithout(&f, ScheduleAxes(&f)...); got != want {
			t.Errorf("%s: %s, want %s", label, got, want)
		}
	}
}
