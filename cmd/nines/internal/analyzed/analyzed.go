// Package analyzed converts the outages of an analyzed trial to the types of package outage, so that the
// prober can describe them without importing the analysis.
package analyzed

import (
	"math"
	"time"

	"nines/analysis"
	"nines/bench"
	"nines/internal/outage"
)

// Outages returns the outages of all probes together, followed by those of each kind of operation. It does so for
// each shard, or once if the facts list none.
func Outages(s *analysis.Summary) (shards [][]outage.Series) {
	if len(s.Facts.Shards) > 0 {
		for i := range s.ByShard {
			o := &s.ByShard[i]
			shards = append(shards, []outage.Series{
				series("", &o.Gaps), series(bench.Read.String(), &o.Reads), series(bench.Write.String(), &o.Writes),
			})
		}
		return shards
	}
	all := []outage.Series{series("", &s.Gaps)}
	for i := range s.ByKind {
		all = append(all, series(s.ByKind[i].Kind, &s.ByKind[i].Gaps))
	}
	return [][]outage.Series{all}
}

func series(kind string, gaps *analysis.Outages) outage.Series {
	s := outage.Series{Kind: kind, Measured: gaps.Measured, Resolution: duration(gaps.Resolution)}
	for _, g := range gaps.List {
		from := duration(g.Start)
		s.Outages = append(s.Outages, outage.Gap{
			Outage: outage.Outage{From: from, To: from + duration(g.Length), Censored: g.Censored}, Lower: duration(g.Lower), Upper: duration(g.Upper),
		})
	}
	return s
}

func duration(ms analysis.MS) time.Duration { return time.Duration(math.Round(float64(ms) * 1e6)) }
