//go:build unix

package servertest

import (
	"bytes"
	"fmt"
	"math"
	"os/exec"
	"testing"

	"nines/analysis"
)

// An Outsider measures write downtime with a script that is independent of nines. The script prints the
// longest time without a successful write, and by how much the real outage may have been shorter, both
// in milliseconds.
type Outsider struct {
	script *exec.Cmd
	output bytes.Buffer
}

// Time starts the script.
func Time(t testing.TB, script string, args ...string) *Outsider {
	t.Helper()
	o := &Outsider{script: exec.Command(script, args...)}
	o.script.Stdout = &o.output
	if err := o.script.Start(); err != nil {
		t.Fatal(err)
	}
	return o
}

// Agrees waits for the script and checks that the write downtime of the trial's only episode matches it,
// within the resolution of both. least is the minimum expected downtime, in milliseconds.
func (o *Outsider) Agrees(t testing.TB, s analysis.Summary, least float64) {
	t.Helper()
	if s.Facts.Failure != "" || len(s.Episodes) != 1 {
		t.Fatalf("the trial has %d episodes and the failure %q, want 1 episode and no failure", len(s.Episodes), s.Facts.Failure)
	}
	if err := o.script.Wait(); err != nil {
		t.Fatal(err)
	}
	var longest, less float64
	if _, err := fmt.Sscan(o.output.String(), &longest, &less); err != nil {
		t.Fatalf("the script printed %q: %v", o.output.String(), err)
	}
	ours, within := float64(s.Episodes[0].OutWrites.Longest), 2*float64(s.Gaps.Resolution)
	t.Logf("write downtime: %.0f ± %.0f ms; according to the script: %.0f to %.0f ms", ours, within, longest-less, longest)
	if math.IsNaN(ours) || ours == 0 || ours < least || ours+within < longest-less || ours-within > longest {
		t.Errorf("write downtime is %.0f ± %.0f ms, want %.0f to %.0f ms as the script measured, and at least %.0f ms", ours, within, longest-less, longest, least)
	}
}
