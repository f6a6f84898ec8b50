package report

import (
	"encoding/json"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
)

// SystemsJSON returns an array with every metric of each system, over its trials and under each fault. The values are
// those of the summary and the tables.
func SystemsJSON(summaries []analysis.Summary) json.Marshaler { return systemsJSON(summaries) }

type systemsJSON []analysis.Summary

type systemJSON struct {
	System  string                  `json:"system"`
	Metrics map[metric.ID]valueJSON `json:"metrics"`
	Faults  []faultJSON             `json:"faults"`
}

type faultJSON struct {
	Fault   string                  `json:"fault"`
	For     analysis.MS             `json:"for_ms"`
	Metrics map[metric.ID]valueJSON `json:"metrics"`
}

type valueJSON struct {
	Value    analysis.MS `json:"value"`
	Lower    analysis.MS `json:"lower"`
	Upper    analysis.MS `json:"upper"`
	Valid    bool        `json:"valid"`
	Censored bool        `json:"censored,omitempty"`
	Weak     bool        `json:"weak,omitempty"`
	LeftOut  int         `json:"left_out,omitempty"`
}

// MarshalJSON implements json.Marshaler.
func (summaries systemsJSON) MarshalJSON() ([]byte, error) {
	run := view.Of(summaries)
	all := []systemJSON{}
	for _, s := range run.Systems {
		system := systemJSON{System: s.Name, Metrics: valuesJSON(s.Value), Faults: []faultJSON{}}
		for _, f := range run.Faults {
			if in := s.Under(f); in.Scheduled() {
				system.Faults = append(system.Faults, faultJSON{Fault: f.Spec, For: f.For, Metrics: valuesJSON(in.Value)})
			}
		}
		all = append(all, system)
	}
	return json.Marshal(all)
}

func valuesJSON(valueOf func(metric.Metric) view.Value) map[metric.ID]valueJSON {
	all := map[metric.ID]valueJSON{}
	for _, m := range metric.All() {
		if v := valueOf(m.Summarized()); v.Present() {
			all[m.ID] = valueJSON{
				Value:    analysis.MS(v.Estimate),
				Lower:    analysis.MS(v.Lower),
				Upper:    analysis.MS(max(v.Upper, v.Under())),
				Valid:    v.Validity.Status == view.Valid,
				Censored: v.Censored || v.AtMost(),
				Weak:     v.Weak,
				LeftOut:  v.Excluded,
			}
		}
	}
	return all
}
