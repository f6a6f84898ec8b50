package cmd

import (
	"slices"
	"strconv"
	"testing"

	"nines/analysis"
	"nines/bench/run/assembly"
	"nines/bench/run/protocols"
	"nines/cmd/internal/exit"
	"nines/testbed/support/clitest"
	"nines/testbed/support/golden"
)

// The scenario has each negative control with and without its bug.
func TestScenarioHasAllControls(t *testing.T) {
	variants := map[string][]string{}
	for _, p := range assembly.List(effective(t, flags(t, "controls"))) {
		planted := p.System.Settings["planted"] != "false"
		variants[p.System.Name] = append(variants[p.System.Name], strconv.FormatBool(planted))
	}
	for _, c := range protocols.Controls() {
		if got := variants[c.Name]; !slices.Equal(got, []string{"true", "false"}) {
			t.Errorf("%s runs with planted = %v", c.Name, got)
		}
	}
}

// TestRunControls runs a control of registers and one of transactions, each with and without its bug. Package
// controls tests the verdicts of all of them.
func TestRunControls(t *testing.T) {
	clitest.Slow(t)
	const systems = "systems=[broken-reads, {system: broken-reads, planted: false, label: reads-right}, " +
		"broken-timeout, {system: broken-timeout, planted: false, label: timeout-right}]"
	dir := t.TempDir()
	out, _ := exitsWith(t, exit.OK, "run", "controls", "--set", systems, "--out", dir)
	for trial, want := range map[string]analysis.Verdict{
		"broken-reads-1": analysis.VerdictIllegal, "reads-right-1": analysis.VerdictOK,
		"broken-timeout-1": analysis.VerdictIllegal, "timeout-right-1": analysis.VerdictOK,
	} {
		if got := recordedSummary(t, dir, trial).Verdict; got != want {
			t.Errorf("%s: verdict %s, want %s", trial, got, want)
		}
	}
	golden.Open(t).Check(t, "summary", golden.Words(out))
}
