package explore

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"nines/bench"
)

// repeats counts, for each feature of a plan, how often its trials showed only what the search had already found.
type repeats map[string]struct{ trials, repeated int }

// features returns what a finding may depend on: the size of the cluster, the workload and the kinds of fault. A fault that
// lasts until the end is a feature of its own, so that a stall under it does not count against its brief uses.
func features(p Plan) []string {
	all := []string{fmt.Sprint("nodes ", p.Nodes)}
	for _, set := range p.Required {
		if set.Path == "workload.name" {
			all = append(all, "workload "+set.Value)
		}
	}
	for _, f := range p.Faults {
		for _, kind := range kindsOf(&bench.Interval{Fault: f.Text()}) {
			if f.end() == p.Duration {
				all = append(all, "lasting", "lasting "+kind)
			} else {
				all = append(all, kind)
			}
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// add counts a trial. Any finding of its own is known from now on.
func (r repeats) add(p Plan, o *Outcome) {
	for _, feature := range features(p) {
		count := r[feature]
		count.trials++
		if o.Violation() != nil {
			count.repeated++
		}
		r[feature] = count
	}
}

// risk estimates the probability that a plan shows a known finding again. It is below 1, so no plan is ruled out.
func (r repeats) risk(p Plan) (highest float64) {
	for _, feature := range features(p) {
		count := r[feature]
		highest = max(highest, float64(count.repeated)/float64(count.trials+1))
	}
	return highest
}

// plan returns trial n. Once a finding is confirmed, it prefers a plan that can show something else. The caller holds s.mu.
func (s *Search) plan(n uint64) Plan {
	if !s.State.hasConfirmed() {
		return s.Space.Plan(s.State.Seed, n)
	}
	// Another stall would count as the same finding, and would take the whole progress timeout.
	space := *s.Space
	space.stalls = slices.Contains(s.State.knownKinds(), noProgress)
	const alternatives = 8
	random := rand.New(rand.NewPCG(n, s.State.Seed))
	best := space.Plan(s.State.Seed, n)
	least, tolerated := s.repeats.risk(best), random.Float64()
	for i := 0; i < alternatives && least > tolerated; i++ {
		p := space.Plan(s.State.Seed, random.Uint64())
		if risk := s.repeats.risk(p); risk < least {
			best, least = p, risk
		}
	}
	return best
}
