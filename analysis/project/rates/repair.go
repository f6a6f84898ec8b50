package rates

import (
	"regexp"
	"strconv"
	"strings"
	"time"

	yaml "go.yaml.in/yaml/v4"

	"nines/analysis/project"
	"nines/internal/suggest"
	"nines/internal/tree"
)

var repairNames = []string{"constant", "exponential", "lognormal", "empirical"}

// repair parses a constant duration, or one of
//
//	{constant: 5m}
//	{exponential: {mean: 5m}}
//	{lognormal: {median: 3m, p95: 24m}}, or with mean instead of median
//	{empirical: [1m, 2m, 10m]}
//
// It returns nil for an invalid mapping.
func (d *decoder) repair(n *yaml.Node) (r project.Repair) {
	if n.Kind == yaml.ScalarNode {
		return project.Constant(d.duration(n))
	}
	before, seen := d.Wrong(), 0
	d.Fields(n, "a repair", func(k, v *yaml.Node) {
		seen++
		switch k.Value {
		case "constant":
			r = project.Constant(d.duration(v))
		case "exponential":
			r = project.Exponential(d.durations(v, "an exponential repair", "mean")["mean"])
		case "lognormal":
			r = d.lognormal(v)
		case "empirical":
			r = d.empirical(v)
		default:
			d.Failf(k, "%w", suggest.Unknown("repair", k.Value, repairNames))
		}
	})
	if d.Wrong() == before && seen != 1 {
		d.Failf(n, "a repair needs exactly one of constant, exponential, lognormal and empirical")
	}
	if d.Wrong() > before {
		return nil
	}
	return r
}

// durations parses a mapping of durations. It must have at least one of the named fields, and no others.
func (d *decoder) durations(n *yaml.Node, of string, names ...string) map[string]float64 {
	out := map[string]float64{}
	d.Fields(n, of, func(k, v *yaml.Node) {
		for _, name := range names {
			if k.Value == name {
				out[name] = d.duration(v)
				return
			}
		}
		d.Failf(k, "%w", suggest.Unknown("field of "+of, k.Value, names))
	})
	if n.Kind == yaml.MappingNode && len(out) == 0 {
		d.Failf(n, "%s: %s is missing", of, names[0])
	}
	return out
}

func (d *decoder) lognormal(n *yaml.Node) project.Repair {
	const of = "a lognormal repair"
	t := d.durations(n, of, "median", "mean", "p95")
	median, byMedian := t["median"]
	mean, byMean := t["mean"]
	p95, ok := t["p95"]
	if !ok || byMedian == byMean {
		d.Failf(n, "%s: want p95, and one of median and mean", of)
		return nil
	}
	of95, value := project.LognormalOfMedian, median
	if byMean {
		of95, value = project.LognormalOfMean, mean
	}
	l, err := of95(value, p95)
	if err != nil {
		d.Failf(n, "%s: %w", of, err)
		return nil
	}
	return l
}

func (d *decoder) empirical(n *yaml.Node) project.Repair {
	if n.Kind != yaml.SequenceNode || len(n.Content) == 0 {
		d.Failf(n, "an empirical repair: want a list of durations, such as [1m, 2m, 10m]")
		return nil
	}
	var out project.Empirical
	for _, item := range n.Content {
		out = append(out, d.duration(tree.Resolve(item)))
	}
	return out
}

// duration parses a duration, and returns seconds.
func (d *decoder) duration(n *yaml.Node) float64 {
	s := parseSeconds(n.Value)
	if n.Kind != yaml.ScalarNode || !(s >= 1e-9 && s <= project.Year) {
		d.Failf(n, "%q: want a duration above 0 and up to one year, such as 90s, 5 min, 1h30m or 2 days", n.Value)
		return 1
	}
	return s
}

var (
	durationPart = regexp.MustCompile(`^(` + decimal + `) *([a-zµ]+) *`)
	unitSeconds  = map[string]float64{
		"µs": 1e-6, "ms": 1e-3, "s": 1, "sec": 1, "second": 1, "m": 60, "min": 60, "minute": 60,
		"h": 3600, "hr": 3600, "hour": 3600, "d": 86400, "day": 86400, "w": 7 * 86400, "week": 7 * 86400,
	}
)

// parseSeconds parses a duration in Go's syntax, or with spaces, longer unit names, days and weeks. It
// returns 0 for any other text.
func parseSeconds(text string) (sum float64) {
	if d, err := time.ParseDuration(text); err == nil {
		return d.Seconds()
	}
	for text != "" {
		m := durationPart.FindStringSubmatch(text)
		if m == nil {
			return 0
		}
		unit, ok := unitSeconds[m[2]]
		if !ok && len(m[2]) > 2 {
			unit, ok = unitSeconds[strings.TrimSuffix(m[2], "s")]
		}
		number, err := strconv.ParseFloat(m[1], 64)
		if !ok || err != nil {
			return 0
		}
		sum, text = sum+number*unit, text[len(m[0]):]
	}
	return sum
}
