package linear

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"

	"nines/bench"
)

// search checks the keys to which the fast check does not apply. It returns why a key remained
// undecided, or "", and the number of steps that it took.
func (h *history) search(ctx context.Context, opts Options) (undecided string, steps int) {
	byKey := h.keysToSearch()
	if len(byKey) == 0 {
		return "", 0
	}
	b := newBudget(ctx, opts)
	for root := range h.clusters { // iterate over the slice, so that the order is deterministic
		ops := byKey[int32(root)]
		if ops == nil {
			continue
		}
		w := &h.samples[h.clusters[root].repeatedWrite]
		reason := fmt.Sprintf("%s does not have unique values (%s was written more than once)", h.names.Place(w.Key), h.names.Value(w.Arg))
		if w.Arg == bench.IdleValue {
			reason = fmt.Sprintf("%s received a write of %s, the value that represents an absent key", h.names.Place(w.Key), h.names.Value(w.Arg))
		}
		switch legal, why := b.linearizable(h.operations(ops)); {
		case why != "":
			undecided = fmt.Sprintf("%s, and the search over its %d operations was stopped: %s", reason, len(ops), why)
		case !legal:
			h.noLegalOrder(int32(root), reason, ops)
		}
	}
	return undecided, b.steps
}

// noLegalOrder marks a key as illegal because the search found no legal order of its operations.
func (h *history) noLegalOrder(root int32, reason string, ops []int32) {
	h.clusters[root].state = keyOpen
	var at time.Duration = beforeAll
	for _, op := range ops {
		at = max(at, h.samples[op].Sent)
	}
	h.markIllegal(noLegalOrder, root, at, func() (string, []int) {
		if h.whole != nil {
			return h.explainLast(ops)
		}
		bad := make([]int, len(ops))
		for i, op := range ops {
			bad[i] = int(op)
		}
		return fmt.Sprintf("%s: no order of its %d operations explains their results", reason, len(ops)), bad
	})
}

// contextOps is the number of other operations that are shown with one that fits no order.
const contextOps = 8

// explainLast blames the last answered operation, without which a legal order exists. The witness
// includes the operations answered just before it.
func (h *history) explainLast(ops []int32) (why string, bad []int) {
	near := slices.DeleteFunc(slices.Clone(ops), func(op int32) bool { return h.samples[op].Outcome != bench.OK })
	slices.SortStableFunc(near, func(a, b int32) int { return cmp.Compare(h.samples[a].Done, h.samples[b].Done) })
	op := near[len(near)-1]
	for _, o := range near[max(0, len(near)-1-contextOps):] {
		bad = append(bad, int(o))
	}
	slices.Sort(bad)
	t := h.explainer()
	key := h.names.Place(h.samples[op].Key)
	return fmt.Sprintf("%s: %s fits no order of the earlier operations on this key, which were linearizable until then", key, t.describe(op)), bad
}

// keysToSearch returns the operations of each key that must be searched, by root.
func (h *history) keysToSearch() map[int32][]int32 {
	byKey := map[int32][]int32{}
	for c := range h.clusters {
		if h.clusters[c].root == int32(c) && h.clusters[c].state == keyNeedsSearch {
			byKey[int32(c)] = nil
		}
	}
	if len(byKey) == 0 {
		return nil
	}
	for i := range h.samples {
		s := &h.samples[i]
		if !isRelevant(s) {
			continue
		}
		if root := h.root(s.Key); h.clusters[root].state == keyNeedsSearch {
			byKey[root] = append(byKey[root], int32(i))
		}
	}
	return byKey
}

// operations converts the operations of one key for Porcupine. Unanswered ones without evidence are
// omitted, as the package comment justifies. One that is the only writer of its value ends when that
// value was first read, which excludes no order, since that read follows it in every order. The rest
// have no end. If one of them never takes effect, it can be placed last, where the model accepts it in
// any state.
func (h *history) operations(ops []int32) []porcupine.Operation {
	writers := map[uint64]int{}
	evidence := map[uint64]time.Duration{} // by value: when the first operation that found it finished
	for _, op := range ops {
		s := &h.samples[op]
		if writesValue(s) {
			writers[s.Arg]++
		}
		if s.Outcome == bench.OK && s.Kind != bench.Write {
			if at, seen := evidence[s.Result]; !seen || s.Done < at {
				evidence[s.Result] = s.Done
			}
		}
	}
	for more := true; more; { // repeat to a fixed point: an unanswered swap that took effect proves that its expected value was written
		more = false
		for _, op := range ops {
			s := &h.samples[op]
			if s.Outcome != bench.Unknown || s.Kind != bench.CAS {
				continue
			}
			_, seen := evidence[s.Arg]
			if _, has := evidence[s.Expect]; seen && !has {
				evidence[s.Expect], more = bench.Never, true
			}
		}
	}
	var out []porcupine.Operation
	for _, op := range ops {
		s := &h.samples[op]
		end := done(s)
		if s.Outcome == bench.Unknown {
			at, seen := evidence[s.Arg]
			if !seen {
				continue
			}
			if writers[s.Arg] == 1 && s.Arg != bench.IdleValue {
				end = at
			}
		}
		if end < s.Sent {
			end = s.Sent // the value was read before this write was sent; still illegal
		}
		out = append(out, porcupine.Operation{ClientId: int(op), Input: s, Call: int64(s.Sent), Return: int64(end)})
	}
	return out
}

// register is the sequential model of one key. Its input is a *bench.Sample.
func register() porcupine.Model {
	return porcupine.Model{
		Init: func() any { return bench.IdleValue },
		Hash: func(state any) uint64 { return pair{value: state.(uint64)}.hash() },
		Step: func(state, input, _ any) (bool, any) {
			value, s := state.(uint64), input.(*bench.Sample)
			if s.Outcome == bench.OK && s.Kind != bench.Write && s.Result != value {
				return false, state
			}
			if s.Kind == bench.Write || s.Kind == bench.CAS && s.Expect == value {
				return true, s.Arg
			}
			return true, state
		},
	}
}

// A budget limits the total time of all searches, and the memory of each.
type budget struct {
	ctx    context.Context
	until  time.Time
	memory int64 // bytes, for one search
	steps  int   // taken by all searches so far
}

func newBudget(ctx context.Context, opts Options) *budget {
	if opts.SearchTime <= 0 {
		opts.SearchTime = DefaultSearchTime
	}
	if opts.SearchMemory <= 0 {
		opts.SearchMemory = DefaultSearchMemory
	}
	return &budget{ctx: ctx, until: time.Now().Add(opts.SearchTime), memory: opts.SearchMemory}
}

// linearizable searches for a legal order. why is set if it gave up.
//
// Porcupine caches every legal set of operations, at one bit per operation plus about 200 bytes. When
// the budget is spent, the model rejects every step, so that the search unwinds and returns. Porcupine's
// own timeout would leave a goroutine running.
func (b *budget) linearizable(ops []porcupine.Operation) (legal bool, why string) {
	cost := int64(len(ops)/8 + 200)
	var spent int64
	var steps int
	model := register()
	step := model.Step
	model.Step = func(state, input, output any) (bool, any) {
		if steps++; steps%1024 == 1 && why == "" {
			why = b.exceeded()
		}
		if why != "" {
			return false, state
		}
		ok, next := step(state, input, output)
		if ok {
			if spent += cost; spent > b.memory {
				why = fmt.Sprintf("it needs more than %d MB", b.memory>>20)
			}
		}
		return ok, next
	}
	if int64(len(ops))*cost > b.memory { // the search would exceed the memory budget even without backtracking
		return false, fmt.Sprintf("it needs more than %d MB", b.memory>>20)
	}
	legal = porcupine.CheckOperations(model, ops)
	b.steps += steps
	return legal && why == "", why
}

func (b *budget) exceeded() string {
	if err := b.ctx.Err(); err != nil {
		return err.Error()
	}
	if time.Now().After(b.until) {
		return "it ran out of time"
	}
	return ""
}
