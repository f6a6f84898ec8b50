package explore

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"nines/bench"
	"nines/bench/run/setup"
	"nines/bench/scenario"
	"nines/results"
	"nines/workloads"
)

// A Space is the trials that a search of one system can run.
type Space struct {
	Label   string
	Virtual bool
	Kinds   []string // the kinds of fault that it injects
	// ProgressTimeout is how long a healthy majority may acknowledge no write.
	ProgressTimeout time.Duration

	options   Options
	omitted   []omission
	given     []scenario.Set // the fields that the user has set
	system    scenario.Set
	snapshots []scenario.Set // replacements for system, with which a server takes or sends snapshots often
	unit      time.Duration  // the time scale: the system's timeout for detecting a failure
	sizes     []int
	workloads [][]scenario.Set
	election  []scenario.Set // the workload leader-election, if it is among those
	lease     time.Duration  // of that workload, or 0
	traits    setup.Traits
	stalls    bool // the system is known to stop under a lasting fault, so no plan has one
}

// NewSpace finds out what the system and its host support.
func NewSpace(o Options) (*Space, error) {
	one := *o.Scenario
	one.Systems = []scenario.System{o.System}
	trial := setup.List(&one)[0]
	traits, err := o.Registry.TraitsOf(trial)
	if err != nil {
		return nil, err
	}
	s := &Space{Label: o.System.Label, options: o, traits: traits}
	s.Virtual = !traits.Server && (!s.isGiven("time") || trial.Virtual())
	s.setTimeScale(cmp.Or(o.TimeScale, traits.Timeout, assumedTimeScale))
	if s.given, s.system, err = givenFields(&one, o.Given); err != nil {
		return nil, err
	}
	if err := s.chooseSnapshots(one); err != nil {
		return nil, err
	}
	s.sizes = s.clusterSizes()
	if err := s.chooseWorkloads(); err != nil {
		return nil, err
	}
	s.setTimeScale(s.unit) // the progress timeout depends on the lease
	if err := s.chooseKinds(); err != nil {
		return nil, err
	}
	return s, nil
}

// givenFields returns the values of the given fields, and the field systems.
func givenFields(s *scenario.Scenario, paths []string) (given []scenario.Set, system scenario.Set, err error) {
	all, err := s.Sets()
	for _, set := range all {
		switch {
		case within(set.Path, "systems"):
			system = set
			if y := s.Systems[0]; set.Value == fmt.Sprintf("{system: %s, label: %[1]s}", y.Name) {
				system.Value = y.Name
			}
		case set.Path == "name" || set.Path == "seed":
		case IsGiven(paths, set.Path):
			given = append(given, set)
		}
	}
	return given, system, err
}

// chooseSnapshots leaves a server alone whose configuration the user has given.
func (s *Space) chooseSnapshots(one scenario.Scenario) error {
	y := one.Systems[0]
	if len(y.Overrides) > 0 || y.Definition != "" {
		return nil
	}
	for _, config := range snapshotRecipes[y.Name].configs {
		y.Overrides = map[string]scenario.Override{"": {Config: config + "\n"}}
		one.Systems = []scenario.System{y}
		_, system, err := givenFields(&one, nil)
		if err != nil {
			return err
		}
		s.snapshots = append(s.snapshots, system)
	}
	return nil
}

// isGiven reports whether the user has set one of the fields, or a field below it.
func (s *Space) isGiven(fields ...string) bool {
	return slices.ContainsFunc(fields, func(field string) bool { return IsGiven(s.options.Given, field) })
}

func (s *Space) clusterSizes() []int {
	nodes, fits := len(s.traits.Facts.Nodes), s.traits.Ready.Fits
	if s.traits.FixedSize || s.isGiven("nodes") || s.options.Scenario.Links.RTT != nil {
		return []int{nodes}
	}
	sizes := slices.DeleteFunc([]int{3, 5}, func(n int) bool { return fits != nil && fits(n) != nil })
	if len(sizes) == 0 {
		return []int{nodes}
	}
	return sizes
}

// shardsOf returns the shards of a cluster of n nodes, or nil.
func (s *Space) shardsOf(n int) []results.Shard {
	if s.traits.Ready.Shards == nil {
		return nil
	}
	return s.traits.Ready.Shards(setup.NodeNames(n))
}

// chooseWorkloads keeps the workloads that the scenario parser accepts for the system.
func (s *Space) chooseWorkloads() (err error) {
	names := workloads.Names()
	switch {
	case s.isGiven("workload.name"):
		names = []string{s.options.Scenario.Workload.Name}
	case s.traits.Scripted || s.options.Plain: // a Maelstrom node implements one workload, and cannot be asked which
		names = []string{registers}
	}
	unknown := s.traits.Driven && !s.isGiven("workload.name") // every driver has reads and writes, but it cannot be asked for more
	catalog := s.options.Registry.Catalog
	for _, name := range names {
		for _, variant := range s.workloadVariants(name) {
			if unknown && !onlyReadsAndWrites(variant) {
				continue
			}
			if _, failed := scenario.Parse("scenario", []byte(s.Scenario(s.typical(variant))), catalog); failed != nil {
				err = cmp.Or(err, failed)
				continue
			}
			s.workloads = append(s.workloads, variant)
			if name == leaderElection {
				s.election, s.lease = variant, s.chooseLease()
			}
		}
	}
	if len(s.workloads) == 0 {
		return errors.Join(errors.New("no workload of the search fits these settings"), err)
	}
	return nil
}

func onlyReadsAndWrites(variant []scenario.Set) bool {
	w := setup.WorkloadOf(variant[0].Value)
	return slices.Equal(w.Kinds(0), []bench.Kind{bench.Read, bench.Write}) && !slices.ContainsFunc(variant, func(s scenario.Set) bool { return s.Path == "workload.cas" })
}

// Typical returns a plan that is valid, for estimates.
func (s *Space) Typical() Plan { return s.typical(s.workloads[0]) }

func (s *Space) typical(workload []scenario.Set) Plan {
	return Plan{
		Seed: 1, Nodes: s.sizes[0], Duration: 20 * time.Second, Rate: s.rate(10), Probes: 5, Required: append(s.constants(), workload...),
		Faults: []Fault{placeholder},
	}
}

// rate returns the given rate, or 0 if the user's fields leave no room for one.
func (s *Space) rate(wanted int) int {
	if s.isGiven("load.rate", "load.schedule") || s.options.Scenario.Load.Arrivals == scenario.Closed {
		return 0
	}
	return wanted
}

// constants returns the fields that all trials share.
func (s *Space) constants() []scenario.Set {
	settle := max(time.Minute, s.ProgressTimeout)
	if s.traits.Scripted { // these nodes have a timeout of their own for starting, and need none for converging
		settle = s.ProgressTimeout
	}
	sets := []scenario.Set{{Path: "warmup", Value: "0s"}, {Path: "settle", Value: settle.String()}}
	if len(s.options.Scenario.Thresholds) > 0 { // a threshold may be about lost writes
		sets = append(sets, scenario.Set{Path: "probes.once", Value: "on"})
	}
	if s.Virtual {
		sets = append(sets, scenario.Set{Path: "time", Value: string(scenario.Virtual)})
	}
	return sets
}

// Scenario returns the scenario file of a plan. It contains the text of a system file, so that all trials
// test the same system.
func (s *Space) Scenario(p Plan) string { return s.text(p, s.system) }

// File returns the scenario of a finding, for a person to read and run. It names the system file if that is
// unchanged.
func (s *Space) File(f *Finding) string {
	system, y, p := s.system, s.options.System, f.Plan
	if runs := s.regressionRuns(f); runs > 1 {
		p.Required = append(slices.Clone(p.Required), scenario.Set{Path: "repeat", Value: strconv.Itoa(runs)})
	}
	if f.Flooded {
		p.Required = append(slices.Clone(p.Required), s.linger())
	}
	if text, err := os.ReadFile(y.Name); err == nil && y.Definition != "" && string(text) == y.Definition {
		one := *s.options.Scenario
		y.Definition = ""
		one.Systems = []scenario.System{y}
		if _, short, err := givenFields(&one, nil); err == nil {
			system = short
		}
	}
	return fmt.Sprintf("# %s: %s\n%s", s.Label, f.Title, s.text(p, system))
}

// regression returns the fields that say how a trial is judged, and when it may end.
func (s *Space) regression() []scenario.Set {
	sets := []scenario.Set{{Path: progressTimeoutField, Value: s.ProgressTimeout.String()}}
	waitingIsCheap := s.Virtual && !s.traits.Service
	if waitingIsCheap || len(s.options.Scenario.Thresholds) > 0 { // a threshold may be about any part of the trial
		return sets
	}
	return append(sets, s.linger())
}

func (s *Space) linger() scenario.Set {
	return scenario.Set{Path: "regression.linger", Value: min(4*max(s.unit, leastTimeScale), 2*time.Second).String()}
}

func (s *Space) text(p Plan, system scenario.Set) string {
	sets := append([]scenario.Set{{Path: "name", Value: "finding"}, system}, s.given...)
	for _, set := range append(p.sets(), s.regression()...) {
		switch {
		case set.Path == system.Path:
			sets[1] = set
		case slices.ContainsFunc(sets, func(earlier scenario.Set) bool { return earlier.Path == set.Path }):
		case set.Path == "seed" || !s.isGiven(set.Path):
			sets = append(sets, set)
		}
	}
	var b strings.Builder
	writeFields(&b, sets)
	if len(p.Faults) > 0 {
		b.WriteString("faults:\n")
	}
	for _, f := range p.Faults {
		fmt.Fprintf(&b, "  - %v\n", f)
	}
	return b.String()
}
