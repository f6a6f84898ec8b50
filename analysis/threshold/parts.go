package threshold

import "nines/analysis/internal/view"

const missingParts = "some of its parts are missing, so not all of its episodes are known"

// doubtMissingParts makes a pass inconclusive if the breach may be in a part of a trial that did not run.
func doubtMissingParts(r *Result, from []*group) {
	for _, g := range from {
		for _, trial := range view.WholeTrials(g.trials) {
			if r.Status == Pass && !trial.Complete() {
				r.withhold("trial " + trial.Name() + ": " + missingParts)
			}
		}
	}
}
