package episodes

import (
	"math"
	"slices"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/results"
)

// A Set holds the episodes of one or more runs. It is stored as episodes.json.
type Set struct {
	Schema     int     `json:"schema"`
	Incomplete string  `json:"incomplete,omitempty"` // see [results.Manifest.Incomplete]
	Level      float64 `json:"level"`                // confidence level of all intervals
	Groups     []Group `json:"groups"`
}

// A Group summarizes the episodes that have the same key. Each metric covers its valid values, from the effective
// injections of trials without a consistency violation or an inconclusive check. If there are none, or if they alone
// would flatter the system, it covers the invalid values too. The other fields describe the episodes behind the downtime.
type Group struct {
	Key
	Trusted  bool             `json:"trusted"`
	Verdict  analysis.Verdict `json:"verdict"`  // the worst verdict of the included trials
	Valid    bool             `json:"valid"`    // no failed validity check affects an included downtime
	Trials   int              `json:"trials"`   // the clusters that the injections ran on: one for each trial, or for each of its parts
	Episodes int              `json:"episodes"` // number of episodes included in the metrics
	LeftOut  int              `json:"left_out"` // number of episodes excluded from the metrics
	Unready  int              `json:"unready"`  // included episodes in which an earlier fault still had an effect
	// Resolution is the resolution of outage lengths, which is one probe period.
	Resolution   analysis.MS   `json:"resolution_ms"`
	Outcomes     Outcomes      `json:"outcomes"`
	Observations []Observation `json:"observations"` // all episodes, including those excluded from the metrics

	// Metrics has the distribution of each metric that some episode has a value of.
	Metrics map[metric.ID]Distribution `json:",embed"`
}

// Downtime returns the distribution of the time in full outages.
func (g *Group) Downtime() Distribution { return g.Metrics[metric.Downtime] }

// Analyze groups observations and summarizes each group. Their order does not matter.
func Analyze(list []Keyed) Set {
	by := map[Key][]Observation{}
	var keys []Key
	for _, k := range list {
		if by[k.Key] == nil {
			keys = append(keys, k.Key)
		}
		by[k.Key] = append(by[k.Key], k.Observation)
	}
	slices.SortFunc(keys, Key.compare)
	set := Set{Schema: results.Schema, Level: Level}
	for _, k := range keys {
		set.Groups = append(set.Groups, group(k, by[k]))
	}
	return set
}

// Of analyzes the episodes of a run's trials.
func Of(summaries []analysis.Summary) Set { return Analyze(Observe(summaries)) }

func group(k Key, list []Observation) Group {
	sortObservations(list)
	g := Group{Key: k, Observations: list, Valid: true, Verdict: analysis.VerdictNA, Resolution: analysis.MS(math.NaN())}
	used := g.Used()
	g.Trusted = len(used) > 0 && !slices.ContainsFunc(used, func(o Observation) bool { return !o.trusted(metric.Downtime) })
	g.Episodes, g.LeftOut = len(used), len(list)-len(used)
	trials := map[[2]string]bool{}
	for i := range used {
		o := &used[i]
		trials[[2]string{o.Trial, o.Started.String()}] = true
		g.Valid = g.Valid && o.IsValid(metric.Downtime)
		g.Verdict = worse(g.Verdict, o.Verdict)
		if o.Unready {
			g.Unready++
		}
		if r := o.Resolution; !(r <= g.Resolution) && !math.IsNaN(float64(r)) {
			g.Resolution = r
		}
	}
	g.Trials, g.Outcomes = len(trials), outcomes(used)
	g.Metrics = map[metric.ID]Distribution{}
	for i := range list {
		for id := range list[i].Metrics {
			if _, done := g.Metrics[id]; done {
				continue
			}
			var values []Bound
			for _, o := range g.usedFor(id) {
				values = append(values, o.Value(id))
			}
			g.Metrics[id] = distribution(values)
		}
	}
	return g
}

// Used returns the observations that are included in the downtime.
func (g *Group) Used() []Observation { return g.usedFor(metric.Downtime) }

// worse returns the worse of two verdicts.
func worse(a, b analysis.Verdict) analysis.Verdict {
	order := []analysis.Verdict{analysis.VerdictNA, analysis.VerdictOK, analysis.VerdictUnknown, analysis.VerdictIllegal}
	return order[max(slices.Index(order, a), slices.Index(order, b), 0)]
}

// Merge combines the episodes of several runs.
func Merge(sets ...Set) Set {
	var all []Keyed
	for _, s := range sets {
		for _, g := range s.Groups {
			for _, o := range g.Observations {
				all = append(all, Keyed{g.Key, o})
			}
		}
	}
	return Analyze(all)
}

// Write writes the file atomically.
func (s Set) Write(path string) error { return results.WriteJSON(path, &s) }
