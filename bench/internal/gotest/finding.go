package gotest

import (
	"cmp"
	"fmt"
	"strings"

	"nines/analysis"
	"nines/bench/explore"
)

// guaranteeOf names the guarantee that a consistency check tests.
func guaranteeOf(check string) string {
	return cmp.Or(map[string]string{
		"linearizable": "Linearizability",
		"writes":       "Write linearizability",
		"committed":    "The guarantee of committed reads",
		"durable":      "Durability",
		"integrity":    "Data integrity",
		"agreement":    "Replica agreement",
		"monotonic":    "The order of applied commands",
		"isolated":     "Isolation",
		"atomic":       "Atomicity",
	}[check], "The guarantee "+check)
}

// describe states a finding of a search, beginning with what it violates.
func describe(s explore.Symptom) string {
	text := fmt.Sprintf("%s (%s): %s", s.Title, s.Class, s.Explanation())
	switch s.Class {
	case explore.Safety:
		return guaranteeOf(s.Kind) + " is violated: " + text
	case explore.Liveness:
		return "Progress is violated: " + text
	}
	return text
}

// describeViolations leaves out the anomalies that the system does not rule out, and the checks without a verdict.
func describeViolations(checks []analysis.Check) string {
	var lines []string
	for _, c := range checks {
		if c.Verdict == analysis.VerdictIllegal {
			lines = append(lines, fmt.Sprintf("%s %s: %s", c.Name, c.Verdict, c.Why))
		}
	}
	return "consistency violation: " + strings.Join(lines, "\n")
}
