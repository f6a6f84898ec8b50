package exit

import (
	"nines/analysis"
	"nines/internal/comparison/scorecard"
)

// OfScorecard returns the exit status of a scorecard. A violation for which its protocol is known is a
// result like any other.
func OfScorecard(c *scorecard.Card) (status error) {
	for i := range c.Rows {
		switch r := &c.Rows[i]; {
		case r.Verdict == analysis.VerdictIllegal && !r.Expected:
			return Status(Violation)
		case r.Verdict == analysis.VerdictUnknown || r.Incomplete:
			status = Status(Invalid)
		}
	}
	return status
}
