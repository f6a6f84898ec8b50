package scorecard

import (
	"nines/analysis"
	"nines/analysis/scorecard"
	"nines/cmd/internal/exit"
)

// exitStatus returns the exit status of a scorecard. A violation for which its protocol is known is a
// result like any other.
func exitStatus(c *scorecard.Card) (status error) {
	if c.Lacks() != "" {
		status = exit.Status(exit.Invalid)
	}
	for i := range c.Rows {
		switch r := &c.Rows[i]; {
		case r.Verdict == analysis.VerdictIllegal && !r.Expected:
			return exit.Status(exit.Violation)
		case r.Verdict == analysis.VerdictUnknown || r.Incomplete:
			status = exit.Status(exit.Invalid)
		}
	}
	return status
}
