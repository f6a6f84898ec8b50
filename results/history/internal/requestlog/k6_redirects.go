package requestlog

import (
	"time"

	"nines/bench"
)

const (
	// k6HopDelay is the usual limit of the time from a redirect until k6 starts the next hop, and
	// k6SlowHopDelay is the limit on a busy machine.
	k6HopDelay     = time.Millisecond
	k6SlowHopDelay = 50 * time.Millisecond
)

func isRedirect(status string) bool {
	return status == "301" || status == "302" || status == "303" || status == "307" || status == "308"
}

// addResponse adds a row that is a request, or one hop of it, and returns the request as it was added.
func (k *k6Requests) addResponse(r k6Request) (request, error) {
	rounding, start := k.rounding(r.stamp), k.start(r.request)
	at := k.hops.latest(r.context, start-rounding-k6HopDelay, start+rounding)
	if r.redirect {
		return k.addRedirect(r, at)
	}
	target := r.label
	if target.pages++; at >= 0 {
		target.reached++
	} else if target.isTarget() {
		at = k.hops.latest(r.context, start-rounding-k6SlowHopDelay, start+rounding)
	}
	if at >= 0 {
		h := &k.hops[at]
		if r.outcome == bench.OK && !h.counted {
			h.counted = true
			for _, row := range h.rows {
				row.label.countFollowed()
			}
		}
		// A test that expects redirects gets errors from the same URL, which continue nothing.
		if target.isTarget() && (h.first.label != target || target.followed > 0) {
			k.removeHops(*h)
			if first := k.hops.take(at).first; rounding < time.Second {
				r.request = k.continuing(r.request, first)
			}
		}
	}
	_, err := k.store(r)
	return r.request, err
}

// addRedirect adds a redirect, which continues the hop at an index unless that is negative.
func (k *k6Requests) addRedirect(r k6Request, at int) (request, error) {
	h := hop{first: r.request, context: r.context}
	if at >= 0 && len(k.hops[at].rows) < maxChain {
		h = k.hops.take(at)
	}
	added, err := k.store(r)
	if r.label.redirects++; added.stored {
		k.redirects.add(added.index)
		r.label.pending++
	}
	h.end, h.rows, h.counted = r.stamp, append(h.rows, added), false
	k.hops.add(h)
	return h.first, err
}

// rounding returns the unit to which a timestamp appears to have been truncated.
func (k *k6Requests) rounding(stamp time.Duration) time.Duration {
	switch {
	case !k.fractions && stamp%time.Second == 0:
		return time.Second
	case stamp%time.Millisecond == 0:
		return time.Millisecond
	}
	return 0
}
