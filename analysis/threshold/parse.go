package threshold

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"nines/analysis"
	"nines/analysis/internal/downtime"
	"nines/analysis/internal/flaws"
	"nines/analysis/internal/metric"
	"nines/internal/humanize"
	"nines/internal/suggest"
)

// baseline is the keyword for the left side's value in the baseline run.
const baseline = "baseline"

var (
	termSyntax     = regexp.MustCompile(`^([^\s()<>=]+)\s*(?:\((.*)\))?$`)
	fractionSyntax = regexp.MustCompile(`^([0-9.]+\s*%) of\s+(.+)$`)
)

// Parse reads a threshold. It refuses one that is ambiguous, can never hold, or always holds.
func Parse(text string) (Threshold, error) {
	c, err := ParseRecorded(text)
	if err == nil {
		err = c.wrap(c.checkBound())
	}
	return c, err
}

// ParseRecorded reads a threshold that results have recorded. It was accepted then, so any bound will do.
func ParseRecorded(text string) (Threshold, error) {
	c, err := parse(text)
	c.text = strings.Join(strings.Fields(text), " ")
	return c, c.wrap(err)
}

// wrap names the threshold in an error.
func (c *Threshold) wrap(err error) error {
	if err != nil {
		return fmt.Errorf("%q: %w", c.text, err)
	}
	return nil
}

func parse(text string) (c Threshold, err error) {
	at := indexOutside(text, "<>=")
	if at < 0 {
		return c, errors.New("want a metric, < or >, and a bound, such as 'write_downtime < 5s' or 'error_rate < 0.1%'")
	}
	right, orEqual := strings.CutPrefix(text[at+1:], "=")
	if c.Op = Operator(text[at : at+1]); orEqual && c.Op != Equal {
		c.Op += "="
	}
	right = strings.TrimSpace(right)
	if strings.HasSuffix(text[:at], "!") || strings.IndexAny(right, "<>=") == 0 {
		return c, errors.New("unknown operator: want <, <=, >, >= or =")
	}
	if c.Left, err = parseTerm(text[:at]); err != nil {
		return c, err
	}
	switch {
	case right == "":
		return c, fmt.Errorf("the bound after %s is missing", c.Op)
	case !c.Left.Numeric() && c.Op != Equal:
		return c, fmt.Errorf("%s is a word: want =", c.Left.Metric.ID)
	case !c.Left.Numeric():
		c.Words, err = parseWords(c.Left.Metric.ID, right)
	case strings.ContainsAny(right[:1], "+-"):
		return c, fmt.Errorf("no metric is negative, and a bound has no sign; for a change, write '%s %s baseline %s %s'",
			c.Left.String(), c.Op, right[:1], strings.TrimSpace(right[1:]))
	case strings.ContainsAny(right[:1], "0123456789.") && !fractionSyntax.MatchString(right):
		err = c.parseConstant(right)
	default:
		err = c.parseReference(right)
	}
	if err == nil && c.Op == Equal && c.Left.Numeric() && !c.exact() {
		err = fmt.Errorf("%s is a number that varies: want < or > instead of =", c.Left.Metric.ID.Short())
	}
	return c, err
}

// exact reports whether a measurement can plausibly equal the bound exactly: zero, a count, or 100%.
func (c *Threshold) exact() bool {
	unit := c.Left.Metric.Unit
	return c.constant() && (c.Amount == 0 || unit == metric.Count || unit == metric.Ratio && c.Amount == 1)
}

func (c *Threshold) parseConstant(text string) error {
	a, err := parseAmount(text)
	if err == nil {
		c.Amount, err = a.in(&c.Left.Metric)
	}
	return err
}

// parseReference reads the other side of a comparison, and its margin.
func (c *Threshold) parseReference(text string) error {
	c.Percent = true
	if parts := fractionSyntax.FindStringSubmatch(text); parts != nil {
		a, err := parseAmount(parts[1])
		if err != nil {
			return err
		}
		if c.Amount, text = a.value-100, parts[2]; rounded(c.Amount) <= -100 {
			return fmt.Errorf("%s: want a percentage above 0", parts[1])
		}
	} else if at := indexOutside(text, "+-"); at >= 0 {
		if err := c.parseMargin(text[at], strings.TrimSpace(text[at+1:])); err != nil {
			return err
		}
		text = strings.TrimSpace(text[:at])
	}
	if text == baseline {
		c.Baseline = true
		return nil
	}
	other, err := parseTerm(text)
	if err != nil {
		return err
	}
	if !other.Numeric() || other.Metric.Unit != c.Left.Metric.Unit {
		return fmt.Errorf("%s and %s cannot be compared: their units differ", c.Left.Metric.ID.Short(), other.Metric.ID.Short())
	}
	c.Right = &other
	return nil
}

func parseTerm(text string) (t Term, err error) {
	text = strings.TrimSpace(text)
	parts := termSyntax.FindStringSubmatch(text)
	if t.Median = parts != nil && parts[1] == "median"; t.Median {
		parts = termSyntax.FindStringSubmatch(strings.TrimSpace(parts[2]))
	}
	if parts == nil || !balanced(parts[2]) {
		if err := asHeading(text); err != nil {
			return t, err
		}
		return t, fmt.Errorf("%q: want a metric with optional selectors, such as write_downtime(etcd, fault=kill(leader))", text)
	}
	if t.Metric, err = findMetric(parts[1]); err != nil {
		return t, err
	}
	if t.Selectors, err = parseSelectors(parts[2]); err != nil {
		return t, err
	}
	if t.Median && t.Metric.ID == verdict {
		return t, errors.New("verdict has no median, because one violation decides it")
	}
	t.PerInjection = perInjection(&t)
	return t, nil
}

// perInjection chooses the scope of a metric that both trials and injections have. Downtime is per
// injection, because a sum over the trial would grow with the number of faults.
func perInjection(t *Term) bool {
	m := &t.Metric
	if m.ID == outcome {
		return true
	}
	return m.Episode != nil && !m.TrialFirst && (m.Trial == nil || m.Unit == metric.Milliseconds || t.selects(faultName))
}

func findMetric(name string) (metric.Metric, error) {
	switch id := metric.ID(name); id {
	case verdict:
		return metric.Metric{ID: id, Safety: true, Group: flaws.Record}, nil
	case outcome:
		return metric.Metric{ID: id, Requires: metric.Probes}, nil
	}
	if m, ok := metric.Find(name); ok {
		return m.ForThresholds(), nil
	}
	if slices.Contains([]string{"max", "min", "avg", "mean", "sum", "p50", "p90", "p95", "p99"}, name) {
		return metric.Metric{}, fmt.Errorf("unknown metric %q: a bound applies to every trial or injection, or to their median(METRIC); latency percentiles are named like latency_p99", name)
	}
	if err := asHeading(name); err != nil {
		return metric.Metric{}, err
	}
	return metric.Metric{}, metric.Unknown(name, string(verdict), string(outcome))
}

// asHeading returns an error that names the metrics behind a heading of the summary, such as "longest outage".
// It returns nil if the text is no heading.
func asHeading(text string) error {
	heading := strings.ToLower(strings.Join(strings.Fields(strings.ReplaceAll(text, "_", " ")), " "))
	if heading == "request availability" {
		return fmt.Errorf("unknown metric %q: for availability by time use write_availability, and by requests success_ratio (see: nines list metrics)", text)
	}
	var names []string
	for _, m := range metric.All() {
		if label := strings.ToLower(m.Label); label != heading && label != heading+" after" && label != "full "+heading {
			continue
		}
		if m.Stream == metric.AllProbes && m.Statistic != metric.Indirect {
			return fmt.Errorf("unknown metric %q: use write_downtime, and partial_outage for the time in which only some requests fail. "+
				"The metric %s counts only the time in which no request succeeds (see: nines list metrics)", text, m.ID.Short())
		}
		names = append(names, m.ID.Short())
	}
	if names == nil {
		return nil
	}
	return fmt.Errorf("unknown metric %q: the metric with that heading is %s (see: nines list metrics)", text, humanize.Either(names))
}

// parseWords reads alternatives that are separated by commas or "or".
func parseWords(id metric.ID, text string) (words []string, err error) {
	known := []string{string(analysis.VerdictOK), string(analysis.VerdictIllegal)}
	if id == outcome {
		known = nil
		for _, e := range []analysis.Ending{analysis.Unharmed, analysis.Degraded, downtime.OnHealing, analysis.Recovered, downtime.OnAndOff, downtime.UntilHealed, downtime.BeyondHealing, downtime.Livelock} {
			known = append(known, string(e))
		}
	}
	for part := range strings.SplitSeq(strings.ReplaceAll(text, " or ", ","), ",") {
		word := strings.Join(strings.Fields(part), " ")
		if !slices.Contains(known, word) {
			return nil, suggest.Unknown(string(id), word, known)
		}
		words = append(words, word)
	}
	return words, nil
}

// indexOutside is the index of the first of the characters that is outside all brackets, or -1.
func indexOutside(text, chars string) int {
	depth := 0
	for i, c := range []byte(text) {
		if depth += nesting(c); depth == 0 && strings.IndexByte(chars, c) >= 0 {
			return i
		}
	}
	return -1
}

func balanced(text string) bool {
	depth := 0
	for _, c := range []byte(text) {
		if depth += nesting(c); depth < 0 {
			return false
		}
	}
	return depth == 0
}

func nesting(c byte) int {
	switch c {
	case '(', '{', '[':
		return 1
	case ')', '}', ']':
		return -1
	}
	return 0
}
