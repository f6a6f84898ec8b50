package benchtest

import (
	"os"
	"os/exec"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"nines/adapters/replica"
	"nines/docs/example/mirror"
)

// A forgetfulNode applies every attempt, because it gives each a new session.
type forgetfulNode struct {
	replica.Replica
	sessions *atomic.Uint64
}

func (n forgetfulNode) Submit(c replica.Call) error {
	c.Session = n.sessions.Add(1)
	return n.Replica.Submit(c)
}

func BenchmarkDuplicates(b *testing.B) {
	var sessions atomic.Uint64
	forgetful := func(env replica.Env) (replica.Replica, error) {
		r, err := mirror.Open(env)
		return forgetfulNode{r, &sessions}, err
	}
	Run(b, `
systems: [mirror, forgetful]
nodes: 2
time: virtual
duration: 10s
load: {rate: 50}
workload: {keys: 20}
faults: [{at: 2s, for: 1s, fault: isolate(leader)}]
matrix:
  faults[0].fault: [isolate(leader), kill(leader), "loss(leader, 20%)"]
`, System{Name: "mirror", Open: mirror.Open}, System{Name: "forgetful", Open: forgetful})
}

func TestWritesAreResentOnlyIfDuplicatesAreRemoved(t *testing.T) {
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^$", "-test.bench=Duplicates", "-test.benchtime=1x")
	cmd.Env = append(os.Environ(), "TMPDIR="+t.TempDir())
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v:\n%s", err, out)
	}
	for system, removes := range map[string]bool{"mirror": true, "forgetful": false} {
		noErrors := regexp.MustCompile(system + `/fault=isolate.*\s0 failed-%`).Match(out)
		warned := strings.Contains(string(out), "Warning: "+system)
		if noErrors != removes || warned == removes {
			t.Errorf("%s: no errors %v, warned %v:\n%s", system, noErrors, warned, out)
		}
	}
}
