package view

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"nines/analysis/internal/record"
)

// This file names a fault in plain words: one-way(rest -> leader) is "Leader receives nothing".

// FaultWords returns the words for a fault. It returns the expression itself unless it has words for every part.
func FaultWords(expression string) string { return faultWords(expression, "packet") }

func faultWords(expression, lost string) string {
	words, ok := wordsOfParts(record.Parts(expression))
	if !ok {
		return expression
	}
	words = strings.ReplaceAll(words, "$L", lost)
	return strings.ToUpper(words[:1]) + words[1:]
}

var (
	nodeName = regexp.MustCompile(`^n\d+$`)
	duration = regexp.MustCompile(`(^| |-)([\d.]+)(µs|ms|s|T)\b`)
)

// wordsOfParts describes faults that are joined by +.
func wordsOfParts(calls []record.Part) (string, bool) {
	var all []string
	for _, call := range calls {
		words, ok := wordsOfPart(call)
		if !ok {
			return "", false
		}
		all = append(all, words)
	}
	return strings.Join(all, " and "), len(all) > 0
}

func wordsOfPart(call record.Part) (string, bool) {
	if words, ok := wholeFaults[call.Text]; ok {
		return words, true
	}
	if call.Failpoint != "" {
		words, ok := wordsOfParts(call.Inner)
		when, known := failpoints[call.Failpoint]
		return words + " " + when, ok && known
	}
	form, values := formOf(call)
	template, ok := faultTemplates[call.Name+"("+form+")"]
	return strings.NewReplacer(values...).Replace(template), ok
}

// formOf replaces the targets of a call by $A and $B, and its amounts by $1 and $2. It also returns each placeholder
// followed by its words. A target without words, such as rest, stays as it is.
func formOf(call record.Part) (form string, values []string) {
	targets := slices.Clone(call.Targets)
	next := 'A'
	for i, target := range targets {
		words := nounOf(target)
		if words == "" {
			continue
		}
		targets[i] = "$" + string(next)
		values = append(values, targets[i], words)
		next++
	}
	form = strings.Join(targets, " ")
	for i, amount := range call.Amounts {
		placeholder := "$" + strconv.Itoa(i+1)
		form += ", " + placeholder
		values = append(values, placeholder, duration.ReplaceAllString(amount, "$1$2 $3"))
	}
	return form, values
}

// nounOf returns the words for a target, or "" if it has none.
func nounOf(target string) string {
	switch target {
	case "leader", "follower", "coordinator", "participant", "majority", "minority", "shard":
		return target
	case "lagging":
		return "lagging node"
	case "any":
		return "one node"
	case "all":
		return "every node"
	}
	if nodeName.MatchString(target) {
		return "node " + target
	}
	return ""
}
