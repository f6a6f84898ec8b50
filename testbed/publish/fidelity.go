package main

import (
	"cmp"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// This file compares simulated faults with the same faults of real servers.

const (
	fidelityDir   = "testbed/fidelity/"
	simulatedPart = "fidelity-simulated"
	realPart      = "fidelity-real"
)

const (
	// timeTolerance is the factor by which a simulated outage may differ from the real one.
	timeTolerance = 1.5
	// shortestOutage is what the scenarios' probes can detect, in milliseconds. Anything shorter is measured as 0.
	shortestOutage = 200
)

// realCounterparts maps each simulated system to a server on the same library.
var realCounterparts = map[string]string{"etcdraft": "etcd", "hashiraft": "stockraft"}

// A fidelityRow is one fault of one library.
type fidelityRow struct{ simulated, real injections }

func (in injections) median() float64 {
	sorted := slices.Sorted(slices.Values(in.Outages))
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}

func (in injections) usuallyElects() bool { return 2*in.Elections > len(in.Outages) }

func (in injections) harmless() bool { return in.Elections == 0 && in.median() < shortestOutage }

// miss says in what the simulation misses its target, or "".
func (r fidelityRow) miss() string {
	a, b := r.simulated.median(), r.real.median()
	otherTime := max(a, b) > timeTolerance*max(min(a, b), shortestOutage)
	otherOutcome := r.simulated.usuallyElects() != r.real.usuallyElects()
	switch {
	case otherTime && otherOutcome:
		return "time and outcome"
	case otherTime:
		return "time"
	case otherOutcome:
		return "outcome"
	}
	return ""
}

// readFidelity pairs the published injections.
func readFidelity(root string) ([]fidelityRow, error) {
	var simulated, measured []injections
	if err := readJSON(filepath.Join(root, publishedDir, simulatedPart, injectionsFile), &simulated); err != nil {
		return nil, err
	}
	if err := readJSON(filepath.Join(root, publishedDir, realPart, injectionsFile), &measured); err != nil {
		return nil, err
	}
	var rows []fidelityRow
	for _, in := range simulated {
		server := realCounterparts[in.System]
		i := indexOfInjections(measured, server, in.Fault)
		if i < 0 {
			return nil, fmt.Errorf("%s has no valid trial of %s under %s", realPart, server, in.Fault)
		}
		rows = append(rows, fidelityRow{in, measured[i]})
	}
	slices.SortStableFunc(rows, func(a, b fidelityRow) int { return cmp.Compare(a.real.Fault, b.real.Fault) })
	return rows, nil
}

func (in injections) outageCell() string {
	if in.median() < shortestOutage {
		return fmt.Sprintf("&lt;%g", shortestOutage/1e3)
	}
	return fmt.Sprintf("%.2f", in.median()/1e3)
}

func (in injections) electionCell() string {
	return fmt.Sprintf("%d/%d", in.Elections, len(in.Outages))
}

// fidelityBlock returns the table of simulated against real values for a page in docs, followed by its origins.
func fidelityBlock(root string) (string, error) {
	rows, err := readFidelity(root)
	if err != nil {
		return "", err
	}
	t := table{columns: []column{
		{"fault", false}, {"system", false}, {"simulated (s)", true}, {"real (s)", true},
		{"new leader, simulated", true}, {"new leader, real", true}, {"differs in", false},
	}}
	for _, r := range rows {
		if r.simulated.harmless() && r.real.harmless() {
			continue
		}
		t.rows = append(t.rows, row{
			"fault":                 "`" + r.real.Fault + "`",
			"system":                r.simulated.System,
			"simulated (s)":         r.simulated.outageCell(),
			"real (s)":              r.real.outageCell(),
			"new leader, simulated": r.simulated.electionCell(),
			"new leader, real":      r.real.electionCell(),
			"differs in":            r.miss(),
		})
	}
	var block strings.Builder
	block.WriteString(t.markdown() + "\n")
	for _, name := range []string{simulatedPart, realPart} {
		o, err := readOrigin(filepath.Join(root, publishedDir, name))
		if err != nil {
			return "", err
		}
		fmt.Fprintf(&block, "`make reference PARTS=%s` measured [these injections](%s) at revision %s (%s).\n",
			name, path.Join("..", publishedDir, name, injectionsFile), o.revision(), o.machine())
	}
	return block.String(), nil
}
