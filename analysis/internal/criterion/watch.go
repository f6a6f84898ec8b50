package criterion

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/bench"
	"nines/internal/base/quantity"
)

// Outages summarises the outages that a watch reported. Unlike the metrics gaps, gap_max and
// gap_total, they include those in which only reads or only writes failed.
type Outages = func(*analysis.Summary) (count int, longest, total time.Duration)

// ParseWatch translates the forms of watch --fail-on: 'longest gap 5s', 'total gap 1m' and 'gaps 3'.
func ParseWatch(text string, outages Outages) (Criterion, error) {
	const forms = "want 'longest gap 5s', 'total gap 1m', 'gaps 3', or a condition such as 'error_rate < 1%'"
	words := strings.Fields(text)
	if len(words) < 2 {
		return Criterion{}, errors.New(forms)
	}
	c, bound := Criterion{Dialect: Watch, Op: AtMost}, words[len(words)-1]
	length, err := quantity.Duration(bound)
	c.Amount = milliseconds(length)
	var id metric.ID
	switch strings.Join(words[:len(words)-1], " ") {
	case "longest gap":
		id = metric.LongestOutage
	case "total gap":
		id = metric.TotalDowntime
	case "gaps":
		var n int
		n, err = strconv.Atoi(bound)
		id, c.Amount = metric.Outages, float64(n)
	default:
		return c, errors.New(forms)
	}
	if err != nil || c.Amount < 0 {
		return c, fmt.Errorf("%q is not a valid bound: %s", bound, forms)
	}
	c.Left.Metric = id.Metric().FromTrial(func(s *analysis.Summary) metric.Sample {
		count, longest, total := outages(s)
		x := metric.Of(map[metric.ID]float64{
			metric.Outages: float64(count), metric.LongestOutage: milliseconds(longest), metric.TotalDowntime: milliseconds(total),
		}[id])
		for _, o := range []*analysis.Outages{&s.Gaps, metric.OutagesOfKind(s, bench.Read), metric.OutagesOfKind(s, bench.Write)} {
			switch {
			case !o.Measured:
			case id == metric.Outages:
				x = x.AtLeast(metric.Of(count).AsCountOf(&analysis.Outages{Uncounted: metric.Unobserved(o)}))
			case id == metric.LongestOutage:
				x.Floor = max(x.Floor, float64(o.Threshold), float64(o.NoiseFloor))
				x = x.AtLeast(metric.Observed(o.Max, metric.OutageTime(o).Censored).AsLongestOf(o))
			default:
				x.Floor = max(x.Floor, float64(o.Threshold), float64(o.NoiseFloor))
				x = x.AtLeast(metric.Observed(x.Estimate, x.Censored || metric.OutageTime(o).Censored).AsTotalOf(o, 0, math.Inf(1)))
			}
		}
		if id != metric.Outages {
			x.Value = x.CensoredIf(metric.ConnectDowntime.Metric().Trial(s).Censored)
		}
		return x
	})
	return c, nil
}

func milliseconds(d time.Duration) float64 { return float64(d) / float64(time.Millisecond) }
