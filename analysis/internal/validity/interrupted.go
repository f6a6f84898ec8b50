package validity

import (
	"fmt"
	"slices"
	"time"

	"nines/analysis/internal/record"
	"nines/internal/humanize"
	"nines/results"
)

// GateInterrupted names the validity check that warns about an interrupted trial.
const GateInterrupted = "interrupted"

// Interrupted describes when a trial was interrupted and how many faults did not run. It lists at most
// the given number of those faults. It returns "" if the trial was not interrupted.
func Interrupted(f *results.Facts, most int) string {
	if f.Interrupted == nil {
		return ""
	}
	if why := f.Interrupted.Why; why != "" {
		return fmt.Sprintf("stopped after %v, because %s", f.Duration.Round(100*time.Millisecond), why)
	}
	text := fmt.Sprintf("interrupted after %v of %v", f.Duration.Round(100*time.Millisecond), f.Interrupted.Planned)
	var kinds []string
	for _, m := range f.Interrupted.Missed {
		if !slices.Contains(kinds, m) {
			kinds = append(kinds, m)
		}
	}
	if kinds == nil {
		return text
	}
	return fmt.Sprintf("%s; %s did not take place: %s", text, humanize.Count(len(f.Interrupted.Missed), "fault"), humanize.Some(kinds, most))
}

// checkInterrupted warns that the results cover less than the planned period.
func (t *trial) checkInterrupted(c *checklist) {
	if text := Interrupted(&t.Facts, record.ManyFaults); text != "" {
		const do = "The results cover only that time. Run the trial again for the rest."
		c.add(warning(GateInterrupted, false, "The trial was "+fullStop(text), do), nil)
	}
}
