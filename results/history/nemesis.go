package history

import (
	"maps"
	"slices"
	"strings"
	"time"

	"nines/bench"
	"nines/results/history/internal/edn"
)

// nemesis converts the operations of Jepsen's nemesis into fault intervals. The history does not say
// which operations start a fault and which end one, so that is inferred from their names, unless
// the options say it.
type nemesis struct {
	ops []nemesisOp
}

// A nemesisOp is one injection or one healing, from its invocation to its completion.
type nemesisOp struct {
	f, label    string
	from, until time.Duration
	completed   bool
}

// add records a map of the nemesis. Jepsen logs each operation twice with the same :f, when it is
// invoked and when it completes.
func (n *nemesis) add(f string, v *edn.Value, at time.Duration) {
	if last := len(n.ops) - 1; last >= 0 && n.ops[last].f == f && !n.ops[last].completed {
		n.ops[last].until, n.ops[last].completed = at, true
		return
	}
	label := "nemesis " + f
	if value, ok := v.Get("value"); ok && value.Kind == edn.String {
		label = value.Text
	}
	n.ops = append(n.ops, nemesisOp{f: f, label: label, from: at, until: at})
}

// intervals returns the faults in order of their start, and notes how the operations were paired. A
// fault that never ended has no end time.
func (n *nemesis) intervals(b *builder) (faults []bench.Interval, err error) {
	if b.opts.Nemesis == noNemesis {
		return nil, nil
	}
	var names []string
	seen := map[string]bool{}
	for _, op := range n.ops {
		if !seen[op.f] {
			names, seen[op.f] = append(names, op.f), true
		}
	}
	pairs, err := parsePairing(b.opts.Nemesis, names)
	if err != nil {
		return nil, err
	}
	given := maps.Clone(pairs)
	pairs.infer(n.ops, names)
	active := map[string]int{} // the index of the fault that each :f has injected, until it is healed
	assumed, ignored := map[string]bool{}, map[string]bool{}
	for _, op := range n.ops {
		healed := false
		for f, i := range active {
			if slices.Contains(pairs[f], op.f) {
				faults[i].HealFrom, faults[i].End, healed = op.from, op.until, true
				if given[f] == nil {
					assumed[":"+f+" starts a fault and :"+op.f+" ends it"] = true
				}
				delete(active, f)
			}
		}
		_, injects := pairs[op.f]
		switch _, repeated := active[op.f]; {
		case healed, repeated:
		case !injects:
			ignored[":"+op.f] = true
		case len(faults) == maxFaults:
			b.book.Add(0, 0, "", "the nemesis injects more than %d faults: split the history by time", maxFaults)
			return nil, nil
		default:
			active[op.f] = len(faults)
			faults = append(faults, bench.Interval{
				Step: len(faults), Fault: op.label, Start: op.from, Injected: op.until, HealFrom: bench.Never, End: bench.Never, Evidence: "logged by the nemesis",
			})
		}
	}
	for f := range active {
		assumed["the last :"+f+" starts a fault that never ends"] = true
	}
	if len(assumed) > 0 {
		b.note("assumed from the names of the nemesis operations: %s (--nemesis overrides this)", strings.Join(slices.Sorted(maps.Keys(assumed)), "; "))
	}
	if len(ignored) > 0 {
		b.note("ignored nemesis operations that neither start a fault nor end an active one: %s", strings.Join(slices.Sorted(maps.Keys(ignored)), ", "))
	}
	return faults, nil
}
