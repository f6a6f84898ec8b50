package outage

import (
	"math"
	"math/bits"
	"time"
)

// Background errors and jitter make a service miss some probes. If a round of probes, one to each node, is
// missed with probability p, then k rounds in a row are missed with probability p^k. The noise floor is the
// k at which that is one in a million. Half of it, one in a thousand, is added to the bounds of an outage.
const (
	unlikely   = 1e-6
	mostLikely = 0.9 // the highest p: a service that misses more than that is down
	maxFloor   = 131 // the noise floor at that p, in rounds
)

// window is the number of recent steps or successes that say what is usual.
const window = 64

// noise records which of the recent steps missed a round, the latest in the lowest bit. It ignores the
// steps that are long enough to be outages, so that flapping is not taken for noise.
type noise struct {
	steps        int
	late, failed uint64 // the probes of a round failed or were overtaken; they all failed
}

func (n *noise) add(step *candidate, r Rule) {
	if step.sent >= minRounds*r.Probes && r.isLong(step.next.Sent-step.last.Sent-r.Step) {
		return
	}
	n.steps, n.late, n.failed = n.steps+1, n.late<<1, n.failed<<1
	// The requests that queued during an outage complete together, in any order. That is not jitter.
	if step.sent >= r.Probes && step.next.Done-step.last.Done > r.Period/2 {
		n.late |= 1
	}
	if step.longestRun.n >= r.Probes {
		n.failed |= 1
	}
}

// floors returns the noise floors, in rounds, of waits and of consecutive failures: those of n or of other,
// whichever are higher.
func (n noise) floors(other noise) (wait, failures float64) {
	return max(n.floor(n.late), other.floor(other.late)), max(n.floor(n.failed), other.floor(other.failed))
}

func (n noise) floor(missed uint64) float64 {
	return NoiseFloor(bits.OnesCount64(missed), min(n.steps, window))
}

// NoiseFloor returns how many attempts in a row may fail by chance, given how many of the recent ones failed.
func NoiseFloor(failed, attempts int) float64 {
	p := float64(failed) / float64(attempts+2) // the 2 keeps a few attempts from deciding
	return math.Log(unlikely) / math.Log(min(p, mostLikely))
}

// recentRange is the lowest and the highest of the last one to two windows of latencies.
type recentRange struct {
	n               int
	lowest, highest [2]time.Duration // of the previous window and the current one
}

func (r *recentRange) add(d time.Duration) {
	if r.n == 0 {
		r.lowest = [2]time.Duration{d, d}
	} else if r.n%window == 0 {
		r.lowest, r.highest = [2]time.Duration{r.lowest[1], d}, [2]time.Duration{r.highest[1], d}
	}
	r.n, r.lowest[1], r.highest[1] = r.n+1, min(r.lowest[1], d), max(r.highest[1], d)
}

func (r *recentRange) extremes() (lowest, highest time.Duration) {
	return min(r.lowest[0], r.lowest[1]), max(r.highest[0], r.highest[1])
}
