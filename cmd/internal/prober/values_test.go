package prober

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"nines/internal/humanize"
	"nines/testbed/support/golden"
)

// A transcript holds the live lines, including beginnings and notices.
type transcript struct {
	all    []string // the text of each line
	values []string // what each line reports, independent of its wording
}

func (r *transcript) begin(o Outage) {
	r.all = append(r.all, o.Beginning())
	r.values = append(r.values, fmt.Sprintf("begin [%s] %s", o.label()+o.What, o.Cause))
}

func (r *transcript) end(o Outage) {
	r.all = append(r.all, o.String())
	r.values = append(r.values, outageValues(o))
}

func (r *transcript) notice(n Notice) {
	r.all = append(r.all, n.String())
	text := fmt.Sprintf("%s [%s] %s", n.Kind, n.Node, humanize.Took(n.Length()))
	if n.Began {
		text = fmt.Sprintf("begin %s [%s] %s", n.Kind, n.Node, n.Error)
	}
	r.values = append(r.values, text)
}

// want checks how the values of each line begin, and the wording of all lines.
func (r *transcript) want(t *testing.T, messages *golden.Messages, name string, prefixes ...string) {
	t.Helper()
	if !slices.EqualFunc(r.values, prefixes, strings.HasPrefix) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(r.values, "\n"), strings.Join(prefixes, "\n"))
	}
	messages.Check(t, name, wording(r.all))
}

// wording masks the measured values in lines.
func wording(lines []string) string {
	var text strings.Builder
	for _, line := range lines {
		fmt.Fprintln(&text, golden.Words(line))
	}
	return text.String()
}

// outageValues returns the verdict, the subject, the length and the details of an outage.
func outageValues(o Outage) string {
	text := fmt.Sprintf("%s [%s] %s", o.Verdict, o.label()+o.What, humanize.Took(o.Length()))
	switch {
	case o.Ongoing:
		text += " ongoing"
	case o.Censored:
		text += " censored"
	case o.ErrorBound() > 2*o.Resolution:
		text += fmt.Sprintf(" (%s to %s)", humanize.Took(o.Lower), humanize.Took(o.Upper))
	default:
		text += " ± " + humanize.Took(o.ErrorBound())
	}
	for _, part := range o.Parts {
		text += " part=" + humanize.Took(part.Length())
	}
	if o.First != nil {
		text += " first=" + strings.Join(o.First, ",")
	}
	if o.Shared > 0 {
		text += " shared=" + humanize.Took(o.Shared)
	}
	if o.Cause != "" {
		text += " cause=" + o.Cause
	}
	if o.Leader != "" {
		text += fmt.Sprintf(" leader=%s@%s", o.Leader, humanize.Took(o.LeaderAfter))
	}
	if o.Excluded != "" {
		text += " excluded"
	}
	return text
}

// endedValues returns the values of the outages that were reported, one on each line.
func (r *recording) endedValues() string {
	var all []string
	for _, o := range r.lines {
		all = append(all, outageValues(o))
	}
	return strings.Join(all, "\n")
}
