package chaos

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"nines/bench"
	"nines/internal/humanize"
)

// Contenders are the instances of an application that compete for a lock. Each fault returns the function that heals
// it. Faults may overlap, and are then cumulative.
type Contenders interface {
	// Holder returns the contender that holds the lock now, or "" if none does.
	Holder() string
	Crash(name string) (restart func())
	Pause(name string) (resume func())
	Isolate(name string) (reconnect func())
}

// holderKinds are the faults of the target holder. They are not in the table of kinds, because they are written like
// the faults of nodes that are. They have no selectors, so no node is chosen for them.
var holderKinds = []kind{
	holderKind(bench.KindCrashHolder, "crash(holder)", "was down %s, then restarted", Contenders.Crash),
	holderKind(bench.KindPauseHolder, "pause(holder)", "was paused for %s", Contenders.Pause),
	holderKind(bench.KindIsolateHolder, "isolate(holder)", "was isolated for %s", Contenders.Isolate),
}

var holderWord = TargetWord{bench.HolderTarget, "With the workload leader-election: the contender that holds the lock. It is an instance of the application, and no node. " +
	"Only crash, pause and isolate take it. kill(holder) means crash(holder), and partition(holder | rest) means isolate(holder)"}

var errNoContenders = errors.New("the target holder needs the workload leader-election")

// holderKind declares a fault of the holder. evidence is a format for the fault's duration.
func holderKind(name, usage, evidence string, apply func(Contenders, string) func()) kind {
	inject := func(_ context.Context, t Target, _ *fault, _ [][]int) (Injected, error) {
		return &holderFault{contender: t.holder, format: evidence, since: time.Now(), heal: apply(t.contenders, t.holder)}, nil
	}
	return kind{Name: name, Usage: []string{usage}, inject: inject, effect: bench.EffectUnharmed}
}

func (f *fault) hitsHolder() bool { return bench.HitsHolder(f.kind.Name) }

// TargetsHolder reports whether a fault, or one that it is composed of, needs [Config.Contenders].
func TargetsHolder(f Fault) bool { return slices.ContainsFunc(KindsOf(f), bench.HitsHolder) }

// onHolder replaces a fault whose targets include the holder by the corresponding fault of the holder.
func (c *call) onHolder(written span) {
	var targets []string
	for _, s := range c.f.on {
		targets = append(targets, s.String())
	}
	name := bench.KindOnHolder(c.f.kind.Name, targets)
	i := slices.IndexFunc(holderKinds, func(k kind) bool { return k.Name == name })
	if i < 0 || c.f.arrow {
		c.fail(written.Pos, "%s(%s) is not supported, because the holder is an instance of the application and no node: "+
			"want crash(holder), pause(holder) or isolate(holder)", c.f.kind.Name, c.f.joinTargets(c.f.on))
		return
	}
	c.f = &fault{kind: &holderKinds[i]}
}

// awaitHolder polls until a contender holds the lock, so that a fault that is due during a handover is not lost.
func (t Target) awaitHolder(ctx context.Context) (string, error) {
	if t.contenders == nil {
		return "", errNoContenders
	}
	wait := cmp.Or(max(0, t.LeaderWait), defaultLeaderWait)
	for deadline := time.Now().Add(wait); ; {
		if name := t.contenders.Holder(); name != "" {
			return name, nil
		}
		if !time.Now().Before(deadline) {
			return "", fmt.Errorf("no contender held the lock within %v", wait)
		}
		if !sleep(ctx, leaderPoll) {
			return "", fmt.Errorf("waiting for a holder: %w", context.Cause(ctx))
		}
	}
}

// A holderFault is an active fault of the contender that held the lock at its injection.
type holderFault struct {
	contender string
	format    string
	since     time.Time
	heal      func() // nil after healing
	evidence  string
}

func (h *holderFault) Nodes() []string { return nil }

func (h *holderFault) Heal(context.Context) error {
	if h.heal != nil {
		h.heal()
		h.heal = nil
		h.evidence = fmt.Sprintf("the holder %s "+h.format, h.contender, humanize.Took(time.Since(h.since)))
	}
	return nil
}

func (h *holderFault) Evidence() string { return h.evidence }
