package resultdir

import (
	"context"
	"fmt"
	"os"
	"strings"

	"nines/analysis/compare"
	"nines/analysis/stored"
	"nines/bench/run/assembly"
	"nines/bench/scenario"
	"nines/internal/humanize"
	"nines/internal/redact"
	"nines/results"
)

// ReadForComparison reads a run without changing it, with the effective scenario fields of each trial. If the run has no
// scenario that this version can parse, the comparison uses only what the trials recorded.
func ReadForComparison(ctx context.Context, dir string) (compare.Run, error) {
	if info, err := os.Stat(dir); err == nil && !info.IsDir() {
		return compare.Run{}, fmt.Errorf("%s is a file: want a results directory. To make one from a history or a request log, run: nines analyze %s --out DIR", dir, humanize.ShellWord(dir))
	}
	run, err := openWith(ctx, dir, stored.Read)
	if err != nil {
		return compare.Run{}, err
	}
	r, err := compare.Of(run)
	if err != nil {
		return r, err
	}
	met := EffectiveSettings(&r.Manifest)
	for i := range r.Trials {
		r.Trials[i].Settings = met[r.Trials[i].Summary.Facts.System]
	}
	return r, nil
}

// EffectiveSettings returns the effective scenario fields for each system label. Repeats share them.
func EffectiveSettings(m *results.Manifest) map[string][]results.Variable {
	s, err := scenario.Recall(results.ManifestFile, []byte(m.Scenario), assembly.Catalog())
	if err != nil {
		return nil
	}
	out := map[string][]results.Variable{}
	for _, p := range assembly.List(s) {
		if out[p.Label] == nil {
			out[p.Label] = fieldsOf(p)
		}
	}
	for _, e := range m.Trials {
		if e.Set == nil || out[e.System] != nil {
			continue
		}
		if p, err := AddedTrial(m.Scenario, e); err == nil {
			out[e.System] = fieldsOf(p)
		}
	}
	return out
}

func fieldsOf(p assembly.Trial) (out []results.Variable) {
	s := *p.Scenario
	s.Host = assembly.HostFor(p).Name // real servers run in a sandbox even if the scenario names no host
	sets, err := s.Sets()
	if err != nil {
		return nil
	}
	for _, set := range sets {
		if strings.HasPrefix(set.Path, "systems[") { // redact the value, which may hold the text of a config file that a matrix names
			set.Value = redact.Text(strings.ReplaceAll(set.Value, `\n`, "\n"))
		}
		out = append(out, results.Variable{Name: set.Path, Value: set.Value})
	}
	return out
}
