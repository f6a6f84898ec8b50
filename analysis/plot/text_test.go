package plot_test

import (
	"html"
	"regexp"
	"strings"
	"testing"

	"nines/analysis/plot"
)

// texts returns the texts that accompany a chart, one to a line.
func texts(c plot.Chart) string {
	return strings.Join([]string{"title: " + c.Title, "caption: " + c.Caption, "basis: " + c.Basis, "alt: " + c.Alt}, "\n")
}

var textElement = regexp.MustCompile(`>([^<]*)</text>`)

// labels returns the texts that are drawn in an SVG file, in drawing order.
func labels(svg string) (all []string) {
	for _, m := range textElement.FindAllStringSubmatch(svg, -1) {
		all = append(all, html.UnescapeString(m[1]))
	}
	return all
}

func labelText(svg string) string { return strings.Join(labels(svg), " | ") }

// wantValues checks that a text has the given numbers or names, in that order.
func wantValues(t *testing.T, text string, values ...string) {
	t.Helper()
	rest := text
	for _, v := range values {
		var found bool
		if _, rest, found = strings.Cut(rest, v); !found {
			t.Errorf("%q is missing or out of order in %q", v, text)
			return
		}
	}
}
