package explore

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"nines/analysis"
	"nines/bench"
	"nines/bench/scenario"
	"nines/internal/measurement/shard"
)

const (
	// assumedTimeScale is that of a system that did not fail over. Maelstrom's Raft demos take up to this long.
	assumedTimeScale = 4 * time.Second
	// leastTimeScale leaves room for the time that it takes to inject a fault.
	leastTimeScale = 250 * time.Millisecond
)

// setTimeScale sets the time that all lengths are drawn around.
func (s *Space) setTimeScale(unit time.Duration) {
	s.unit = unit
	switch {
	case s.isGiven("regression.progress_timeout") && s.options.Scenario.Regression.ProgressTimeout > 0:
		s.ProgressTimeout = s.options.Scenario.Regression.ProgressTimeout
	case s.Virtual:
		s.ProgressTimeout = 30 * unit
	default: // a shorter wait allows more trials, and a server fails over within a few timeouts
		s.ProgressTimeout = 15*time.Second + 4*unit
	}
}

// MeasuresTimeScale reports whether the search must measure a failover, because it does not know the system's timeout.
func (s *Space) MeasuresTimeScale() bool {
	known := s.options.TimeScale > 0 || s.traits.Facts.Election > 0 || !s.traits.Server && s.isGiven("timing.election")
	return !known && s.sizes[0] > 2 && s.traits.Facts.Guarantees.Replicated && len(s.outages()) > 0
}

// failoverTrial returns the scenario that measures the failover. If the leader is not known, its episodes hit each node in turn.
func (s *Space) failoverTrial(wait time.Duration) string {
	short := *s
	short.ProgressTimeout = wait // it limits the wait for final reads from a broken cluster
	p := short.Typical()
	p.Duration, p.Probes, p.Faults = 0, 20, nil
	p.Required = append(p.Required, scenario.Set{Path: "load.deadline", Value: "500ms"}, scenario.Set{Path: "load.abandon", Value: "2s"})
	kind := s.outages()[0]
	if slices.Contains(s.Kinds, isolate) { // the other nodes must wait for their timeout
		kind = isolate
	}
	const step = "faults:\n  - {at: 500ms, episodes: %d, for: %v, hold: 1ms, rest: 100ms, recover: 5s, fault: %s(leader)}\n"
	return s.Scenario(p) + fmt.Sprintf(step, min(p.Nodes, 5), wait, kind)
}

// chooseTimeScale measures the time scale, unless the system or an earlier part of the search has set it. That may take half
// of the time of the search.
func (s *Search) chooseTimeScale(ctx context.Context) error {
	switch {
	case s.State.TimeScale > 0:
		s.Space.setTimeScale(s.State.TimeScale)
	case s.Space.MeasuresTimeScale():
		err := forAtMost(ctx, s.timeLeft()/2, func(ctx context.Context) (err error) {
			s.State.Failover, err = s.measureFailover(ctx)
			return err
		})
		if err != nil {
			return err
		}
		if s.State.Failover > 0 {
			s.Space.setTimeScale(timeScaleOf(s.State.Failover))
		}
	}
	s.State.TimeScale = s.Space.unit
	s.changed(nil, nil)
	return nil
}

// measureFailover returns 0 if the system does not run or does not fail over. A defect can break a fast system in this trial, so
// it gets a long wait only if a short one was not enough.
func (s *Search) measureFailover(ctx context.Context) (time.Duration, error) {
	for _, wait := range [...]time.Duration{8 * time.Second, 45 * time.Second} {
		j := s.job(s.Space.failoverTrial(wait))
		o, err := s.run(ctx, j)
		if err = errors.Join(err, os.RemoveAll(j.Keep)); err != nil || o.NotRun != "" {
			return 0, err
		}
		if len(o.Failovers) > 0 {
			return typicalFailover(o.Failovers), nil
		}
	}
	return 0, nil
}

// failovers returns, for each episode of a trial, the time until another node of the same cluster or shard acknowledged a write.
// It stops at an episode in which none did. It then returns nil if the earlier ones had no outage, because they only hit followers.
func failovers(in *analysis.Input) (all []time.Duration) {
	if in.Facts.Episodes == nil {
		return nil
	}
	for _, f := range in.Faults {
		if len(f.Nodes) == 0 {
			continue
		}
		first, hit := f.HealFrom, shard.OfNode(in.Facts.Shards, f.Nodes[0])
		for i := range in.Samples {
			s := &in.Samples[i]
			if s.Class != bench.Probe || s.Kind != bench.Write || s.Outcome != bench.OK || s.Sent < f.Injected {
				continue
			}
			if hit >= 0 && shard.OfProbe(s.Key) == hit || hit < 0 && in.Facts.Nodes[s.Node] != f.Nodes[0] {
				first = min(first, s.Done)
			}
		}
		switch {
		case first < f.HealFrom:
			all = append(all, first-f.Injected)
		case len(all) > 0 && slices.Max(all) > leastTimeScale/2:
			return all
		default:
			return nil
		}
	}
	return all
}

// typicalFailover returns the median of the failovers. It leaves out the episodes without an outage, which hit a follower.
func typicalFailover(all []time.Duration) time.Duration {
	longest := slices.Max(all)
	outages := slices.DeleteFunc(slices.Sorted(slices.Values(all)), func(d time.Duration) bool { return d < longest/4 })
	return outages[(len(outages)-1)/2]
}

// timeScaleOf rounds a failover time down to a power of two, so that another measurement usually gives the same trials. Like an
// election timeout, the result is between half of the failover time and all of it.
func timeScaleOf(failover time.Duration) time.Duration {
	unit := leastTimeScale
	for 2*unit <= failover {
		unit *= 2
	}
	return unit
}
