package benchtest

import (
	"errors"
	"os"
	"os/exec"
	"strings"
	"testing"

	"nines/adapters/replica"
	"nines/docs/example/mirror"
)

func TestInvalidSystems(t *testing.T) {
	mine := System{Name: "mine", Open: mirror.Open}
	for want, own := range map[string][]System{
		`"raft" belongs to another system`: {{Name: "raft", Open: mirror.Open}},
		`"mine" belongs to another system`: {mine, mine},
		"System.Open is nil":               {{Name: "mine"}},
	} {
		if _, err := adapt(own); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestOwnSystemCannotHaveTheNameOfABuiltInOne(t *testing.T) {
	for _, name := range []string{"epaxos", "percolator", "calvin", "broken-order"} {
		if _, err := adapt([]System{{Name: name, Open: mirror.Open}}); err == nil || !strings.Contains(err.Error(), name) {
			t.Errorf("%s: got %v, want an error that names it", name, err)
		}
	}
}

const shortTrial = "time: virtual, warmup: 0s, duration: 2s, load: {rate: 200}, workload: {keys: 5}"

// failLaterVar makes BenchmarkOwnSystem fail in its second trial.
const failLaterVar = "NINES_TEST_FAIL_LATER"

func BenchmarkOwnSystem(b *testing.B) {
	opened := 0
	Run(b, "{systems: [mine], nodes: 2, "+shortTrial+"}", System{Name: "mine", Deduplicates: true, Open: func(env replica.Env) (replica.Replica, error) {
		if opened++; opened > 2 && os.Getenv(failLaterVar) != "" {
			return nil, errors.New("the node is broken")
		}
		return mirror.Open(env)
	}})
}

// Run must propagate a sub-benchmark's failure in a later repetition of -count, or go test would exit
// with status 0.
func TestFailureInLaterRepetition(t *testing.T) {
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^$", "-test.bench=OwnSystem", "-test.benchtime=1x", "-test.count=2")
	cmd.Env = append(os.Environ(), failLaterVar+"=1", "TMPDIR="+t.TempDir())
	out, err := cmd.CombinedOutput()
	if err == nil {
		t.Error("the benchmark passed")
	}
	for _, want := range []string{"p90-sec\t", "seed 2", "the node is broken"} {
		if !strings.Contains(string(out), want) {
			t.Errorf("no %q in:\n%s", want, out)
		}
	}
}
