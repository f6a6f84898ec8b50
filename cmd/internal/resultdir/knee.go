package resultdir

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"nines/analysis/saturation"
	"nines/internal/humanize"
	"nines/results"
)

// writeKnees writes the result of a saturation search as JSON and as a scenario fragment.
func writeKnees(run *results.Run, r saturation.Report) error {
	if err := results.WriteJSON(run.Path(results.FoundFile), &r); err != nil {
		return err
	}
	return results.WriteBytes(run.Path(results.KneeFile), []byte(kneeYAML(r)))
}

// kneeYAML formats the knees as the scenario field load.knee. Caveats and missing knees
// become comments above it.
func kneeYAML(r saturation.Report) string {
	var items []string
	var notes strings.Builder
	for _, y := range r.Systems {
		if y.Knee.Found() {
			items = append(items, yamlName(y.Name)+": "+strconv.FormatFloat(y.Knee.Rate, 'f', -1, 64))
			if y.Knee.Limit == saturation.BySystem && !y.Knee.Unverified {
				continue
			}
		}
		fmt.Fprintf(&notes, "# %s: %s\n", y.Name, y.Knee)
	}
	return fmt.Sprintf("# Operations per second at which p99 is within %s. Put this under load, with a rate such as 60%% of knee.\n%sknee: {%s}\n", humanize.Span(r.Search.SLO), notes.String(), strings.Join(items, ", "))
}

// plainName matches names that need no quotes in YAML.
var plainName = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9_-]*$`)

func yamlName(name string) string {
	switch strings.ToLower(name) {
	case "null", "true", "false", "yes", "no", "on", "off", "y", "n":
		return strconv.Quote(name)
	}
	if plainName.MatchString(name) {
		return name
	}
	return strconv.Quote(name)
}
