package episodes

import (
	"strings"

	"nines/results"
)

// A Measure names and documents one metric of an episode.
type Measure struct {
	Name  string // as in episodes.json, without the unit suffix
	Unit  string // ms, [results.Share] or [results.Whole]
	Doc   string
	Label string // a short heading, without the unit

	index int // index in Figures.all
}

// Of returns the metric's value in one episode.
func (m Measure) Of(o *Observation) Bound { return *o.Figures.all()[m.index] }

// Full returns the name as it appears in episodes.json.
func (m Measure) Full() string {
	if m.Unit == "ms" {
		return m.Name + "_ms"
	}
	return m.Name
}

// Measures lists the metrics of an episode.
func Measures() []Measure {
	list := []Measure{
		{Name: "detect", Label: "new leader after", Doc: "time from injection until a new leader was elected"},
		{Name: "out", Label: "downtime", Doc: "total time in which no probe succeeded on any node, from injection to the next fault or the end of the trial"},
		{Name: "out_slo", Label: "SLO outage", Doc: "total time in which no probe succeeded within the deadline, from injection to the next fault or the end of the trial"},
		{Name: "out_reads", Label: "read probes failing", Doc: "total time in which no read probe succeeded, from injection to the next fault or the end of the trial"},
		{Name: "out_writes", Label: "write probes failing", Doc: "total time in which no write probe succeeded, from injection to the next fault or the end of the trial"},
		{Name: "out_application", Label: "application downtime", Doc: "total time after injection in which no workload operation succeeded, if clients reach the service through a route such as a proxy"},
		{Name: "out_hit", Label: "downtime of the faulty node", Doc: "total time after injection in which probes to a node that the fault hit failed; the longest of those nodes"},
		{Name: "out_others", Label: "downtime of other nodes", Doc: "total time after injection in which probes to a node that the fault did not hit failed; the longest of those nodes"},
		{Name: "on_inject", Label: "longest outage before healing", Doc: "the longest full outage that began between injection and healing"},
		{Name: "on_heal", Label: "longest outage after healing", Doc: "the longest full outage that began when the fault was healed, or later"},
		{Name: "partial", Label: "some nodes unavailable", Doc: "total time after injection in which probes failed on some nodes and succeeded on others"},
		{Name: "partial_inject", Label: "some nodes unavailable before healing", Doc: "time in which only some nodes were unavailable, in periods that began before healing"},
		{Name: "partial_heal", Label: "some nodes unavailable after healing", Doc: "time in which only some nodes were unavailable, in periods that began after healing"},
		{Name: "back95", Label: "goodput recovered after", Doc: "time from injection until goodput was back at 95% of its baseline"},
		{Name: "back95_heal", Label: "goodput recovered after healing", Doc: "time from healing until goodput was back at 95% of its baseline"},
		{Name: "lost_ops", Unit: results.Whole, Label: "goodput shortfall", Doc: "operations by which goodput fell short of its baseline until it recovered"},
		{Name: "lasting_share", Unit: results.Share, Label: "lasting goodput loss", Doc: "fraction of the load that was no longer served after recovery; 0 if it is within the baseline's noise"},
		{Name: "in_doubt", Label: "longest time in doubt", Doc: "the longest time for which a participant in atomic commit did not know the outcome of a transaction that it had prepared"},
		{Name: "noticed", Label: "leader loss detected after", Doc: "time from injection until a node that the fault did not hit stopped following the leader"},
		{Name: "first_write", Label: "first write after", Doc: "time from injection until a write succeeded again; 0 if writes never stopped"},
		{Name: "all_serve", Label: "all nodes available after healing", Doc: "time from healing until probes succeeded on every node again"},
		{Name: "lost_writes", Unit: results.Whole, Label: "lost writes", Doc: "acknowledged writes that were missing at the end or on a new leader"},
		{Name: "missed_reads", Unit: results.Whole, Label: "reads that missed a write", Doc: "probe reads that did not find a write that had already been acknowledged"},
	}
	for i := range list {
		m := &list[i]
		if m.index = i; m.Unit == "" {
			m.Unit = "ms"
		}
	}
	return list
}

// FindMeasure looks up a metric by name, with or without its unit suffix.
func FindMeasure(name string) (Measure, bool) {
	for _, m := range Measures() {
		if strings.TrimSuffix(name, "_ms") == m.Name {
			return m, true
		}
	}
	return Measure{}, false
}
