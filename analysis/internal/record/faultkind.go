package record

import (
	"regexp"
	"slices"
	"strings"

	"nines/bench"
	"nines/internal/base/faultkind"
	"nines/results"
)

// faultToken matches the parts of a fault's text that show its structure: a quoted string, the start of a
// call, the option graceful, and a closing parenthesis.
var faultToken = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|[a-z-]*\(|graceful|\)`)

// FaultKinds returns the names of the calls in an injected fault. Of a random choice, only the fault that
// was picked counts.
func FaultKinds(f *bench.Interval) (kinds []string) {
	depth, skipBelow := 0, -1
	for _, token := range faultToken.FindAllString(f.Fault+" "+f.Picked, -1) {
		name, call := strings.CutSuffix(token, "(")
		switch {
		case call:
			if skipBelow < 0 && f.Picked != "" && (name == "one-of" || name == "each-of") {
				skipBelow = depth
			}
			if depth++; skipBelow < 0 && name != "" {
				kinds = append(kinds, name)
			}
		case token == ")":
			if depth--; depth == skipBelow {
				skipBelow = -1
			}
		case token == "graceful" && skipBelow < 0:
			if i := slices.Index(kinds, "restart"); i >= 0 {
				kinds[i] = "stop"
			}
		}
	}
	return kinds
}

// DurabilityNeeded returns the durability that it takes to survive an injected fault.
func DurabilityNeeded(f *bench.Interval) results.DurabilityLevel {
	needed := results.DurableUntilRestart
	for _, kind := range FaultKinds(f) {
		level := results.DurabilityLevel(faultkind.ClassOf(kind).Restart)
		if level != "" && level.Covers(needed) {
			needed = level
		}
	}
	return needed
}
