package results

import (
	"strings"

	"nines/results/measure/faultexpr"
)

// CheckFlaw says what was wrong if a validity check failed or warned. Result files name a check by what should hold,
// such as "enough operations", which in a message about a failure reads as its opposite. Some names need no change,
// such as "machine noise".
func CheckFlaw(check string) string {
	if flaw, ok := flaws()[check]; ok {
		return flaw
	}
	if fault, ok := strings.CutPrefix(check, "health before "); ok {
		return "unhealthy before " + fault
	}
	if strings.HasPrefix(check, "fault ") || strings.HasPrefix(check, "faults of ") {
		return faultexpr.ShortLabel(check) + " did not go as planned"
	}
	return check
}

// CheckFlaws lists what was wrong in several checks.
func CheckFlaws(checks []string) string {
	all := make([]string, len(checks))
	for i, check := range checks {
		all[i] = CheckFlaw(check)
	}
	return strings.Join(all, ", ")
}

func flaws() map[string]string {
	return map[string]string{
		"accounting":             "requests missing from the record",
		"continuous requests":    "pauses in the log",
		"correct history":        "consistency violation",
		"deadline":               "deadline too short",
		"dispersion of arrivals": "requests sent in bursts",
		"election timeout":       "election timeout too short",
		"end of the log":         "log may end early",
		"enough operations":      "too few requests",
		"episodes":               "fewer injections than planned",
		"expected verdict":       "unexpected verdict",
		"exact quota":            "too many threads for the CPU quota",
		"finished":               "trial ended early",
		"gap threshold":          "long ordinary pauses",
		"generator CPU":          "load generator overloaded",
		"healthy baseline":       "no healthy baseline",
		"independent operations": "too few independent requests",
		"lag against response":   "send lag in response times",
		"lag in latency":         "send lag in latency",
		"link queues":            "link queue overflowed",
		"load agents":            "load agents late or uneven",
		"sent against due":       "requests not sent",
		"server CPU":             "servers short of CPU time",
		"steady state":           "no steady state",
		"times":                  "no timestamps",
		"whole record":           "only a sample analyzed",
	}
}
