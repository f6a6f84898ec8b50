package exit

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"syscall"
	"testing"

	"nines/analysis"
	"nines/bench/scenario"
	"nines/results"
)

func TestReport(t *testing.T) {
	for _, c := range []struct {
		err   error
		want  int
		print string
	}{
		{nil, OK, ""},
		{Status(Invalid), Invalid, ""},
		{Messages{"a.yaml:1:1: no", "--rate: no"}, Usage, "a.yaml:1:1: no\n--rate: no\n"},
		{BadInput(errors.New("no")), Usage, "nines: no\n"},
		{fmt.Errorf("the manifest: %w", scenario.Errors{{File: "m", Text: "no"}}), Usage, "nines: the manifest: m: no\n"},
		{fmt.Errorf("read: %w", &results.FormatError{Path: "x", Why: "foreign"}), Usage, "nines: read: x: foreign\n"},
		{fmt.Errorf("write: %w", syscall.ENOSPC), Usage, "nines: write: no space left on device\n"},
		{&os.PathError{Op: "open", Path: "x", Err: syscall.EACCES}, Usage, "nines: open x: permission denied\n"},
		{&os.PathError{Op: "write", Path: "/dev/stdout", Err: syscall.EIO}, Usage, "nines: write /dev/stdout: input/output error\n"},
		{fmt.Errorf("read: %w", io.ErrUnexpectedEOF), Internal, "nines: read: unexpected EOF\n"},
		{context.Canceled, Interrupted, "nines: context canceled\n"},
		{errors.Join(ErrInterrupted, syscall.EACCES), Interrupted, "nines: " + ErrInterrupted.Error() + "\npermission denied\n"},
	} {
		var w strings.Builder
		if got := Report(c.err, &w); got != c.want || w.String() != c.print {
			t.Errorf("%v: exit code %d, want %d; printed %q, want %q", c.err, got, c.want, w.String(), c.print)
		}
	}
}

func TestOfTrials(t *testing.T) {
	sum := func(v analysis.Verdict, valid bool) analysis.Summary {
		return analysis.Summary{Verdict: v, Valid: valid}
	}
	ok, na := sum(analysis.VerdictOK, true), sum(analysis.VerdictNA, true)
	for want, all := range map[error][]analysis.Summary{
		nil:               {ok, na},
		Status(Invalid):   {ok, sum(analysis.VerdictUnknown, true), na},
		Status(Violation): {sum(analysis.VerdictOK, false), sum(analysis.VerdictIllegal, false), ok},
	} {
		if got := OfTrials(all); got != want {
			t.Errorf("%v, want %v", got, want)
		}
	}
	if got := OfTrials([]analysis.Summary{sum(analysis.VerdictOK, false)}); got != Status(Invalid) {
		t.Errorf("not valid: %v", got)
	}
}

// TestExpectedVerdicts checks that a negative control exits with 0 if and only if it has its expected
// verdict.
func TestExpectedVerdicts(t *testing.T) {
	for _, c := range []struct {
		expect  string
		verdict analysis.Verdict
		valid   bool
		want    int
	}{
		{"illegal", analysis.VerdictIllegal, true, OK},
		{"illegal", analysis.VerdictOK, false, Violation},
		{"illegal", analysis.VerdictUnknown, false, Violation},
		{"ok", analysis.VerdictOK, true, OK},
		{"ok", analysis.VerdictIllegal, false, Violation},
		{"ok", analysis.VerdictUnknown, false, Violation},
		{"ok", analysis.VerdictOK, false, Invalid},
		{"", analysis.VerdictIllegal, true, Violation},
	} {
		s := analysis.Summary{Facts: results.Facts{Expect: c.expect}, Verdict: c.verdict, Valid: c.valid}
		if got := Report(OfTrials([]analysis.Summary{s}), &strings.Builder{}); got != c.want {
			t.Errorf("%q, %s, valid %t: exit code %d, want %d", c.expect, c.verdict, c.valid, got, c.want)
		}
	}
}
