package chaos

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"nines/internal/humanize"
)

// A Composition documents one way to combine faults. F and G stand for faults.
type Composition struct {
	Usage, Does, Example string
}

const oneOfName = "one-of"

// Compositions lists the ways to combine faults. Inside at(…), which is a [Kind], faults can be
// combined only with +.
func Compositions() []Composition {
	return []Composition{
		{
			"F + G", "Inject both at the same time",
			"kill(follower) + slow-sync(leader, 20ms)",
		},
		{
			"F, G or F for 2s, G", "Inject them in sequence. Targets are resolved when each fault starts. Faults without a duration share the remaining time equally",
			"kill(leader) for 2s, partition(leader | rest)",
		},
		{
			untilUsage, "Heal F after an election, and then inject G. Another node must have become the leader. " +
				"F waits at most its share of the remaining time, and what it does not use goes to the later faults without a duration",
			"isolate(leader) until 100ms after new-leader, crash(leader)",
		},
		{
			"F until ack, G", "Heal F when a write is acknowledged, and then inject G. A write that was sent earlier counts too. " +
				"It waits like until new-leader, and has the limits of reads-only",
			"isolate(leader) until ack, crash(leader)",
		},
		{
			"one-of(F, G)", "Inject one of them, chosen at random each time. All systems get the same choice, except that a system that does not support it gets another",
			"one-of(kill(leader), isolate(leader))",
		},
		{
			"each-of(F, G)", "Inject each of them in random order, one per injection",
			"each-of(kill(leader), isolate(leader))",
		},
		{
			triggerUsage, "Inject G when a step begins. The steps of restart and replace are switchover, stop, start, remove, join, ready, catch-up and promote. " +
				"With a number, as in catch-up 2, it is that step of the second node. G chooses its targets at that moment. Without a duration, it lasts as long as the whole fault",
			"replace(follower) + at(catch-up, crash(leader) for 3s)",
		},
	}
}

// A sequence is stages that are injected one after another. It has two or more, or one that waits for an event.
type sequence []stage

// A stage is one fault in a sequence.
type stage struct {
	fault Fault         // a *fault, together or oneOf
	lasts time.Duration // 0 means an equal share of the remaining time
	// until, if not "", names the event from which lasts counts. The stage waits for it for at most its share.
	until string
}

func (s stage) String() string {
	switch {
	case s.until != "" && s.lasts == 0:
		return fmt.Sprintf("%s until %s", s.fault, s.until)
	case s.until != "":
		return fmt.Sprintf("%s until %v after %s", s.fault, s.lasts, s.until)
	case s.lasts == 0:
		return s.fault.String()
	}
	return s.fault.String() + " for " + s.lasts.String()
}

func (s stage) Needs() Caps { return s.fault.Needs() }

// shares reports whether the stage gets a share of the time that the explicit durations leave.
func (s stage) shares() bool { return s.lasts == 0 || s.until != "" }

// A oneOf is two or more alternatives, of which the seed picks one.
type oneOf []Fault

func (s sequence) String() string { return joinTexts(s, ", ") }

func (s sequence) Needs() Caps { return needsOf(s) }

// explicitDuration returns the total of the stages' explicit durations, and the number of stages that share
// the remaining time.
func (s sequence) explicitDuration() (total time.Duration, implicit int) {
	for _, st := range s {
		total += st.lasts
		if st.shares() {
			implicit++
		}
	}
	return total, implicit
}

// problem says why the stages do not fit the step's duration, or returns "" if they do.
func (s sequence) problem(within time.Duration) string {
	total, implicit := s.explicitDuration()
	switch {
	case total < 0: // overflow
		return fmt.Sprintf("the sequence lasts longer than %v", within)
	case implicit > 0 && total+time.Duration(implicit) > within:
		return fmt.Sprintf("%v leaves no time for %s without a duration: the other parts last %v in total",
			within, humanize.Count(implicit, "part"), total)
	case implicit == 0 && total != within:
		return fmt.Sprintf("%v, but the sequence lasts %v in total: set for: %v, or omit the duration of one part", within, total, total)
	}
	return ""
}

// durations returns the duration of each stage if none ends early. Rounding remainders go to the last stages.
func (s sequence) durations(within time.Duration) []time.Duration {
	total, implicit := s.explicitDuration()
	left := within - total
	var all []time.Duration
	for _, st := range s {
		d := st.lasts
		if st.shares() {
			share := left / time.Duration(implicit)
			d, left, implicit = d+share, left-share, implicit-1
		}
		all = append(all, d)
	}
	return all
}

// Inject injects the first stage. [Run] injects the others.
func (s sequence) Inject(ctx context.Context, t Target) (Injected, error) {
	if t.holds == nil {
		t.holds = newNodeHolds()
	}
	q := &activeSequence{stages: s, target: t}
	for range s { // fork now, so that a stage's choices do not depend on earlier stages
		q.rands = append(q.rands, forkRand(t.Rand))
	}
	if err := q.next(ctx); err != nil {
		return nil, err
	}
	q.target.begin = nil // only the first stage marks the start of the fault
	return q, nil
}

// forkRand returns a random source that is independent of later draws from r.
func forkRand(r *rand.Rand) *rand.Rand { return rand.New(rand.NewPCG(r.Uint64(), r.Uint64())) }

// activeSequence is a sequence in progress. At most one of its stages is active.
type activeSequence struct {
	stages  sequence
	target  Target
	rands   []*rand.Rand // one per stage
	healed  []Injected
	current Injected     // nil between stages
	leaders []leadership // those before the current stage, if it waits for a new one
}

// next injects the next stage. The previous one must have been healed.
func (q *activeSequence) next(ctx context.Context) error {
	i := len(q.healed)
	t := q.target
	t.Rand = q.rands[i]
	if begin := t.begin; q.stages[i].until == newLeaderWord {
		t.begin = func() { // the injection may first have waited for a leader
			if q.leaders = leadersOf(t.Cluster); begin != nil {
				begin()
			}
		}
	}
	in, err := q.stages[i].fault.Inject(ctx, t)
	if err != nil {
		return fmt.Errorf("%s: %w", q.stages[i].fault, err)
	}
	q.current = in
	return nil
}

func (q *activeSequence) all() injectedParts {
	all := slices.Clone(q.healed)
	if q.current != nil {
		all = append(all, q.current)
	}
	return all
}

func (q *activeSequence) Nodes() []string { return q.all().Nodes() }

// Heal heals the active stage.
func (q *activeSequence) Heal(ctx context.Context) error {
	if q.current == nil {
		return nil
	}
	if err := q.current.Heal(ctx); err != nil {
		return err
	}
	q.healed, q.current = append(q.healed, q.current), nil
	return nil
}

// Evidence joins the evidence of all stages, such as "n1 was down 2.00 s, then restarted; 12 messages
// dropped …". It is empty until all stages have been healed.
func (q *activeSequence) Evidence() string {
	if len(q.healed) < len(q.stages) {
		return ""
	}
	return injectedParts(q.healed).Evidence()
}

func (o oneOf) String() string {
	return formatCall(oneOfName, o)
}

// Needs returns the union of the alternatives' requirements. A cluster with fewer capabilities picks
// among the alternatives that it supports.
func (o oneOf) Needs() Caps { return needsOf(o) }

// Inject injects the first alternative that the cluster supports, in an order that depends only on the
// seed.
func (o oneOf) Inject(ctx context.Context, t Target) (Injected, error) {
	order := t.Rand.Perm(len(o))
	t.Rand = forkRand(t.Rand)
	var cannot error
	for _, i := range order {
		if err := Suffers(o[i], t.checkSupport); err != nil {
			cannot = cmp.Or(cannot, fmt.Errorf("%s: %w", o[i], err))
			continue
		}
		in, err := o[i].Inject(ctx, t)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", o[i], err)
		}
		return &chosenAlternative{in, o[i]}, nil
	}
	return nil, errors.Join(errors.New("the cluster supports none of the alternatives"), cannot)
}

// chosenAlternative is the alternative of a oneOf that was injected.
type chosenAlternative struct {
	Injected
	fault Fault
}

// chosenFaults lists the alternatives that were picked, in order of injection. It is empty if the fault
// has no choice.
func chosenFaults(in Injected) string {
	switch in := in.(type) {
	case *chosenAlternative:
		return in.fault.String()
	case *activeSequence:
		var all []string
		for _, p := range in.all() {
			if text := chosenFaults(p); text != "" {
				all = append(all, text)
			}
		}
		return strings.Join(all, ", ")
	}
	return ""
}
