package rates

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"

	yaml "go.yaml.in/yaml/v4"

	"nines/analysis/project"
	"nines/internal/suggest"
)

// rate parses a frequency, or a mapping of low, mid and high frequencies. The rate is per node if it is
// in the field per_node, or if its own text says so.
func (d *decoder) rate(n *yaml.Node, perNodeField bool) (r project.Range, perNode bool) {
	if n.Kind == yaml.ScalarNode {
		f := d.frequency(n, perNodeField)
		return f.Range, f.perNode
	}
	levels := map[string]*float64{"low": &r.Low, "mid": &r.Mid, "high": &r.High}
	seen, perNodeLevels := 0, 0
	d.Fields(n, "a rate", func(k, v *yaml.Node) {
		seen++
		level, ok := levels[k.Value]
		if !ok {
			d.Failf(k, "%w", suggest.Unknown("field of a rate", k.Value, []string{"low", "mid", "high"}))
			return
		}
		f := d.frequency(v, perNodeField)
		if *level = f.Mid; f.perNode {
			perNodeLevels++
		}
	})
	switch {
	case n.Kind != yaml.MappingNode:
	case seen != 3 || r.Low > r.Mid || r.Mid > r.High:
		d.Failf(n, "a rate is a number, or {low: 1, mid: 2, high: 4} with all three in ascending order")
	case perNodeLevels%3 != 0 && !perNodeField:
		d.Failf(n, "only some of low, mid and high are per node: want all three per node, or all three per cluster")
	}
	return r, perNodeField || perNodeLevels > 0
}

func (d *decoder) frequency(n *yaml.Node, perNodeField bool) frequency {
	f, err := parseFrequency(n.Value)
	switch {
	case err != nil:
		d.Failf(n, "%w", err)
	case perNodeField && f.perCluster:
		d.Failf(n, "%q is a rate per cluster: want it under per_year instead of per_node", n.Value)
	}
	f.perNode = f.perNode || perNodeField
	return f
}

// A frequency is a number of faults per year. Its text may say what it is counted over.
type frequency struct {
	project.Range
	perNode, perCluster bool
}

// maxRate is a fault every few seconds, beyond which a yearly projection is meaningless.
const maxRate = 1e7

const (
	decimal = `\d+(?:\.\d+)?`
	period  = `year|yr|quarter|month|week|day|hour`
	scope   = `node|server|machine|host|cluster`
)

var (
	// scopedPeriod matches "node-year", and perScope matches "per node".
	scopedPeriod = regexp.MustCompile(`\b(` + scope + `)[- ](` + period + `)`)
	perScope     = regexp.MustCompile(` (?:per|a|(?:on|for) (?:each|every)) (` + scope + `)\b`)
	// countInPeriod matches "2 a month", "1 crash every 3 years" and "3 crashes in 2 years".
	countInPeriod = regexp.MustCompile(`^(` + decimal + `)( [^\d]+?)?? (in a|in an|in|a|an|per|each|every) (?:(` + decimal + `) )?(` + period + `)s?$`)
	// quantifier matches words that would change the meaning if they were skipped as the faults' name.
	quantifier = regexp.MustCompile(`%|\b(k|m|dozen|hundred|thousand|million|billion|percent|per|each|every|` + period + `)s?\b`)

	periodsPerYear = map[string]float64{"year": 1, "yr": 1, "quarter": 4, "month": 12, "week": 365.0 / 7, "day": 365, "hour": 365 * 24}
	spelledOut     = strings.NewReplacer(
		" once ", " 1 ", " twice ", " 2 ", " yearly ", " 1 a year ", " quarterly ", " 1 a quarter ", " monthly ", " 1 a month ", " weekly ", " 1 a week ", " daily ", " 1 a day ")
)

// parseFrequency parses a number of faults per year, a frequency such as "2 a month", or an observed
// count such as "6 crashes in 10 node-years", which gets its exact confidence interval.
func parseFrequency(text string) (f frequency, err error) {
	plain := strings.Join(strings.Fields(strings.ToLower(strings.ReplaceAll(text, "/", " per "))), " ")
	if plain = strings.TrimSpace(spelledOut.Replace(" " + plain + " ")); strings.HasPrefix(plain, "every ") {
		plain = "1 " + plain
	}
	for _, re := range []*regexp.Regexp{scopedPeriod, perScope} {
		if m := re.FindStringSubmatch(plain); m != nil {
			f.perCluster, f.perNode = f.perCluster || m[1] == "cluster", f.perNode || m[1] != "cluster"
			plain = re.ReplaceAllString(plain, "$2")
		}
	}
	count, years, observed, err := splitFrequency(plain)
	switch rate := count / years; {
	case err != nil || math.IsNaN(count) || f.perNode && f.perCluster:
		return frequency{}, fmt.Errorf("%q is not a rate: want a number of faults per year, a frequency such as 2 a month, or an observed count such as 3 crashes in 2 years", text)
	case !(years > 0) || observed && rate > maxRate:
		return frequency{}, fmt.Errorf("%q: want a period above 0, and at most %.0f faults per year", text, maxRate)
	case rate < 0 || rate > maxRate:
		return frequency{}, fmt.Errorf("%s: want from 0 to %.0f faults per year", text, maxRate)
	case observed:
		f.Range = project.Seen(int(count), years)
	default:
		f.Range = project.Range{Low: rate, Mid: rate, High: rate}
	}
	return f, nil
}

// splitFrequency returns the count and the period of a normalized frequency, and whether the count is an
// observation.
func splitFrequency(text string) (count, years float64, observed bool, err error) {
	m := countInPeriod.FindStringSubmatch(text)
	if m == nil {
		count, err = strconv.ParseFloat(text, 64)
		return count, 1, false, err
	}
	count, errCount := strconv.ParseFloat(m[1], 64)
	periods, errPeriods := strconv.ParseFloat(cmp.Or(m[4], "1"), 64)
	observed = strings.HasPrefix(m[3], "in")
	if quantifier.MatchString(m[2]) || observed && (count != math.Trunc(count) || count > 1<<53) {
		return 0, 0, false, strconv.ErrSyntax
	}
	return count, periods / periodsPerYear[m[5]], observed, errors.Join(errCount, errPeriods)
}
