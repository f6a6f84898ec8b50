package raftkv_test

import (
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"nines/bench/servicetest"
	"nines/docs/example/raftkv"
	"nines/internal/testenv"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// A recorder keeps the failures of a test.
type recorder struct {
	*testing.T
	failures string
}

func (r *recorder) Error(args ...any) { r.failures += fmt.Sprint(args...) }

// Each planted bug is found, fails as a regression test, and passes once it is fixed.
func TestPlantedBugs(t *testing.T) {
	testenv.Search(t)
	for name, bug := range map[string]raftkv.Config{"stale reads": {StaleReads: true}, "early acknowledgement": {EarlyAck: true}} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			t.Setenv("TMPDIR", t.TempDir())
			broken := store
			broken.SearchFor = 10 * time.Minute
			broken.Start = func(n servicetest.Node) (io.Closer, error) {
				c := bug
				c.Name, c.Peers, c.Dir, c.Log, c.Listen, c.Dial = n.Name, n.Peers, n.Dir, n.Log, n.Listen, n.Dial
				return raftkv.Start(c)
			}
			search := &recorder{T: t}
			servicetest.Explore(search, broken)
			if t.Log(search.failures); !strings.Contains(search.failures, "(safety)") {
				t.Fatal("the search found no violation")
			}
			t.Setenv("NINES_SEARCH", "0")
			before := &recorder{T: t}
			servicetest.Explore(before, broken)
			if t.Log(before.failures); !strings.Contains(before.failures, "failed in run") {
				t.Error("the regression test passes before the fix")
			}
			servicetest.Explore(t, store)
		})
	}
}
