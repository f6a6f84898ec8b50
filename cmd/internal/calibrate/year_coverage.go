package calibrate

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"

	"nines/analysis/project"
	"nines/analysis/stats"
)

// This file validates the yearly projections of analysis/project against synthetic systems whose
// true downtime is known. It simulates many years of each system, gives the projection only the few
// episodes that a fault injection campaign would see, and counts how often the projected range contains
// the true downtime.
//
// For comparison, an oracle sees the same episodes and also knows whether each one would have lasted
// until the repair. The ratio of the two ranges' widths is the cost of not knowing that.

// A yearCoverage is the accuracy of the projections of one system. Times are in seconds per year.
type yearCoverage struct {
	System      string
	Downtime    float64 // the true yearly downtime
	Campaigns   int
	Held        int     // campaigns whose range contained the true value
	Width       float64 // median width of the range
	OracleWidth float64
	// Unobservable is the part of the width that no number of episodes can remove: the repair time
	// beyond the longest injected fault, for the outages that outlast that fault.
	Unobservable float64
	OracleHeld   int
	// Representative counts the campaigns whose longest faults showed an outage that lasts until the repair, or whose
	// system has none. Covered counts those of them whose confidence interval contained the true value.
	Representative, Covered int
	// Beaten counts the campaigns that differed significantly from the previous one, although the system is the same.
	Beaten int
}

// Share returns the fraction of campaigns whose range contained the true value.
func (r *yearCoverage) Share() float64 { return float64(r.Held) / float64(r.Campaigns) }

// Times returns how many times wider the projected range is than the oracle's range, not counting
// [yearCoverage.Unobservable].
func (r *yearCoverage) Times() float64 { return max(0, r.Width-r.Unobservable) / r.OracleWidth }

const (
	episodesPerCampaign = 24
	years               = 100_000 // simulated to find the true downtime
)

// measureCoverage simulates campaigns on the system and evaluates their projections. It is deterministic for a
// given seed.
func measureCoverage(s syntheticSystem, campaigns int, seed uint64) (yearCoverage, error) {
	rng := rand.New(rand.NewPCG(seed, 11))
	r := yearCoverage{System: s.Name, Downtime: s.Downtime(rng, years), Campaigns: campaigns, Unobservable: s.unobservable(rng)}
	table := project.Table{Name: "known rates", Entries: []project.Entry{
		{Name: "crash", Rate: project.Range{Low: s.Rate, Mid: s.Rate, High: s.Rate}, Faults: []string{fault}, Repair: s.Repair},
	}}
	var widths, oracles []float64
	truth := project.Figure(-project.Year * math.Expm1(-r.Downtime/project.Year)) // overlapping outages count once
	var previous *project.Projection
	for range campaigns {
		seen := project.System{Name: s.Name}
		var stuck []bool
		representative := s.Stuck == 0
		for _, length := range s.Lengths {
			for range episodesPerCampaign / len(s.Lengths) {
				e, until := s.episode(rng, length)
				seen.Episodes, stuck = append(seen.Episodes, e), append(stuck, until)
				representative = representative || until && length == slices.Max(s.Lengths)
			}
		}
		p, err := project.Project(seen, table, project.Options{SLO: 0.9999, Years: 1, Seed: rng.Uint64()})
		if err != nil {
			return r, fmt.Errorf("check the projection of %s: %w", s.Name, err)
		}
		if representative {
			r.Representative++
			if p.Expected.Lo <= truth && truth <= p.Expected.Hi {
				r.Covered++
			}
		}
		if previous != nil && (project.Compare(p, previous).Less || project.Compare(previous, p).Less) {
			r.Beaten++
		}
		previous = p
		lo, hi := float64(p.Mid.Lo), float64(p.Mid.Hi)
		if lo <= r.Downtime && r.Downtime <= hi {
			r.Held++
		}
		widths = append(widths, hi-lo)
		lo, hi = oracle(&s, seen.Episodes, stuck)
		if lo <= r.Downtime && r.Downtime <= hi {
			r.OracleHeld++
		}
		oracles = append(oracles, hi-lo)
	}
	r.Width, r.OracleWidth = median(widths), median(oracles)
	return r, nil
}

// oracle returns the textbook range, given which episodes last until the repair: the Clopper-Pearson
// interval of their fraction times the mean repair time, plus the t interval of the remaining outage.
func oracle(s *syntheticSystem, episodes []project.Episode, stuck []bool) (lo, hi float64) {
	others, until := make([]float64, len(episodes)), 0
	for i, e := range episodes {
		others[i] = e.Outage
		if stuck[i] {
			others[i] -= e.Duration
			until++
		}
	}
	share := stats.Proportion(until, len(episodes), project.Level)
	_, rest := stats.Mean(others, project.Level)
	return s.Rate * (share.Lo*s.Repair.Mean() + max(0, rest.Lo)), s.Rate * (share.Hi*s.Repair.Mean() + rest.Hi)
}

// unobservable estimates [yearCoverage.Unobservable].
func (s *syntheticSystem) unobservable(rng *rand.Rand) float64 {
	const faults = 10_000
	longest, censored := slices.Max(s.Lengths), 0.0
	for range faults {
		if all, _, _ := s.outage(rng, longest); all >= longest {
			censored++
		}
	}
	p, mean, _ := s.Repair.Above(longest)
	return s.Rate * censored / faults * (mean - p*longest)
}

func median(x []float64) float64 {
	slices.Sort(x)
	return x[len(x)/2]
}
