package threshold

import (
	"fmt"
	"slices"
	"strings"

	"nines/analysis"
	"nines/analysis/internal/view"
	"nines/analysis/stats"
	"nines/internal/humanize"
)

// evaluateWords evaluates a threshold on verdicts or outcomes.
func (c *Threshold) evaluateWords(g *group) Result {
	var words []string
	accepted, doubtful := 0, 0 // doubtful samples are not accepted, but are not valid either
	for _, s := range g.samples {
		switch ok := c.accepts(s.word); {
		case s.word == "" || s.trial.Facts.Expect != "":
		case s.valid() || s.Against || s.Noise != nil && c.ignoresNoise(s.word):
			if words = append(words, s.word); ok {
				accepted++
			}
		case !ok:
			doubtful++
		}
	}
	if words == nil {
		return inconclusive("%s", whyMissing(g, &c.Left))
	}
	r := Result{Detail: fmt.Sprintf("%s (%s)", tally(words), humanize.Count(len(words), g.samples[0].noun()))}
	switch {
	case c.Left.Metric.ID == verdict:
		r.Status = c.ofVerdicts(words, accepted)
		r.Certain = r.Status != Inconclusive
	case c.Left.Median && (2*accepted > len(words)+doubtful || 2*accepted <= len(words)): // the median is accepted if most values are
		i := stats.Proportion(accepted, len(words), view.Level)
		r.Status, r.Certain = statusOf(2*accepted > len(words)), i.Lo > 0.5 || i.Hi < 0.5
	case !c.Left.Median && (accepted < len(words) || doubtful == 0):
		r.Status, r.Certain = statusOf(accepted == len(words)), true
	}
	return r
}

// ignoresNoise reports whether a value decides despite noise. Noise changes no verdict. It can hide a short outage,
// or prevent a recovery, but it cannot fake one.
func (c *Threshold) ignoresNoise(word string) bool {
	return c.Left.Metric.ID == verdict || c.accepts(word) && c.accepts(string(analysis.Recovered))
}

// accepts reports whether a value is one of the threshold's words. An injection that is only degraded lies between
// unharmed and recovered, so it is accepted if both of those are.
func (c *Threshold) accepts(word string) bool {
	if slices.Contains(c.Words, word) {
		return true
	}
	return word == string(analysis.Degraded) && c.accepts(string(analysis.Unharmed)) && c.accepts(string(analysis.Recovered))
}

// ofVerdicts evaluates a threshold by the worst verdict, because one violation proves a system
// incorrect, whereas no number of correct histories proves it correct.
func (c *Threshold) ofVerdicts(found []string, accepted int) Status {
	illegal := string(analysis.VerdictIllegal)
	unchecked := func(w string) bool { return w != illegal && w != string(analysis.VerdictOK) }
	switch {
	case accepted == len(found), slices.Contains(found, illegal) && slices.Contains(c.Words, illegal):
		return Pass
	case slices.Contains(found, illegal), !slices.ContainsFunc(found, unchecked):
		return Fail
	}
	return Inconclusive
}

// tally counts the occurrences of each value: "3 recovered, 1 livelock".
func tally(words []string) string {
	counts := map[string]int{}
	for _, w := range words {
		counts[w]++
	}
	var parts []string
	for _, w := range words {
		if counts[w] > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", counts[w], w))
			counts[w] = 0
		}
	}
	return strings.Join(parts, ", ")
}
