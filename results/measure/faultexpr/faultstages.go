package faultexpr

import (
	"regexp"
	"slices"

	"nines/internal/humanize"
)

// Stages returns the stages of a fault, or nil if it is no sequence.
func Stages(fault string) []Stage {
	stages, _ := Parse(fault).(Sequence)
	return stages
}

// LongStages returns the stages of a sequence whose text does not fit on a line, and nil for any other fault. Reports call such
// a sequence by its [ShortName], and list its stages once.
func LongStages(fault string) []Stage {
	const line = 80
	if len(fault) <= line {
		return nil
	}
	if stages := Stages(fault); len(stages) > 1 {
		return stages
	}
	return nil
}

// ShortName returns the text of a fault, or for a long sequence a name such as "isolate and pause in 14 stages". It has the kind
// with which each stage begins.
func ShortName(fault string) string {
	stages := LongStages(fault)
	if stages == nil {
		return fault
	}
	var kinds []string
	for _, s := range stages {
		if kind := FirstName(s.Fault); !slices.Contains(kinds, kind) {
			kinds = append(kinds, kind)
		}
	}
	return humanize.All(kinds) + " in " + humanize.Count(len(stages), "stage")
}

// labelPrefix matches what comes before the fault in the name of a phase or a check, such as "during 2 ".
var labelPrefix = regexp.MustCompile(`^\w+ (\d+ )?`)

// ShortLabel applies [ShortName] to the fault with which a label ends. Result files keep the whole label, because scripts select by it.
func ShortLabel(label string) string {
	prefix := labelPrefix.FindString(label)
	return prefix + ShortName(label[len(prefix):])
}
