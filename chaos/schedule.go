package chaos

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"
)

// A Step is one entry of a schedule. Times are relative to the base instant of the trial.
type Step struct {
	At     time.Duration // time of the first injection
	Every  time.Duration // interval between injections; 0 for a single injection
	Jitter time.Duration // maximum random delay of each injection
	For    time.Duration // from injection to healing; also the timeout for reaching a failpoint
	Fault  Fault

	// Episodes, if nonzero, is the number of injections. Each follows the cluster's recovery from the
	// previous one: see [Config.Health].
	Episodes int
	Recover  time.Duration // with Episodes: the timeout for recovery after healing
	Rest     time.Duration // with Episodes: the next injection comes Rest to 2×Rest after recovery
	// Hold, if nonzero, heals the fault this long after the unaffected nodes serve requests again: see
	// [Config.Serves]. For is then the maximum duration. It requires Episodes.
	Hold time.Duration
	// Stage lists faults that prepare each episode, for example by killing a node or choosing the
	// leader. They are injected in order, each after the unaffected nodes serve requests again, and are
	// healed after the episode. Their outages do not count toward it. Stage requires Episodes.
	Stage []Fault
}

// maxDuration returns the longest time from the scheduled start of an injection to its healing.
func (s Step) maxDuration() time.Duration {
	if PointOf(s.Fault) != "" {
		return 2 * s.For
	}
	return s.For
}

// An Occurrence is one scheduled injection.
type Occurrence struct {
	Step  int // index of its step
	N     int // number of earlier injections of the same step
	At    time.Duration
	For   time.Duration
	Fault Fault
}

// A Problem is an error in one field of a step.
type Problem struct {
	Field string // as in a scenario file: at, every, jitter, for
	Text  string // what is wrong, and what would be right
}

// Problems validates the step's timing for a measured period of length within.
func (s Step) Problems(within time.Duration) []Problem {
	var list []Problem
	complain := func(field, format string, args ...any) {
		list = append(list, Problem{field, fmt.Sprintf(format, args...)})
	}
	if s.At < 0 {
		complain("at", "%v is before the measured period: want 0s or later", s.At)
	}
	switch {
	case s.For < 0:
		complain("for", "%v: the fault would end before it starts: want more than 0s", s.For)
	case s.For == 0:
		complain("for", "the fault would end when it starts: want more than 0s")
	default:
		if q, ok := s.Fault.(sequence); ok {
			if text := q.problem(s.For); text != "" {
				complain("for", "%s", text)
			}
		}
	}
	if s.Jitter < 0 {
		complain("jitter", "%v is negative: want the maximum random delay of an injection, 0s or more", s.Jitter)
	}
	switch {
	case s.Every < 0:
		complain("every", "%v is negative: want a period, or 0s for a single injection", s.Every)
	case s.Every > 0 && s.Episodes > 0:
		complain("every", "cannot be combined with episodes, each of which starts when the cluster has recovered: remove every, or episodes")
	case s.Every > 0 && s.Every-s.For <= s.Jitter:
		complain("every", "every %v is too often for a fault that lasts %v with a jitter of %v: want more than %v",
			s.Every, s.For, s.Jitter, s.For+s.Jitter)
	case s.Every > 0 && within/s.Every >= maxInjections:
		complain("every", "every %v would be more than %d injections in %v: want %v or more",
			s.Every, maxInjections, within, within/maxInjections+1)
	}
	switch {
	case s.Episodes < 0:
		complain("episodes", "%d: want the number of injections, or omit it for a single one", s.Episodes)
	case s.Episodes > maxInjections:
		complain("episodes", "%d: want at most %d per trial; raise repeat for more", s.Episodes, maxInjections)
	case s.Episodes > 0:
		if s.Recover <= 0 {
			complain("recover", "%v: want a recovery timeout, such as 10s", s.Recover)
		}
		if s.Rest <= 0 {
			complain("rest", "%v: want the time under load between two episodes, such as 1s", s.Rest)
		}
	}
	if len(s.Stage) > 0 && s.Episodes == 0 {
		complain("stage", "applies only to a step with episodes: add episodes: 1, or remove it")
	}
	if text := s.holdProblem(); text != "" {
		complain("hold", "%s", text)
	}
	if part, least := tooShort(s.Fault, s.For, (*fault).firstPhase); part != nil && s.For > 0 {
		complain("for", "%v: %s may make its first change only after %v: want more than that", s.For, part, least)
	}
	if len(list) > 0 {
		return list
	}
	if s.Episodes > 0 {
		return s.episodeProblems(within)
	}
	switch end := s.At + s.Jitter + s.maxDuration(); {
	case s.At >= within:
		complain("at", "%v is not before the end of the measured period at %v", s.At, within)
	case max(s.Jitter, s.For) > within: // checked separately, because their sum might overflow
		complain("for", "the fault may last longer than the measured period of %v", within)
	case end > within:
		complain("for", "the fault may last until %v, but the measured period ends at %v: shorten it, or start it earlier",
			end, within)
	}
	return list
}

// maxInjections limits the injections of one step in a trial.
const maxInjections = 10_000

// Expand returns the injections of a schedule, sorted by time. The result depends only on the arguments,
// and each step's random choices only on the seed and its index, so other systems and other steps do not
// affect them. A repeated step ends with the last injection that is certain to be healed within the
// period.
func Expand(steps []Step, seed uint64, within time.Duration) []Occurrence {
	var list []Occurrence
	for i, s := range steps {
		r := stream(seed, uint64(i), 0)
		for n, at := 0, s.At; at+s.Jitter+s.maxDuration() <= within; n, at = n+1, at+s.Every {
			late := time.Duration(0)
			if s.Jitter > 0 {
				late = time.Duration(r.Int64N(int64(s.Jitter) + 1))
			}
			list = append(list, Occurrence{Step: i, N: n, At: at + late, For: s.For, Fault: s.faultOf(seed, i, n)})
			if s.Every <= 0 {
				break
			}
		}
	}
	slices.SortStableFunc(list, func(a, b Occurrence) int { return int(min(1, max(-1, a.At-b.At))) })
	return list
}

// rand returns the random source of this injection.
func (o Occurrence) rand(seed uint64) *rand.Rand {
	return stream(seed, uint64(o.Step), uint64(o.N)+1)
}

// stream returns a random source that is independent for each (step, n).
func stream(seed, step, n uint64) *rand.Rand {
	return rand.New(rand.NewPCG(mix(seed), mix(mix(step)+n)))
}

// mix is the finalizer of splitmix64 (Steele, Lea and Flood, OOPSLA 2014). It decorrelates nearby
// numbers.
func mix(x uint64) uint64 {
	x += 0x9e3779b97f4a7c15
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}
