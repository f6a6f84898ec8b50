package attempt

import (
	"testing"

	"nines/analysis"
	"nines/cmd/internal/exit"
)

func TestReplaces(t *testing.T) {
	of := func(s analysis.Summary, finished bool, b Breaches) Outcome {
		all := []analysis.Summary{s}
		return Of(all, finished, exit.OfTrials(all), b)
	}
	valid, invalid := analysis.Summary{Valid: true}, analysis.Summary{}
	losing := func(s analysis.Summary, n int) Outcome {
		s.Writes = &analysis.Writes{Lost: n}
		return of(s, true, Breaches{})
	}
	allowedLoss := analysis.Summary{Checks: []analysis.Check{{Name: "durable", Observed: analysis.VerdictIllegal, Keys: 2}}}
	breach := Breaches{Certain: []string{"gaps = 0"}}
	// Each outcome replaces those before it, and no other.
	ranking := []Outcome{
		Of(nil, false, nil, Breaches{}),
		of(valid, false, Breaches{}),
		Of([]analysis.Summary{valid, valid}, false, nil, Breaches{}),
		of(invalid, true, Breaches{}),
		of(valid, true, Breaches{}),
		losing(invalid, 1),
		losing(valid, 1),
		of(allowedLoss, true, Breaches{}),
		of(invalid, false, breach),
		of(valid, true, breach),
		of(analysis.Summary{Verdict: analysis.VerdictIllegal}, false, Breaches{}),
	}
	for i, earlier := range ranking {
		for k, later := range ranking {
			if got := later.Replaces(earlier); got != (k > i) {
				t.Errorf("%+v replaces %+v: %t", later, earlier, got)
			}
		}
	}
	if of(valid, true, Breaches{Certain: []string{"error_rate < 1%"}}).Replaces(of(invalid, true, breach)) {
		t.Error("a breach is erased by that of another threshold")
	}
	flawless, pooled := of(valid, true, Breaches{}), Breaches{Pooled: []string{"median(gaps) < 1"}}
	if flawless.Replaces(of(invalid, true, pooled)) || of(valid, true, pooled).Replaces(flawless) {
		t.Error("the choice of an attempt can decide a median")
	}
}
