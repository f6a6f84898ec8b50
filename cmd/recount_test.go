package cmd

import (
	"fmt"
	"math"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"nines/analysis"
	"nines/internal/testenv"
	"nines/testbed/support/clitest"
)

// The manual's script must agree with the report, to within the resolution of each outage.
func TestRecountScript(t *testing.T) {
	python := testenv.Program(t, "python3")
	clitest.Slow(t)
	var scenarios []string
	for _, fault := range []string{"kill(leader)", "isolate(leader)", "slow-sync(leader, 30ms)", "slow-sync(leader, 300ms)", "delay(leader, 200ms)"} {
		scenarios = append(scenarios, "system: etcdraft}], load: {rate: 50}, faults: [{at: 3s, for: 12s, fault: '"+fault+"'}]")
	}
	const oneKey = "system: epaxos}], links: 3-region, workload: {name: register, reads: 0}, probes: {rate: 20}, "
	scenarios = append(scenarios,
		oneKey+"load: {rate: 200, policy: round-robin}, faults: [{at: 3s, every: 6s, for: 3s, fault: crash(n1)}]",
		oneKey+"load: {rate: 50, policy: pinned(n1)}, faults: [{at: 3s, for: 12s, fault: crash(n1)}]")
	for _, fields := range scenarios {
		s, dir, _, _, _ := runScenario(t, "{time: virtual, duration: 18s, systems: [{label: tested, "+fields+"}", "tested-1")
		history, _, _ := nines(t, "export", dir)
		script := exec.CommandContext(t.Context(), python, "../docs/example/recount.py")
		script.Stdin = strings.NewReader(history)
		out, err := script.CombinedOutput()
		if err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		var downtime float64
		var good, due uint64
		if _, err := fmt.Sscanf(string(out), "write downtime: %f ms\ngood requests: %d of %d", &downtime, &good, &due); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		writes := s.ByKind[slices.IndexFunc(s.ByKind, func(k analysis.KindOut) bool { return k.Kind == "write" })].Gaps
		count := 0
		for _, e := range s.Episodes {
			count += e.OutWrites.Count
		}
		within := 2 * float64(s.Gaps.Resolution) * float64(count)
		if math.Abs(downtime-float64(writes.Total)) > within || good != s.Counts.Good || due != s.Counts.Due {
			t.Errorf("%s: the report has %.0f ms and %d of %d, but the script prints\n%s", fields, float64(writes.Total), s.Counts.Good, s.Counts.Due, out)
		}
	}
}
