package exit

import (
	"errors"

	"nines/analysis"
	"nines/analysis/saturation"
	"nines/analysis/threshold"
	"nines/bench/explore"
	"nines/results"
)

// OfTrials returns the exit status for the trials' verdicts and validity, or nil if all is well. asked are the
// thresholds of their run, which decide which flaws matter.
func OfTrials(all []analysis.Summary, asked ...results.Threshold) error {
	code, flaws := OK, threshold.FlawsOf(all, asked)
	for _, r := range explore.Regressions(all) {
		switch r.Status {
		case threshold.Fail:
			return Status(Violation)
		case threshold.Inconclusive:
			code = Invalid
		}
	}
	for _, s := range all {
		switch {
		case s.Facts.Regression != nil:
		case s.Facts.Expect != "" && string(s.Verdict) != s.Facts.Expect:
			return Status(Violation) // a negative control did not get its expected verdict
		case s.Facts.Expect != "" && s.Valid:
		case s.Verdict == analysis.VerdictIllegal:
			return Status(Violation)
		case flaws.Spoil(&s) || s.Verdict == analysis.VerdictUnknown:
			code = Invalid
		}
	}
	if code != OK {
		return Status(code)
	}
	return nil
}

// OfRun is like [OfTrials], but judges a saturation search by whether its knees were confirmed. A run is
// invalid if it has gaps, or was merged without a slice.
func OfRun(run *results.Run, all []analysis.Summary, asked ...results.Threshold) error {
	m := run.Manifest()
	if m.Gaps != nil || m.Merged != nil && m.Incomplete() != "" {
		return Worse(OfTrials(all, asked...), Status(Invalid))
	}
	search := m.Search
	if search == nil {
		return OfTrials(all, asked...)
	}
	code := OK
	for _, y := range saturation.Of(all, *search).Systems {
		if !y.Knee.Found() {
			code = Invalid
		}
	}
	for i := range all {
		switch all[i].Verdict {
		case analysis.VerdictIllegal:
			return Status(Violation)
		case analysis.VerdictUnknown:
			code = Invalid
		}
	}
	if code != OK {
		return Status(code)
	}
	return nil
}

// Worse returns the more severe of two exit statuses. A violation or a breached threshold outranks an
// invalid trial.
func Worse(a, b error) error {
	if code := Status(0); b != nil && (a == nil || errors.As(a, &code) && code == Invalid) {
		return b
	}
	return a
}
