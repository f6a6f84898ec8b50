package chaos

import (
	"context"
	"os"
	"path/filepath"
	"reflect"
	"testing"
	"time"

	"nines/bench"
	"nines/testbed/support/golden"
)

// addressable is a fake whose nodes have addresses.
type addressable struct{ *fake }

func (addressable) Address(node string) string { return node + ".example:1" }

func newReachable() addressable {
	f := newFake(3)
	f.caps = CanRun
	return addressable{f}
}

func TestParseScript(t *testing.T) {
	messages := golden.Open(t)
	for text, want := range map[string]string{
		`run( "kubectl delete pod {leader}" )`:                          `run("kubectl delete pod {leader}")`,
		`run("a {n2}",heal="b {n2.address}",timeout=90s)`:               `run("a {n2}", heal="b {n2.address}", timeout=1m30s)`,
		`run("sh -c \"echo \\\\ \\\"hi\\\"\"") + mark("now, or never")`: `run("sh -c \"echo \\\\ \\\"hi\\\"\"") + mark("now, or never")`,
		`run("a") for 2s, run("b")`:                                     `run("a") for 2s, run("b")`,
	} {
		f, err := Parse(text)
		if err != nil || f.String() != want {
			t.Errorf("%s: %v, %v; want %s", text, f, err, want)
			continue
		}
		if again, err := Parse(want); err != nil || !reflect.DeepEqual(f, again) {
			t.Errorf("%s and %s differ: %v", text, want, err)
		}
	}
	for _, text := range []string{
		`run(kubectl)`,
		`run("kubectl`,
		`run("")`,
		`run("ls | wc")`,
		`run("sh -c 'kubectl delete pod {leader}'")`,
		`run("{leader} now")`,
		`run("stop {leadr}")`,
		`run("a", heel="b")`,
		`run("a", timeout=soon)`,
		`mark("")`,
		`mark("a", heal="b")`,
	} {
		_, err := Parse(text)
		messages.Error(t, text, err)
	}
	if f, err := Parse(Mark("a \"b\"\n \\c")); err != nil || f.String() != `mark("a \"b\" \\c")` {
		t.Errorf("%v, %v", f, err)
	}
}

func TestCommandAtFailpointTakesItsRoles(t *testing.T) {
	if err := Check(must(t, `at(voted, run("echo {coordinator} {participant}"))`), 3); err != nil {
		t.Error(err)
	}
}

// intervalOf runs a fault and returns its interval. It heals the fault after a moment or, with interrupt,
// cancels the run once the fault is active.
func intervalOf(t *testing.T, text string, interrupt bool) bench.Interval {
	t.Helper()
	f, err := Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	cfg := Config{Cluster: newReachable(), Base: time.Now(), Steps: []Step{{For: 50 * time.Millisecond, Fault: f}}, Duration: time.Hour}
	if interrupt {
		cfg.Steps[0].For, cfg.Changed = time.Minute, func(bench.Interval, bool) { cancel() }
	}
	list, err := Run(ctx, cfg)
	if err != nil || len(list) != 1 {
		t.Fatalf("got %+v, %v; want one interval", list, err)
	}
	return list[0]
}

// Placeholders expand to arguments, and the output and exit code become the evidence.
func TestRunScript(t *testing.T) {
	messages := golden.Open(t)
	v := intervalOf(t, `run("echo delete {leader} {all.address}", heal="echo back {leader}") + mark("now")`, false)
	if v.Error != "" || len(v.Nodes) != 3 {
		t.Errorf("%+v", v)
	}
	golden.Check(t, messages, "evidence", v.Evidence, "delete n1 n1.example:1 n2.example:1 n3.example:1 0 back now")
}

// The heal command also runs after a failure, a timeout or cancellation.
func TestScriptIsHealed(t *testing.T) {
	t.Parallel()
	messages := golden.Open(t)
	for name, c := range map[string]struct{ command, timeout, err string }{
		"it fails":          {"sh -c 'echo no; exit 3'", "1m", "3 no"},
		"it takes too long": {"sleep 600", "3s", "3s"}, // the heal command has the same timeout
		"the run ends":      {"true", "1m", ""},
	} {
		t.Run(name, func(t *testing.T) {
			healed := filepath.Join(t.TempDir(), "healed")
			v := intervalOf(t, `run("`+c.command+`", heal="touch `+healed+`", timeout=`+c.timeout+`)`, c.err == "")
			checkText(t, messages, name, v.Error, c.err)
			if _, err := os.Stat(healed); err != nil {
				t.Errorf("got %v, want the file that the heal command creates", err)
			}
		})
	}
}

// A cluster without node addresses does not support commands.
func TestScriptNeedsAddresses(t *testing.T) {
	messages := golden.Open(t)
	f, err := Parse(`run("true")`)
	if err != nil {
		t.Fatal(err)
	}
	messages.Error(t, "without addresses", checkSupport(newFake(3), f))
}
