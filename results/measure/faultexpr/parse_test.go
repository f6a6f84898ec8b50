package faultexpr

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"nines/bench"
)

func describeCalls(e Expr) string {
	var all []string
	for _, c := range Calls(e) {
		all = append(all, fmt.Sprintf("%s%v%v", c.Kind, c.Targets, c.Args))
	}
	return strings.Join(all, " ")
}

func TestParse(t *testing.T) {
	for _, c := range []struct {
		text  string
		shape Expr
		calls string
	}{
		{"crash(leader(s1))", Call{}, "crash[leader(s1)][]"},
		{"crash(leader(eu-1.a))", Call{}, "crash[leader(eu-1.a)][]"},
		{"drift(random(1), +20%)", Call{}, "drift[random(1)][+20%]"},
		{"delay({n1, n2} -> rest, 50ms ± 10ms)", Call{}, "delay[{n1, n2} rest][50ms ± 10ms]"},
		{"links(n1-n2, n2-n3)", Call{}, "links[n1-n2 n2-n3][]"},
		{"move-slots(s1, s2)", Call{}, "move-slots[][s1 s2]"},
		{`run("a\"), b for c", heal="d")`, Call{}, `run[]["a\"), b for c" heal="d"]`},
		{`mark("kill(all)")`, Annotation{}, ""},
		{`ring() + mark("a + b")`, Together{}, "ring[][]"},
		{"at(voted, kill(coordinator) + pause(n1))", At{}, "kill[coordinator][] pause[n1][]"},
		{"replace(n1) + at(join 2, crash(n2) for 3s)", Together{}, "replace[n1][] crash[n2][]"},
		{"one-of(kill(n1), partition(n1 | rest))", Choice{}, "kill[n1][] partition[n1 rest][]"},
		{"isolate(n1) until 1s after ack", Sequence{}, "isolate[n1][]"},
		{"kill(n1) for 2s, stop(n2)", Sequence{}, "kill[n1][] stop[n2][]"},
		{"*(leader, *)", Call{}, "*[leader][*]"},
		{"nemesis start-partition", Opaque(""), ""},
		{"down for the backup, again", Opaque(""), ""},
		{"manual kill(leader(s1)) by the operator", Opaque(""), "kill[leader(s1)][]"},
		{"restart (planned)", Opaque(""), ""},
		{"kill(", Opaque(""), ""},
		{"", Opaque(""), ""},
	} {
		e := Parse(c.text)
		if reflect.TypeOf(e) != reflect.TypeOf(c.shape) || describeCalls(e) != c.calls || e.String() != c.text {
			t.Errorf("%s is read as the %T %s, with the calls %s", c.text, e, e, describeCalls(e))
		}
	}
}

func TestReadKeepsPositions(t *testing.T) {
	e, mistake := Read(" delay ( n1->n2 , 5ms ) for  2s, ring()")
	if mistake != nil {
		t.Fatal(mistake)
	}
	first := e.(Sequence)[0]
	want := Source{Name: Span{"delay", 1}, Args: []Span{{"n1->n2", 9}, {"5ms", 18}}, End: 22}
	if got := first.Fault.(Call).Source; !reflect.DeepEqual(got, want) || first.Limit != (Span{"2s", 29}) {
		t.Errorf("got %v for %v, want %v for 2s at byte 29", got, first.Limit, want)
	}
}

func TestQuotedTextIsNoCall(t *testing.T) {
	cuts := func(c bench.FaultClass) bool { return c.Cuts }
	for fault, want := range map[string]bool{
		"kill(n1) + one-way(leader -> rest)":  true,
		`mark("one-way(leader -> n1)")`:       false,
		`run("one-way(leader -> n1)")`:        false,
		`note "one-way(leader -> n1)" by ops`: false,
	} {
		if HasKind(fault, "one-way") != want || HasClass(fault, cuts) != want || HasRole(fault, "leader") != want || SelectsByName(fault) != want {
			t.Errorf("%s: want %t", fault, want)
		}
	}
}

func TestResolve(t *testing.T) {
	const fault = "one-of(kill(n1), stop(n1)) for 1s, pause(n2), one-of(kill(n3), stop(n3))"
	for picked, want := range map[string]string{
		"":                   fault,
		"stop(n1)":           "stop(n1) for 1s, pause(n2), one-of(kill(n3), stop(n3))",
		"stop(n1), kill(n3)": "stop(n1) for 1s, pause(n2), kill(n3)",
	} {
		if got := Resolve(fault, picked).String(); got != want {
			t.Errorf("with %q: got %s, want %s", picked, got, want)
		}
	}
}

// Reading and printing a text changes only its spaces.
func FuzzParse(f *testing.F) {
	for _, fault := range []string{
		"kill(n1) + delay({n2, n3} -> rest, 1ms)", "at(voted, kill(coordinator))", "a(), b()", "a()) + (", "", `a(b, ")") for 1s, c until ack, , for `,
	} {
		f.Add(fault)
	}
	squeeze := func(s string) string { return strings.Join(strings.Fields(s), "") }
	f.Fuzz(func(t *testing.T, fault string) {
		e := Parse(fault)
		if squeeze(e.String()) != squeeze(fault) {
			t.Errorf("%q is printed as %q", fault, e)
		}
		Calls(Untriggered(Unannotated(Resolve(fault, fault))))
	})
}
