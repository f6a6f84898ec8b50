package explore

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"nines/bench/explore"
	"nines/bench/run/protocols"
)

func TestLongSequenceIsPrintedAsATimeline(t *testing.T) {
	const scenario = `{systems: [raft], time: virtual, duration: 20s, load: {rate: 5}, workload: {keys: 3}, probes: {rate: 5},
regression: {progress_timeout: 5s}, faults: [
  {at: 1s, for: 2s, fault: "isolate(all) + requests(leader, 4) for 100ms, isolate(n1) for 900ms, delay(all, 10ms) for 1s"},
  {at: 10s, for: 10s, fault: one-way(rest -> leader)}]}`
	job := explore.Job{Scenario: scenario, Keep: filepath.Join(t.TempDir(), "run")}
	if o, err := explore.NewMemory(protocols.All(), nil).Run(t.Context(), job); err != nil || o.Violation() == nil {
		t.Fatalf("%v: %+v", err, o)
	}
	var got strings.Builder
	printFaults(&got, "", make([]explore.Fault, 1), injectedIn(job.Keep))
	const want = `- isolate and delay in 3 stages:
   1.00 s  isolate(all) + requests(leader, 4) for 100ms (leader N)
   1.10 s  isolate(N) for 900ms
   2.00 s  delay(all, 10ms) for 1s
`
	if regexp.MustCompile(`n\d`).ReplaceAllString(got.String(), "N") != want {
		t.Error(got.String())
	}
}
