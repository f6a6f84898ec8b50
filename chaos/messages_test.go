package chaos

import (
	"strings"
	"testing"

	"nines/testbed/support/golden"
)

// checkText checks a text of an interval, such as its evidence or its error. The text must contain the
// values, and must be empty if there are none.
func checkText(t *testing.T, messages *golden.Messages, name, text, values string) {
	t.Helper()
	if values != "" {
		golden.Check(t, messages, name, text, values)
	} else if text != "" {
		t.Errorf("%s: got %q, want nothing", name, text)
	}
}

// checkProblems checks the texts of a step's problems, and their fields, which are separated by spaces.
func checkProblems(t *testing.T, messages *golden.Messages, name string, problems []Problem, fields string) {
	t.Helper()
	var got, texts []string
	for _, p := range problems {
		got = append(got, p.Field)
		texts = append(texts, p.Field+": "+p.Text)
	}
	if strings.Join(got, " ") != fields {
		t.Errorf("%s: got %q, want the fields %q", name, texts, fields)
	}
	if len(problems) > 0 {
		messages.Check(t, name, strings.Join(texts, "\n"))
	}
}
