package cmd

import (
	"strings"
	"testing"

	"nines/testbed/support/golden"
)

func TestSaturateRefuses(t *testing.T) {
	messages := golden.Open(t)
	t.Chdir(t.TempDir())
	for _, args := range []string{
		"--set time=virtual",
		"paxos-vs-raft",
		"controls --set probes.rate=",
		"--set repeat=2",
		"--duration 500ms",
		"--max-rate 100",
		"--time-limit soon",
		"--slo-p99 soon",
		"--systems paxso",
		"--set load.deadline=2h --set load.abandon=10s --set x=1",
		"--set faults=[{at:1s,for:1s,fault:x}]",
	} {
		wantUsageError(t, messages, strings.Fields("saturate "+args)...)
		wantOnlyFiles(t, ".")
	}
}
