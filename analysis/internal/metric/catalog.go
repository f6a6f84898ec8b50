package metric

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"

	"nines/analysis/internal/flaws"
	"nines/internal/suggest"
	"nines/results"
)

var catalog = sync.OnceValue(func() []Metric {
	all := slices.Concat(requests(), latencies(), timesOfAllRequests(), serviceLevels(), duringFaults(), outages(), application(), anyKind(), recovery(),
		redundancyMetrics(), operations(), wrongResults(), messages(), holders(), watchers(), transactions(), inDoubt(), tuning(), costs())
	for i, m := range all {
		m.Group = cmp.Or(m.Group, flaws.All)
		all[i] = m.overHealing().overShards().overOperations().withSharedOutages().overMissing().withholding()
	}
	all = append(all, availabilities(all)...)
	for i, m := range all {
		all[i].Label = cmp.Or(m.Label, m.ID.words())
	}
	return all
})

// All lists every metric.
func All() []Metric { return slices.Clone(catalog()) }

// Find looks a metric up by its ID, with or without the unit.
func Find(name string) (Metric, bool) {
	at := slices.IndexFunc(catalog(), func(m Metric) bool { return string(m.ID) == name })
	if at < 0 {
		at = slices.IndexFunc(catalog(), func(m Metric) bool { return m.ID.Short() == name })
	}
	if at < 0 {
		return Metric{}, false
	}
	return catalog()[at], true
}

// Unknown returns the error for a name that is neither a metric nor one of some other names.
func Unknown(name string, names ...string) error {
	if now := results.MigrateMetric(name); now != name {
		return fmt.Errorf("unknown metric %q: use %s (see: nines list metrics)", name, ID(now).Short())
	}
	for _, m := range catalog() {
		names = append(names, m.ID.Short())
	}
	if near := suggest.Name(name, names); near != "" {
		return fmt.Errorf("unknown metric %q: did you mean %q? (see: nines list metrics)", name, near)
	}
	return fmt.Errorf("unknown metric %q: common ones are write_downtime, error_rate, lost_writes, latency_p99 and throughput (see: nines list metrics)", name)
}

// Metric returns the declaration. It panics on an undeclared ID; use [Find] for user input.
func (id ID) Metric() Metric {
	m, ok := Find(string(id))
	if !ok {
		panic("metric " + string(id) + " is not declared")
	}
	return m
}

var unitSuffixes = strings.NewReplacer("_ms ", "", "_ops_s ", "", "_mb ", "", "_us_", "_", " ", "")

// Short is the ID without its unit: response_p99.
func (id ID) Short() string { return unitSuffixes.Replace(string(id) + " ") }

var spelling = strings.NewReplacer("_", " ", "slo", "SLO", "cpu", "CPU")

func (id ID) words() string { return spelling.Replace(id.Short()) }

// Heading is the heading of the metric's columns. It always has the name, so that a reader can write a threshold from it.
func (m Metric) Heading() string {
	if strings.Contains(m.Label, m.ID.words()) {
		return m.Label
	}
	return m.Label + " (" + m.ID.Short() + ")"
}

// OfBaseline reports whether a metric covers only the time before the first fault.
func (id ID) OfBaseline() bool { return strings.HasPrefix(string(id), "baseline_") }
