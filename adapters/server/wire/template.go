package wire

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"text/template"
)

// ParseTemplate parses a template of a system file. Executing it fails if it uses an unknown setting.
func ParseTemplate(text string) (*template.Template, error) {
	return template.New("").Option("missingkey=error").Funcs(template.FuncMap{
		"json":   toJSON,
		"join":   func(items []string, sep string) (string, error) { return limit(strings.Join(items, sep)) },
		"base64": func(s string) (string, error) { return limit(base64.StdEncoding.EncodeToString([]byte(s))) },
		"add":    add,
		// Go's own functions that build strings are replaced so that a loop cannot exhaust the memory.
		"printf":   func(format string, args ...any) (string, error) { return limit(fmt.Sprintf(format, args...)) },
		"print":    limited(fmt.Sprint),
		"println":  limited(fmt.Sprintln),
		"html":     limited(template.HTMLEscaper),
		"js":       limited(template.JSEscaper),
		"urlquery": limited(template.URLQueryEscaper),
	}).Parse(text)
}

// limit fails if the result of a template function is too large.
func limit(s string) (string, error) {
	const maxMiB = 32 // above the base64 form of the largest value that the http client can read back
	if len(s) > maxMiB<<20 {
		return "", fmt.Errorf("the result is larger than %d MiB", maxMiB)
	}
	return s, nil
}

func limited(f func(...any) string) func(...any) (string, error) {
	return func(args ...any) (string, error) { return limit(f(args...)) }
}

func toJSON(v any) (string, error) {
	var b strings.Builder
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	if err := e.Encode(v); err != nil {
		return "", err
	}
	return limit(strings.TrimSuffix(b.String(), "\n"))
}

// add returns the sum of integers, which may be given as text, as settings are.
func add(terms ...any) (sum int, err error) {
	for _, term := range terms {
		n, err := strconv.Atoi(fmt.Sprint(term))
		if err != nil {
			return 0, fmt.Errorf("%q is not an integer", fmt.Sprint(term))
		}
		sum += n
	}
	return sum, nil
}
