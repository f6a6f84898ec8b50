// Package faultwords names a fault in plain words: one-way(rest -> leader) is "Leader receives nothing".
//
// It reads the expression as package chaos records it, because the analysis may not import that package.
package faultwords

import (
	"regexp"
	"strconv"
	"strings"
)

// Of returns the words for a fault. It returns the expression itself unless it has words for every part.
func Of(expression string) string {
	words, ok := together(expression)
	if !ok {
		return expression
	}
	return strings.ToUpper(words[:1]) + words[1:]
}

var (
	callForm = regexp.MustCompile(`^([a-z-]+)\((.*)\)$`)
	nodeName = regexp.MustCompile(`^n\d+$`)
	duration = regexp.MustCompile(`(^| |-)([\d.]+)(µs|ms|s|T)\b`)
)

// together describes faults that are joined by +.
func together(expression string) (string, bool) {
	var all []string
	for _, part := range split(expression, " + ") {
		words, ok := single(part)
		if !ok {
			return "", false
		}
		all = append(all, words)
	}
	return strings.Join(all, " and "), true
}

func single(expression string) (string, bool) {
	call := callForm.FindStringSubmatch(expression)
	if call == nil || len(split(expression, " ")) > 1 { // a sequence has text between its calls
		return "", false
	}
	if words, ok := wholeFaults[expression]; ok {
		return words, true
	}
	name := call[1]
	args := split(call[2], ", ")
	if name == "at" && len(args) == 2 {
		words, ok := together(args[1])
		when, known := failpoints[args[0]]
		return words + " " + when, ok && known
	}
	form, values := formOf(args)
	template, ok := templates[name+"("+form+")"]
	return strings.NewReplacer(values...).Replace(template), ok
}

// formOf replaces the targets of a call by $A and $B, and its amounts by $1 and $2. It also returns each placeholder
// followed by its words. A target without words, such as rest, stays as it is.
func formOf(args []string) (form string, values []string) {
	targets := split(args[0], " ")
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
	for i, amount := range args[1:] {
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

// split divides text at the separators that are outside of all brackets.
func split(text, separator string) (parts []string) {
	var depth, start int
	for i, r := range text {
		switch {
		case r == '(' || r == '{':
			depth++
		case r == ')' || r == '}':
			depth--
		case depth == 0 && i >= start && strings.HasPrefix(text[i:], separator):
			parts = append(parts, text[start:i])
			start = i + len(separator)
		}
	}
	return append(parts, text[start:])
}
