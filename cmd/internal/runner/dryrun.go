package runner

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"nines/bench/run/assembly"
	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/internal/humanize"
	"nines/results"
)

// A DryRun describes what a command would do. It is also the output of --json.
type DryRun struct {
	Kubernetes   *results.KubernetesTarget `json:"kubernetes,omitempty"`
	ExistingPods podGroups                 `json:"existing_pods,omitempty"`
	Runs         []dryScenario             `json:"runs"`
	drySplit
	duration console.Estimate
}

type dryScenario struct {
	Name     string     `json:"scenario"`
	Groups   []dryGroup `json:"systems"`
	Warnings []string   `json:"warnings,omitempty"`
	outline  string
	search   bool
}

// A dryGroup is the repeats of one system in one cell of the matrix.
type dryGroup struct {
	System  string   `json:"system"`
	Host    string   `json:"host"`
	Trials  []string `json:"trials,omitempty"` // absent in a search, which chooses its trials as it goes
	Faults  []string `json:"faults,omitempty"`
	Effects []string `json:"effects"`
}

func newDryRun(cluster *results.KubernetesTarget, runs []Pending, existing podGroups) (*DryRun, error) {
	d := &DryRun{Kubernetes: cluster, ExistingPods: existing, duration: Estimate(runs...)}
	for _, r := range runs {
		s := dryScenario{Name: r.Scenario.Name, Groups: []dryGroup{}, outline: outline(r.Scenario, r.Jobs)[0], search: r.Search != nil}
		s.Warnings = assembly.Warnings(r.Scenario)
		if s.search {
			s.outline = strings.Join(SearchOutline(r.Scenario, *r.Search), "\n")
		} else if r.Exploration != nil {
			s.search, s.outline = true, r.Exploration.Outline
		} else if r.resumed != nil {
			s.outline += fmt.Sprintf("\n%s left in %s", humanize.Count(len(r.Trials), "trial"), r.resumed.Dir())
		} else if !r.slice.IsZero() {
			s.outline += "\n" + describeSlice(r.slice, r.Trials, r.Jobs)
		}
		for _, notice := range Notices(r.Scenario) {
			s.outline += "\n" + notice
		}
		for _, p := range r.Trials {
			if err := s.add(p); err != nil {
				return nil, exit.BadInput(err)
			}
		}
		d.Runs = append(d.Runs, s)
	}
	return d, nil
}

func (s *dryScenario) add(p assembly.Trial) error {
	i := slices.IndexFunc(s.Groups, func(g dryGroup) bool { return g.System == p.Label })
	if i < 0 {
		effects, err := EffectsOf(p)
		if err != nil {
			return err
		}
		i, s.Groups = len(s.Groups), append(s.Groups, dryGroup{System: p.Label, Host: assembly.HostFor(p).Name, Faults: faultsOf(p), Effects: effects})
	}
	if !s.search {
		s.Groups[i].Trials = append(s.Groups[i].Trials, p.Name)
	}
	return nil
}

func faultsOf(p assembly.Trial) (lines []string) {
	for _, f := range p.Scenario.Faults {
		for _, before := range f.Stage {
			lines = append(lines, before.String()+" before each episode")
		}
		line := describeStep(f)
		if why := assembly.CheckApplicable(p, f.Fault); why != nil {
			line += " (n/a: " + why.Error() + ")"
		}
		lines = append(lines, line)
	}
	return lines
}

func (d *DryRun) print(w io.Writer, o console.Mode) error {
	switch {
	case o.JSON:
		return results.EncodeJSON(w, d)
	case o.Quiet:
		return nil
	}
	var b strings.Builder
	b.WriteString("Dry run: nothing is started, built or changed.\n")
	if d.Kubernetes != nil {
		fmt.Fprintf(&b, "Kubernetes: %s\n", d.Kubernetes)
	}
	d.ExistingPods.print(&b)
	for _, s := range d.Runs {
		fmt.Fprintf(&b, "\n%s\n", s.outline)
		for i, g := range s.Groups {
			fmt.Fprintf(&b, "  %s on host %s", g.System, g.Host)
			if !s.search {
				fmt.Fprintf(&b, ", %s", humanize.Count(len(g.Trials), "trial"))
			}
			b.WriteString("\n")
			for _, f := range g.Faults {
				fmt.Fprintf(&b, "    Fault: %s\n", f)
			}
			if i > 0 && slices.Equal(g.Effects, s.Groups[i-1].Effects) {
				b.WriteString("    Starts and touches the same as above.\n")
				continue
			}
			for _, e := range g.Effects {
				fmt.Fprintf(&b, "    %s\n", e)
			}
		}
	}
	if len(d.Runs) > 1 {
		fmt.Fprintf(&b, "\nTotal time: %s for %s.\n", d.duration, humanize.Count(len(d.Runs), "run"))
	}
	d.drySplit.print(&b)
	_, err := io.WriteString(w, b.String())
	return err
}
