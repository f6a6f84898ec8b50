package sysfile

import (
	"regexp"
	"slices"
	"strings"
)

// excerpt formats the beginning of a check's output as a suffix for an error.
func excerpt(output string) string {
	const most = 400
	if output = strings.Join(strings.Fields(output), " "); len(output) > most {
		output = output[:max(0, strings.LastIndexByte(output[:most], ' '))] + " ..." // a cut word could be part of a secret
	}
	if output == "" {
		return ""
	}
	return "; output: " + strings.ToValidUTF8(output, "?")
}

var (
	// outputField matches a line, or in JSON the text from one member's name to the next.
	outputField = regexp.MustCompile(`(?:[^\n,]|,[^"\n])+`)
	// fieldName matches a name of at least two characters, so that it is not an escape such as \d.
	fieldName = regexp.MustCompile(`[A-Za-z]\w+`)
)

// namedFields shortens a long output to the fields that a pattern names, if there are any.
func namedFields(output, pattern string) string {
	const short = 200
	if len(output) <= short {
		return output
	}
	names := fieldName.FindAllString(pattern, -1)
	fields := slices.DeleteFunc(outputField.FindAllString(output, -1), func(field string) bool {
		return !slices.Contains(names, fieldName.FindString(field))
	})
	if len(fields) == 0 {
		return output
	}
	return "... " + strings.Join(fields, " ... ") + " ..."
}
