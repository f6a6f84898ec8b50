package main

import (
	"fmt"
	"time"

	"nines/bench/scenario"
	"nines/cmd/nines/internal/ci"
	"nines/internal/base/quantity"
)

// scaledFaults returns overrides that scale the fault schedule of a built-in scenario down to
// --duration, if it would not fit otherwise. Scenario files, repeated faults and scenarios with a matrix
// are never scaled.
func (c *runCmd) scaledFaults(from scenarioSource) []scenario.Set {
	if c.Duration == nil || !from.builtin {
		return nil
	}
	s, err := scenario.Parse(from.file, from.data, ci.Catalog())
	length, wrong := quantity.Duration(*c.Duration)
	if err != nil || wrong != nil || length <= 0 || len(s.Matrix) > 0 {
		return nil
	}
	var end time.Duration
	var sets []scenario.Set
	for i, step := range s.Faults {
		if step.Every > 0 || step.Episodes > 0 {
			return nil
		}
		end = max(end, step.At+step.For)
		for _, x := range []struct {
			field string
			at    time.Duration
		}{{"at", step.At}, {"for", step.For}} {
			if x.at > 0 {
				at := time.Duration(float64(x.at) * float64(length) / float64(s.Duration)).Round(time.Millisecond)
				sets = append(sets, scenario.Set{Path: fmt.Sprintf("faults[%d].%s", i, x.field), Value: at.String()})
			}
		}
	}
	if end <= length {
		return nil
	}
	return sets
}
