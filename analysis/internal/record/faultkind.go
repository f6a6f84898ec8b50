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

// FaultClasses returns the class of each call in an injected fault. Of a random choice, only the fault that
// was picked counts.
func FaultClasses(f *bench.Interval) (classes []faultkind.Class) {
	depth, skipBelow := 0, -1
	restart := -1 // the index of the latest restart
	for _, token := range faultToken.FindAllString(f.Fault+" "+f.Picked, -1) {
		name, call := strings.CutSuffix(token, "(")
		switch {
		case call:
			if skipBelow < 0 && f.Picked != "" && (name == "one-of" || name == "each-of") {
				skipBelow = depth
			}
			if depth++; skipBelow >= 0 || name == "" {
				continue
			}
			if name == "restart" {
				restart = len(classes)
			}
			classes = append(classes, faultkind.ClassOf(name))
		case token == ")":
			if depth--; depth == skipBelow {
				skipBelow = -1
			}
		case token == "graceful" && skipBelow < 0 && restart >= 0:
			classes[restart].Restart = faultkind.ClassOf("stop").Restart
		}
	}
	return classes
}

// HasClass reports whether the class of any call in a fault passes a test.
func HasClass(fault string, test func(faultkind.Class) bool) bool {
	return slices.ContainsFunc(FaultClasses(&bench.Interval{Fault: fault}), test)
}

// HasCall reports whether a fault has a call of one of these faults or targets. The text of an annotation or a command
// does not count.
func HasCall(fault string, names ...string) bool {
	return slices.ContainsFunc(faultToken.FindAllString(fault, -1), func(token string) bool {
		name, call := strings.CutSuffix(token, "(")
		return call && slices.Contains(names, name)
	})
}

// IsAnnotation reports whether a fault only annotates the report.
func IsAnnotation(fault string) bool {
	return HasCall(fault, "mark") && len(FaultClasses(&bench.Interval{Fault: fault})) == 1
}

// DurabilityNeeded returns the durability that it takes to survive an injected fault.
func DurabilityNeeded(f *bench.Interval) results.DurabilityLevel {
	needed := results.DurableUntilRestart
	for _, class := range FaultClasses(f) {
		level := results.DurabilityLevel(class.Restart)
		if level != "" && level.Covers(needed) {
			needed = level
		}
	}
	return needed
}
