package servicetest

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"nines/adapters/host"
	"nines/bench"
	"nines/bench/explore"
	"nines/bench/internal/gotest"
	"nines/bench/run/setup"
	"nines/bench/scenario"
	"nines/chaos"
	"nines/results"
)

// systemName is the name of the service in a scenario.
const systemName = "service"

// system describes the service to the scenario parser and the search.
func (s *Service) system() setup.System {
	prepared := setup.Prepared{
		Guarantees: results.Guarantees{
			Reads: "linearizable", Durability: "acknowledged writes survive process crashes",
			Replicated: !s.NoFailover, Leaderless: s.Leader == nil,
		},
		OwnTiming: true,
		Start:     func(w host.World) (bench.Cluster, error) { return startCluster(s, w) },
	}
	return setup.System{
		Name: systemName, Service: true, Caps: s.caps(), Refuses: refuses, Operations: []bench.Kind{bench.Read, bench.Write},
		Prepare: func(map[string]string) (setup.Prepared, error) { return prepared, nil },
	}
}

// caps includes CanKill for restart and crash-loop. They crash the node, which then keeps its unsynced writes.
func (s *Service) caps() chaos.Caps {
	const always = chaos.CanLink | chaos.CanCrash | chaos.CanStop | chaos.CanHostDown | chaos.CanKill
	if s.Leader == nil {
		return always
	}
	return always | chaos.CanLead
}

// refuses returns why a kind of fault is not injected, although the capabilities suggest it.
func refuses(kind string) error {
	switch kind {
	case "kill":
		return errors.New("a Go service uses real files, from which a power loss cannot be simulated: use crash or host-down")
	case "reorder", "hold-back", "rate":
		return errors.New("the in-memory network models neither packets nor bandwidth: use delay or loss")
	}
	return nil
}

// suite returns the service with its scenario.
func (s *Service) suite() (gotest.Suite, error) {
	if s.Start == nil || s.Client == nil {
		return gotest.Suite{}, errors.New("the Service needs both a Start and a Client function")
	}
	u := gotest.Suite{Systems: setup.Systems{s.system()}, Scenario: cmp.Or(s.Scenario, "{}"), EitherClock: true}
	s.setDefault(&u, "systems", "["+systemName+"]")
	return u, nil
}

// benchmarkSuite adds the defaults of a benchmark.
func (s *Service) benchmarkSuite(faults []string) (gotest.Suite, error) {
	u, err := s.suite()
	if err != nil {
		return u, err
	}
	u.Check = s.checkTargets
	s.setDefault(&u, "name", systemName)
	s.setDefault(&u, "time", string(scenario.Virtual))
	s.setDefault(&u, "warmup", "1s")
	s.setDefault(&u, "workload.keys", "100")
	s.setDefault(&u, "probes.rate", "25")
	s.setDefault(&u, "probes.once", "on")
	if !s.gives("load.schedule") && !s.gives("load.sessions") {
		s.setDefault(&u, "load.rate", "50")
	}
	switch {
	case len(faults) > 0 && (s.gives("faults") || s.gives("matrix")):
		return u, errors.New("the field Scenario has faults or a matrix, so Benchmark takes no faults: remove one or the other")
	case s.gives("faults"):
		return u, nil
	case len(faults) == 0 && s.Leader == nil:
		faults = []string{"crash(n1)", "isolate(n1)"}
	case len(faults) == 0:
		faults = []string{"crash(leader)", "isolate(leader)"}
	}
	var quoted []string
	for _, f := range faults {
		quoted = append(quoted, strconv.Quote(f))
	}
	s.setDefault(&u, "duration", "25s")
	s.setDefault(&u, "faults", fmt.Sprintf("[{at: 4s, jitter: 1s, for: 10s, fault: %s}]", quoted[0]))
	s.setDefault(&u, "matrix", fmt.Sprintf(`{"faults[0].fault": [%s]}`, strings.Join(quoted, ", ")))
	return u, nil
}

func (s *Service) gives(field string) bool {
	return explore.IsGiven(explore.GivenPaths(s.Scenario, nil), field)
}

func (s *Service) setDefault(u *gotest.Suite, field, value string) {
	if !s.gives(field) {
		u.Sets = append(u.Sets, scenario.Set{Path: field, Value: value})
	}
}

// checkTargets refuses a benchmark whose name would promise the failure of a leader that is not known. A search may
// use that target, which is then any node.
func (s *Service) checkTargets(of *scenario.Scenario) error {
	i := slices.IndexFunc(of.Faults, func(step chaos.Step) bool { return chaos.TargetsLeader(step.Fault) })
	if i >= 0 && s.Leader == nil {
		return fmt.Errorf("%s needs to know the leader: set Service.Leader, or name a node such as n1", of.Faults[i].Fault)
	}
	return nil
}
