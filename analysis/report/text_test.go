package report

import (
	"html"
	"regexp"
	"strings"
	"testing"

	"nines/analysis"
	"nines/analysis/internal/section"
	"nines/analysis/internal/view"
	"nines/results"
)

// This file has the helpers that inspect the text of a report. Sentences belong in golden files. A test
// searches only for numbers, marks, identifiers, its own input, and text that it takes from the model.

// flat undoes line wrapping and alignment.
func flat(s string) string { return strings.Join(strings.Fields(s), " ") }

func mustSay(t *testing.T, got string, parts ...string) {
	t.Helper()
	text := flat(got)
	for _, p := range parts {
		if !strings.Contains(text, flat(p)) {
			t.Errorf("%q is missing from:\n%.4000s", p, got)
		}
	}
}

func mustNotSay(t *testing.T, got string, parts ...string) {
	t.Helper()
	text := flat(got)
	for _, p := range parts {
		if strings.Contains(text, p) {
			t.Errorf("%q must not be in:\n%.4000s", p, got)
		}
	}
}

// between returns the text from the first occurrence of start up to the next occurrence of end.
func between(t *testing.T, text, start, end string) string {
	t.Helper()
	_, after, started := strings.Cut(text, start)
	inner, _, ended := strings.Cut(after, end)
	if !started || !ended {
		t.Fatalf("nothing is between %q and %q in:\n%.4000s", start, end, text)
	}
	return start + inner
}

var tags = regexp.MustCompile(`<[^>]*>`)

// withoutMarkup returns the text of some HTML on one line.
func withoutMarkup(markup string) string {
	return flat(html.UnescapeString(tags.ReplaceAllString(markup, " ")))
}

// summarize returns the model of the summary that [Ending] prints.
func summarize(all []analysis.Summary) section.Summary {
	return section.NewReport(results.Manifest{}, all).Summary()
}

// caveats returns the messages of a severity that follow the tables of a summary.
func caveats(all []analysis.Summary, severity view.Severity) (found []section.Message) {
	for _, m := range summarize(all).Warnings {
		if m.Severity == severity {
			found = append(found, m)
		}
	}
	return found
}

// messageText formats messages one to a line, without their details.
func messageText(messages ...section.Message) string {
	var b strings.Builder
	for _, m := range messages {
		if m.Label != "" {
			b.WriteString(m.Label + ": ")
		}
		b.WriteString(m.Text + "\n")
	}
	return b.String()
}
