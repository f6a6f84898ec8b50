package scorecard

import (
	"fmt"
	"path/filepath"
	"strings"

	"nines/internal/humanize"
	"nines/results"
)

// Read reads and migrates the scorecard.json in dir, without the steps.
func Read(dir string) (*Card, error) {
	c, path := new(Card), filepath.Join(dir, File)
	if err := results.ReadJSON(path, "nines scorecard", c); err != nil {
		return nil, err
	}
	for i := range c.Rows {
		r := &c.Rows[i]
		if !filepath.IsLocal(r.System) {
			return nil, fmt.Errorf("%s: the system %q is not a subdirectory", path, r.System)
		}
		if r.Planned == nil { // the first release with a scorecard listed no steps
			r.Planned = []string{FaultStep, SearchStep, LoadStep}
			r.CostAtHalfLoad = true
		}
	}
	if !c.Slice.IsZero() && (len(c.Slices) != 1 || c.Slices[0].Slice != c.Slice) {
		return nil, fmt.Errorf("%s: the field slices does not describe slice %s", path, c.Slice)
	}
	return c, nil
}

// Lacks says in sentences which slices and steps are missing, or returns "". The steps must have been read.
func (c *Card) Lacks() string {
	sentences := results.SliceGaps(c.Slices)
	var lacking []string
	for i := range c.Rows {
		r := &c.Rows[i]
		var steps []string
		for _, name := range r.Planned {
			step := r.Steps.ByName()[name]
			elsewhere := !c.Slice.IsZero() && r.Split[name].Slice != c.Slice.Index
			if !r.LacksResults(name) || elsewhere {
				continue
			}
			if steps = append(steps, name); step != nil && step.Gaps != "" {
				sentences = append(sentences, fmt.Sprintf("In %s/%s, %s.", r.System, name, step.Gaps))
			}
		}
		switch len(steps) {
		case 0:
		case len(r.Planned):
			lacking = append(lacking, r.System)
		default:
			lacking = append(lacking, fmt.Sprintf("%s (%s)", r.System, strings.Join(steps, ", ")))
		}
	}
	if lacking != nil {
		sentences = append(sentences, "There are no results for "+humanize.All(lacking)+". The comparisons cover only what was measured.")
	}
	return strings.Join(sentences, " ")
}
