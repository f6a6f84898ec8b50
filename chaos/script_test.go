package chaos

import (
	"context"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"nines/bench"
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
	for text, want := range map[string]string{
		`run(kubectl)`:   `found "kubectl" instead of a quoted string`,
		`run("kubectl`:   `instead of a quoted string`,
		`run("")`:        "the command is empty",
		`run("ls | wc")`: "is shell syntax",
		`run("sh -c 'kubectl delete pod {leader}'")`: "pass it as an argument",
		`run("{leader} now")`:                        "want an executable first",
		`run("stop {leadr}")`:                        `did you mean "leader"?`,
		`run("a", heel="b")`:                         `option "heel" is unknown`,
		`run("a", timeout=soon)`:                     "want a duration such as 30s",
		`mark("")`:                                   "one non-empty line",
		`mark("a", heal="b")`:                        `instead of ")"`,
	} {
		if _, err := Parse(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", text, err, want)
		}
	}
	if f, err := Parse(Mark("a \"b\"\n \\c")); err != nil || f.String() != `mark("a \"b\" \\c")` {
		t.Errorf("%v, %v", f, err)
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
	v := intervalOf(t, `run("echo delete {leader} {all.address}", heal="echo back {leader}") + mark("now")`, false)
	const want = "echo delete n1 n1.example:1 n2.example:1 n3.example:1: exit code 0: delete n1 n1.example:1 n2.example:1 n3.example:1; " +
		"echo back n1: exit code 0: back n1; marked: now"
	if v.Evidence != want || v.Error != "" || len(v.Nodes) != 3 {
		t.Errorf("%+v", v)
	}
}

// The heal command also runs after a failure, a timeout or cancellation.
func TestScriptIsHealed(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ command, timeout, err string }{
		"it fails":          {"sh -c 'echo no; exit 3'", "1m", "exit code 3: no"},
		"it takes too long": {"sleep 600", "3s", "it was killed after 3s"}, // the heal command has the same timeout
		"the run ends":      {"true", "1m", ""},
	} {
		t.Run(name, func(t *testing.T) {
			healed := filepath.Join(t.TempDir(), "healed")
			v := intervalOf(t, `run("`+c.command+`", heal="touch `+healed+`", timeout=`+c.timeout+`)`, c.err == "")
			if (c.err == "") != (v.Error == "") || !strings.Contains(v.Error, c.err) {
				t.Errorf("error %q, want %q", v.Error, c.err)
			}
			if _, err := os.Stat(healed); err != nil {
				t.Errorf("got %v, want the file that the heal command creates", err)
			}
		})
	}
}

// A cluster without node addresses does not support commands.
func TestScriptNeedsAddresses(t *testing.T) {
	f, err := Parse(`run("true")`)
	if err != nil {
		t.Fatal(err)
	}
	if err := checkSupport(newFake(3), f); err == nil || !strings.Contains(err.Error(), "custom commands") {
		t.Errorf("%v", err)
	}
}
