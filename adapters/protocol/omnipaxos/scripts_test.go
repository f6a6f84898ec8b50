package omnipaxos

import (
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"nines/adapters/replica"
)

// TestScripts runs the golden scripts; -rewrite regenerates them. The commands are:
//
//   - cluster starts three servers, or as many as nodes= specifies. With "led", the last one is already
//     the leader. The start of their rounds depends on seed=.
//   - links keeps only the listed links.
//   - run executes its input and runs until the cluster is idle.
//   - rounds advances time by n= heartbeat rounds.
//   - exec executes its input; see package sim for the language.
//
// The output of run and rounds omits periodic messages.
func TestScripts(t *testing.T) {
	datadriven.Walk(t, "testdata/scripts", func(t *testing.T, path string) {
		var c *testCluster
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			switch d.Cmd {
			case "cluster":
				nodes := 3
				d.MaybeScanArgs(t, "nodes", &nodes)
				seed := uint64(3)
				d.MaybeScanArgs(t, "seed", &seed)
				c = newTestCluster(t, nodes, seed, replica.Batch{MaxEntries: 4, SnapshotEvery: 4, Trailing: 1})
				if d.HasArg("led") {
					c.rounds(3)
					c.sim.Log()
				}
				return withoutPeriodic(c.sim.Log())
			case "links":
				if err := c.parseLinks(d.Input); err != nil {
					return err.Error()
				}
				return ""
			case "run":
				log := c.sim.Exec(d.Input)
				c.settle()
				return withoutPeriodic(log + c.sim.Log())
			case "rounds":
				n := 1
				d.MaybeScanArgs(t, "n", &n)
				c.rounds(n)
				return withoutPeriodic(c.sim.Log())
			default:
				return c.sim.Exec(d.Input)
			}
		})
	})
}

func (c *testCluster) rounds(n int) {
	for range n * electionTicks / roundsPerTimeout {
		c.tick()
	}
}

// withoutPeriodic removes periodic and lost messages from a trace.
func withoutPeriodic(log string) string {
	var b strings.Builder
	for line := range strings.Lines(log) {
		event, message, _ := strings.Cut(line, ": ")
		word, _, _ := strings.Cut(message, " ")
		periodic := []string{"heartbeat", "alive", "decide", "heard", "who"}
		if !slices.Contains(periodic, word) && !strings.HasSuffix(event, " is lost") {
			b.WriteString(line)
		}
	}
	return b.String()
}
