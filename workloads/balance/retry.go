package balance

import (
	"errors"
	"math"
	"math/rand/v2"
	"time"

	"nines/bench"
)

// Retry configures retries. By default, only reads and operations that definitely had no effect are retried. A write
// with an unknown outcome might be applied twice, because its session is closed and systems deduplicate
// commands only within a session.
type Retry struct {
	Tries     int           // maximum attempts, including the first
	Timeout   time.Duration // the client gives up an attempt after this time; 0 means only at the operation's timeout
	Cancel    bool          // an attempt that times out is canceled, instead of left open
	Backoff   time.Duration // upper bound of the first pause; it doubles with each retry
	Cap       time.Duration // maximum pause
	Budget    float64       // maximum retries, as a fraction of the operations; infinite without a budget
	Same      bool          // retry on the same node instead of the next one
	AllWrites bool          // also retry writes whose outcome is unknown
}

func defaultRetry() Retry {
	return Retry{Tries: 3, Backoff: 5 * time.Millisecond, Cap: time.Second, Budget: 0.1}
}

// defaults returns the defaults that go with r's settings: that of backoff yields to a lower cap, and that of cap to a
// higher backoff.
func (r *Retry) defaults() Retry {
	d := defaultRetry()
	d.Backoff, d.Cap = min(d.Backoff, r.Cap), max(d.Cap, r.Backoff)
	return d
}

// complete sets the defaults that depend on the given settings.
func (r *Retry) complete(given map[string]bool) {
	d := r.defaults()
	if !given["backoff"] {
		r.Backoff = d.Backoff
	}
	if !given["cap"] {
		r.Cap = d.Cap
	}
}

// IdleRetry reports whether the policy allows no retry, and yet asks for pauses or a budget, or for nothing at all. One
// try is good only for its timeout.
func (p Policy) IdleRetry() bool {
	r, d := p.retry, defaultRetry()
	return r != nil && r.Tries == 1 && (r.Timeout == 0 || r.Backoff > d.Backoff || r.Cap != d.Cap || r.Budget != d.Budget)
}

// settings lists the settings in the order in which they are printed.
func (r *Retry) settings() []setting {
	return []setting{
		{"tries", intCodec(&r.Tries, 1, 100)},
		{"timeout", orNone(positiveDurationCodec(&r.Timeout), &r.Timeout, 0)},
		{"cancel", choiceCodec(&r.Cancel, "off", "on")},
		{"backoff", durationCodec(&r.Backoff)},
		{"cap", durationCodec(&r.Cap)},
		{"budget", orNone(percentCodec(&r.Budget), &r.Budget, math.Inf(1))},
		{"to", choiceCodec(&r.Same, "next", "same")},
		{"writes", choiceCodec(&r.AllWrites, "rejected", "all")},
	}
}

// Retry returns the policy's settings for retries. Without retries, that is one try.
func (p Policy) Retry() Retry {
	if p.retry == nil {
		return Retry{Tries: 1}
	}
	return *p.retry
}

// AddsWork reports whether clients may send attempts while the system still works on earlier ones, or without any
// budget. Each attempt is then an operation of its own: see [bench.Repeater].
func (r Retry) AddsWork() bool { return r.Timeout > 0 || r.AllWrites || math.IsInf(r.Budget, 1) }

// CanStorm reports whether such attempts may exceed the default budget.
func (r Retry) CanStorm() bool {
	return r.Tries > 1 && r.AddsWork() && r.Budget > defaultRetry().Budget
}

// Longest returns how long an operation takes at most if all its attempts time out.
func (r Retry) Longest() time.Duration {
	longest := time.Duration(r.Tries) * r.Timeout
	for n := 1; n < r.Tries; n++ {
		longest += time.Duration(r.longestPause(n))
	}
	return longest
}

// allows reports whether op may be retried after err.
func (r *Retry) allows(op *bench.Op, err error) bool {
	switch {
	case errors.Is(err, bench.ErrAborted), errors.Is(err, bench.ErrFatal): // these results are final
		return false
	case op.Kind == bench.Read, bench.OutcomeOf(err) == bench.Rejected, r.AllWrites:
		return true
	}
	return r.AddsWork() && !bench.OpWrites(op) // a transaction that may have run can only be repeated under a new ID
}

// pause returns the backoff before retry n, counted from 1. It is uniform up to a bound that doubles
// ("full jitter"; Brooker, "Exponential Backoff And Jitter", 2015), so that clients that fail together
// do not retry together.
func (r *Retry) pause(n int, rng *rand.Rand) time.Duration {
	return time.Duration(rng.Float64() * r.longestPause(n))
}

func (r *Retry) longestPause(n int) float64 {
	return min(float64(r.Cap), math.Ldexp(float64(r.Backoff), n-1))
}

// next returns the node to try after node has failed.
func (r *Retry) next(node, nodes int) int {
	if r.Same {
		return node
	}
	return (node + 1) % nodes
}

// String returns r in the syntax of [Parse].
func (r *Retry) String() string {
	defaults := r.defaults()
	return "retry" + formatSettings(r.settings(), defaults.settings())
}
