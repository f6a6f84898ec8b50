package view

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"nines/results/measure/faultexpr"
)

// This file names a fault in plain words: one-way(rest -> leader) is "Leader receives nothing".

// FaultWords returns the words for a fault. It returns the expression itself unless it has words for every part.
func FaultWords(expression string) string { return faultWords(expression, "packet") }

func faultWords(expression, lost string) string {
	words, ok := wordsOfParts(faultexpr.Parse(expression))
	if !ok {
		return expression
	}
	words = strings.ReplaceAll(words, "$L", lost)
	return strings.ToUpper(words[:1]) + words[1:]
}

var duration = regexp.MustCompile(`(^| |-)([\d.]+)(µs|ms|s|T)\b`)

// wordsOfParts describes faults that are joined by +.
func wordsOfParts(fault faultexpr.Expr) (string, bool) {
	var all []string
	for _, part := range faultexpr.Terms(fault) {
		words, ok := wordsOfPart(part)
		if !ok {
			return "", false
		}
		all = append(all, words)
	}
	return strings.Join(all, " and "), true
}

func wordsOfPart(part faultexpr.Expr) (string, bool) {
	if words, ok := wholeFaults[part.String()]; ok {
		return words, true
	}
	switch part := part.(type) {
	case faultexpr.At:
		words, ok := wordsOfParts(part.Fault)
		when, known := failpoints[part.Point]
		return words + " " + when, ok && known
	case faultexpr.Call:
		form, values := formOf(part)
		template, ok := faultTemplates[form.String()]
		return strings.NewReplacer(values...).Replace(template), ok
	}
	return "", false
}

// formOf replaces the targets of a call by $A and $B, and its amounts by $1 and $2. It also returns each placeholder
// followed by its words. A target without words, such as rest, stays as it is.
func formOf(call faultexpr.Call) (form faultexpr.Call, values []string) {
	form = faultexpr.Call{Kind: call.Kind, Targets: slices.Clone(call.Targets), Between: call.Between}
	next := 'A'
	for i, target := range call.Targets {
		words := nounOf(target)
		if words == "" {
			continue
		}
		placeholder := "$" + string(next)
		form.Targets[i] = faultexpr.Target(placeholder)
		values = append(values, placeholder, words)
		next++
	}
	for i, amount := range call.Args {
		placeholder := "$" + strconv.Itoa(i+1)
		form.Args = append(form.Args, placeholder)
		values = append(values, placeholder, duration.ReplaceAllString(amount, "$1$2 $3"))
	}
	return form, values
}

// nounOf returns the words for a target, or "" if it has none.
func nounOf(target faultexpr.Target) string {
	switch target {
	case "leader", "follower", "coordinator", "participant", "majority", "minority", "shard":
		return target.String()
	case "lagging":
		return "lagging node"
	case "any":
		return "one node"
	case "all":
		return "every node"
	}
	if target.ListsNodes() && len(target.Members()) == 1 {
		return "node " + target.String()
	}
	return ""
}
