package cmd

import (
	"fmt"
	"log"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"nines/adapters/protocol/raft"
	"nines/adapters/replica"
	"nines/adapters/system"
)

// declaresListed is the variable that gives this binary the [listedSystems].
const declaresListed = "NINES_TEST_LISTED"

func listedSystems() []system.System {
	correct, _ := raft.System().With(nil) // its own tests cover the declaration
	return []system.System{
		{Name: "plain", Open: func(env replica.Env) (replica.Replica, error) {
			fmt.Print("{}\nan unfinished line")
			env.Clock = replica.SystemClock{}
			r, err := correct.Open(env)
			return struct{ replica.Replica }{r}, err
		}},
		{Name: "fatal", OwnFiles: true, Open: func(replica.Env) (replica.Replica, error) {
			log.Fatal("no configuration file")
			return nil, nil
		}},
		{Name: "quitter", Open: func(replica.Env) (replica.Replica, error) {
			os.Exit(0)
			return nil, nil
		}},
	}
}

// listOutside returns the output of nines list systems NAME, which must succeed and leave no files.
func listOutside(t *testing.T, name string) string {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	scratch := t.TempDir()
	list := exec.CommandContext(t.Context(), self, "list", "systems", name)
	list.Env = append(os.Environ(), declaresListed+"=on", "TMPDIR="+scratch)
	out, err := list.CombinedOutput()
	if err != nil {
		t.Errorf("%s: %v:\n%s", name, err, out)
	}
	if left, err := os.ReadDir(scratch); len(left) > 0 || err != nil {
		t.Errorf("%s left the files %v: %v", name, left, err)
	}
	return joinWords(string(out))
}

func TestOutsideSystemHasOnlyTheFaultsThatItSupports(t *testing.T) {
	t.Parallel()
	out := listOutside(t, "plain")
	unwanted := regexp.MustCompile(`\b(transfer-leader|add|remove|replace|skew|strobe|drift|Warning|unfinished)\b`)
	if unwanted.MatchString(out) || !strings.Contains(out, "torn-write") {
		t.Error(out)
	}
}

func TestOutsideSystemIsListedIfItEndsItsProcess(t *testing.T) {
	t.Parallel()
	for name, cause := range map[string]string{"fatal": "no configuration file", "quitter": "exit status 0"} {
		out := listOutside(t, name)
		if !strings.Contains(out, "Warning: "+name) || !strings.Contains(out, cause) || !strings.Contains(out, "isolate") {
			t.Errorf("%s: want its faults, and a warning with %q: %s", name, cause, out)
		}
	}
}
