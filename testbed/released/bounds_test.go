package released

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"

	"nines/analysis/threshold"
)

// A bound is a generated threshold.
type bound struct {
	metric string
	fault  string // the fault that it selects, if any
	text   string
}

// boundsOn returns thresholds on every metric. They lie around the values of some runs, in both directions, so that a
// value which moves by a tenth, or whose uncertainty grows, changes a verdict.
func boundsOn(t *testing.T, runs ...outcome) []bound {
	unique := map[string]bound{}
	for _, m := range threshold.Metrics() {
		add := func(fault, text string) { unique[text] = bound{metric: m.ID, fault: fault, text: text} }
		write := amountWriter(t, m.ID)
		addAround := func(fault, term string, value float64, factors ...float64) {
			for _, factor := range factors {
				add(fault, term+" <= "+write(factor*value))
				add(fault, term+" >= "+write(factor*value))
			}
		}
		add("", m.ID+" <= 0") // also for a metric that has no value
		add("", m.ID+" <= baseline + 10%")
		add("", m.ID+" >= baseline - 10%")
		for _, run := range runs {
			for _, system := range run.Systems {
				if value, ok := system.Metrics.value(m.ID); ok {
					addAround("", m.ID, value, 0.5, 0.95, 1.05, 1.5, 3) // the worst sample can be far from the value
					addAround("", "median("+m.ID+")", value, 0.95, 1.05)
				}
				for _, f := range system.Faults {
					if value, ok := f.Metrics.value(m.ID); ok && m.PerInjection {
						addAround(f.Fault, m.ID+"(fault="+f.Fault+")", value, 0.95, 1.05, 1.5)
					}
				}
			}
		}
	}
	isMalformed := func(b bound) bool { // such as a ratio above 100%
		_, err := threshold.Parse(b.text)
		return err != nil
	}
	all := slices.DeleteFunc(slices.Collect(maps.Values(unique)), isMalformed)
	slices.SortFunc(all, func(a, b bound) int { return strings.Compare(a.text, b.text) })
	return all
}

// amountWriter returns a function that writes a value of a metric with the unit that a threshold needs.
func amountWriter(t *testing.T, metric string) func(float64) string {
	units := []string{"", "%", "ms", "op/s", "B", "MB", "key-seconds"}
	if strings.Contains(metric, "_us") {
		units = []string{"us"}
	}
	for _, unit := range units {
		if _, err := threshold.Parse(metric + " <= 1" + unit); err != nil {
			continue
		}
		return func(value float64) string {
			if unit == "%" {
				value *= 100
			}
			return strconv.FormatFloat(value, 'f', 3, 64) + unit
		}
	}
	t.Fatalf("%s has none of the units %q", metric, units)
	return nil
}

func TestEveryMetricGetsBounds(t *testing.T) {
	run := outcome{Systems: []system{{Metrics: measured{}}}}
	for _, m := range threshold.Metrics() {
		run.Systems[0].Metrics[m.ID] = measurement{Value: 0.5}
	}
	count := map[string]int{}
	for _, b := range boundsOn(t, run) {
		count[b.metric]++
	}
	for _, m := range threshold.Metrics() {
		if count[m.ID] < 10 {
			t.Errorf("%s has only %d bounds", m.ID, count[m.ID])
		}
	}
}
