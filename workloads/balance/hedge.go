package balance

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"nines/bench"
)

// Hedge configures hedged requests (Dean and Barroso, "The Tail at Scale", CACM 2013). If a read is
// slow, it is also sent to a second node, and the first successful response wins. Only reads are hedged,
// because they have no effect and either response is valid.
type Hedge struct {
	Quantile float64       // hedge after this quantile of recent read latencies
	After    time.Duration // if nonzero, hedge after this fixed delay instead
	Budget   float64       // maximum hedges, as a fraction of the reads
}

func defaultHedge() Hedge { return Hedge{Quantile: 0.95, Budget: 0.1} }

// Hedge returns the policy's settings for hedges, and whether it sends any.
func (p Policy) Hedge() (Hedge, bool) {
	if p.hedge == nil {
		return Hedge{}, false
	}
	return *p.hedge, true
}

// settings lists the settings in the order in which they are printed.
func (h *Hedge) settings() []setting {
	return []setting{
		{"after", codec{h.readAfter, h.after}},
		{"budget", percentCodec(&h.Budget)},
	}
}

// readAfter parses a percentile such as p95 or a duration such as 20ms.
func (h *Hedge) readAfter(s string) error {
	if digits, ok := strings.CutPrefix(s, "p"); ok {
		x, err := strconv.ParseFloat(digits, 64)
		if err != nil || !(x >= 1 && x <= 99.9) {
			return fmt.Errorf("want a percentile from p1 to p99.9, or a duration, not %q", s)
		}
		h.Quantile, h.After = x/100, 0
		return nil
	}
	d, err := parseDuration(s)
	if err != nil || d == 0 {
		return fmt.Errorf("want a percentile such as p95, or a duration such as 20ms, not %q", s)
	}
	h.Quantile, h.After = 0, d
	return nil
}

func (h *Hedge) after() string {
	if h.After > 0 {
		return h.After.String()
	}
	return "p" + percent(h.Quantile)
}

// String returns h in the syntax of [Parse].
func (h *Hedge) String() string {
	defaults := defaultHedge()
	return "hedge" + formatSettings(h.settings(), defaults.settings())
}

// covers reports whether op is hedged.
func (h *Hedge) covers(op *bench.Op) bool { return op.Kind == bench.Read }
