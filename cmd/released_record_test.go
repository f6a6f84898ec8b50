package cmd

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/alecthomas/kong"

	"nines/bench/scenario"
	"nines/cmd/internal/cmdline"
	"nines/cmd/internal/run"
)

// A scenarioRecord is what scripts can depend on in a built-in scenario of one release.
type scenarioRecord struct {
	Name      string   `json:"name"`
	Labels    []string `json:"labels"`
	Schedules []string `json:"schedules"` // the duration and the faults of the matrix cells
	Accepted  []string `json:"accepted"`  // those of the usual overrides that the release accepted
}

// recordScenarios describes the built-in scenarios of these sources.
func recordScenarios() (all []scenarioRecord, err error) {
	list, err := scenario.List()
	if err != nil {
		return nil, err
	}
	for _, info := range list {
		s, err := builtinWith(info.Name, "")
		if err != nil {
			return nil, err
		}
		r := shapeOf(s)
		for _, override := range usualOverrides(s) {
			if _, err := builtinWith(info.Name, override); err == nil {
				r.Accepted = append(r.Accepted, override)
			}
		}
		all = append(all, r)
	}
	return all, nil
}

// builtinCommand parses nines run with a built-in scenario, and with flags of the form --NAME=VALUE.
func builtinCommand(name, flags string) (*run.Command, error) {
	args := []string{name}
	if strings.HasPrefix(name, "pod-failover") { // it needs the address of a cluster, which is not contacted
		args = append(args, "--endpoints=127.0.0.1:5432", "--selector=app=db")
	}
	for _, flag := range strings.Split(" "+flags, " --")[1:] {
		args = append(args, "--"+flag)
	}
	var c run.Command
	parser, err := kong.New(&c, cmdline.WithValueTypes())
	if err == nil {
		_, err = parser.Parse(args)
	}
	return &c, err
}

func builtinWith(name, flags string) (*scenario.Scenario, error) {
	c, err := builtinCommand(name, flags)
	if err != nil {
		return nil, err
	}
	return c.Effective()
}

func shapeOf(s *scenario.Scenario) scenarioRecord {
	r := scenarioRecord{Name: s.Name}
	for _, y := range s.Systems {
		r.Labels = append(r.Labels, y.Label)
	}
	for _, cell := range s.Cells() {
		schedule := cell.Duration.String()
		for _, f := range cell.Faults {
			schedule += fmt.Sprintf("; %s at %s for %s", f.Fault, f.At, f.For)
			if f.Every > 0 {
				schedule += fmt.Sprintf(" every %s", f.Every)
			}
			if f.Episodes > 1 {
				schedule += fmt.Sprintf(", %d times", f.Episodes)
			}
		}
		if !slices.Contains(r.Schedules, schedule) {
			r.Schedules = append(r.Schedules, schedule)
		}
	}
	return r
}

// usualOverrides returns flags that change the size, the links, the length and the faults of a scenario.
func usualOverrides(s *scenario.Scenario) []string {
	all := []string{
		"--nodes=1", "--nodes=2", "--nodes=5", "--nodes=6", "--nodes=7", "--nodes=5 --set=links=lan",
		"--set=links=3-region", "--set=links[0][1]=20ms", "--set=links=[[0s, 2ms, 2ms], [2ms, 0s, 2ms], [2ms, 2ms, 0s]]",
		"--time=virtual", "--time=real",
		fmt.Sprintf("--duration=%s", s.Duration/2),
		fmt.Sprintf("--set=duration=%s", s.Duration*3/4),
		fmt.Sprintf("--set=faults[%d]={at: %s, for: 1s, fault: isolate(n1)}", len(s.Faults), s.Duration-2*time.Second),
	}
	if last := len(s.Faults) - 1; last >= 0 {
		f := s.Faults[last]
		for _, length := range slices.Compact([]time.Duration{f.For / 2, 2 * f.For, s.Duration - f.At}) {
			all = append(all, fmt.Sprintf("--set=faults[%d].for=%s", last, length))
		}
		all = append(all, fmt.Sprintf("--set=faults[%d].hold=%s", last, f.For/2))
	}
	return all
}
