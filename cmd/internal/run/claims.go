package run

import (
	"slices"
	"strconv"

	"nines/analysis/claims"
	"nines/cmd/internal/claimsfile"
	"nines/cmd/internal/overrides"
	"nines/cmd/internal/thresholdreport"
)

// familyClaims returns the claims of the family that the command runs, or nil. They describe the scenarios as they are
// defined, so they do not apply if a flag changes more than the seed.
func (c *Command) familyClaims() (*claimsfile.File, error) {
	changesScenario := func(ch overrides.Change) bool { return ch.Path != "seed" }
	if c.More != nil || c.Set != nil || slices.ContainsFunc(c.Changes(), changesScenario) {
		return nil, nil
	}
	return claimsfile.OfFamily(c.Scenario, thresholdreport.Catalog(c.Outside...))
}

// claimsReport returns the claims that the command tests, without verdicts, or nil.
func (c *Command) claimsReport() *claims.Report {
	if c.tested == nil {
		return nil
	}
	return claims.NewReport(c.Scenario, c.tested.Claims, c.AcceptPartialView)
}

// repeatForClaims raises the repeats of the command's only scenario to those that its claims need.
func (c *Command) repeatForClaims() {
	if c.tested == nil {
		return
	}
	for _, e := range c.tested.Experiments {
		if e.Run == c.Scenario {
			c.Repeat = new(strconv.Itoa(e.Scenario.Repeat))
		}
	}
}
