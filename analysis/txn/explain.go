package txn

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"nines/bench"
)

// An explainer describes transactions and builds the matching picture. It gives each transaction's
// details only once.
type explainer struct {
	*history
	order     []int32 // the mentioned transactions, in the order of their names
	described map[int32]bool
	keys      map[int32]bool   // the relevant keys
	edges     []Edge           // the picture's edges, whose ends are indices into ops
	sums      map[int32]string // summaries of transactions on many accounts
}

func (h *history) explainer() *explainer {
	return &explainer{history: h, described: map[int32]bool{}, keys: map[int32]bool{}, sums: map[int32]string{}}
}

// includeKey marks a key as relevant.
func (t *explainer) includeKey(k int32) { t.keys[k] = true }

// describe names a transaction. On first mention it adds the session, node and times.
func (t *explainer) describe(n int32) string {
	name := t.name(n)
	if t.described[n] {
		return name
	}
	t.described[n] = true
	return fmt.Sprintf("%s (%s)", name, t.details(n))
}

// name numbers transactions in order of first mention.
func (t *explainer) name(n int32) string {
	at := slices.Index(t.order, n)
	if at < 0 {
		t.order, at = append(t.order, n), len(t.order)
	}
	return "T" + strconv.Itoa(at+1)
}

func (t *explainer) details(n int32) string {
	s := t.sample(n)
	var b strings.Builder
	if s.Class != bench.Main {
		b.WriteString(s.Class.String() + ", ")
	}
	switch s.Outcome {
	case bench.Unknown:
		b.WriteString("unanswered, ")
	case bench.Rejected:
		b.WriteString("rejected, ")
	}
	fmt.Fprintf(&b, "%s, %s", t.who(s), t.span(s))
	return b.String()
}

func (h *history) who(s *bench.Sample) string {
	return h.Names.Who(s.Session, bench.NodeName(h.Nodes, s.Node))
}

// sample returns an operation's sample, from the complete history if there is one.
func (h *history) sample(n int32) *bench.Sample {
	if h.Whole != nil {
		return &h.Whole[h.ops[n].sample]
	}
	return &h.samples[h.ops[n].sample]
}

// span formats the period in which an operation was in flight.
func (h *history) span(s *bench.Sample) string {
	if s.Outcome == bench.Unknown {
		return "from " + h.Names.At(s.Sent)
	}
	return h.Names.Span(s.Sent, s.Done)
}

// listed formats a list, eliding the middle of a long one.
func (h *history) listed(list []uint64) string { return listed(list, h.Names) }

func listed(list []uint64, names *bench.Names) string {
	const most = 8
	var parts []string
	for i, e := range list {
		if len(list) > most && i == 2 {
			parts = append(parts, "…")
		}
		if len(list) <= most || i < 2 || i >= len(list)-4 {
			parts = append(parts, names.Value(e))
		}
	}
	if len(list) > most {
		return fmt.Sprintf("[%s] (%d)", strings.Join(parts, " "), len(list))
	}
	return "[" + strings.Join(parts, " ") + "]"
}

// what describes a transaction's micro-operations on the relevant keys.
func (t *explainer) what(n int32) []string {
	o := &t.ops[n]
	var lines []string
	rest := 0
	for i, m := range o.txn.Micros {
		if k := t.keyOf.find(m.Key, 0); !t.keys[k] {
			rest++
			continue
		}
		var found *bench.Found
		if o.outcome == bench.OK {
			found = &o.found[i]
		}
		lines = append(lines, Tell(m, found, t.Names))
	}
	switch {
	case t.sums[n] != "":
		lines = append(lines, t.sums[n])
	case rest > 0:
		lines = append(lines, fmt.Sprintf("and %d on other keys", rest))
	}
	return lines
}

// Tell describes a micro-operation and, if found is not nil, its result.
func Tell(m bench.Micro, found *bench.Found, names *bench.Names) string {
	key, arg := names.Place(m.Key), names.Value(m.Arg)
	switch m.Kind {
	case bench.Append:
		return fmt.Sprintf("append %s to %s", arg, key)
	case bench.Write:
		return fmt.Sprintf("write %s to %s", arg, key)
	case bench.CAS:
		if found != nil && found.Value != m.Expect {
			return fmt.Sprintf("swap %s for %s in %s, which was %s", names.Value(m.Expect), arg, key, names.Value(found.Value))
		}
		return fmt.Sprintf("swap %s for %s in %s", names.Value(m.Expect), arg, key)
	case bench.Add:
		if found == nil {
			return fmt.Sprintf("add %d to %s", int64(m.Arg), key)
		}
		return fmt.Sprintf("add %d to %s, which was %d", int64(m.Arg), key, int64(found.Value))
	case bench.Pop:
		return describePop(found, key, names)
	}
	switch {
	case found == nil:
		return "read " + key
	case m.Kind == bench.Read:
		return fmt.Sprintf("%s was %s", key, names.Value(found.Value))
	}
	return fmt.Sprintf("%s was %s", key, listed(found.List, names))
}

func describePop(found *bench.Found, key string, names *bench.Names) string {
	switch {
	case found == nil:
		return "pop from " + key
	case found.Value == bench.IdleValue:
		return fmt.Sprintf("pop from %s, which was empty", key)
	}
	return fmt.Sprintf("pop %s from %s", names.Value(found.Value), key)
}

// answered returns when s was answered, or bench.Never.
func answered(s *bench.Sample) time.Duration {
	if s.Outcome == bench.Unknown {
		return bench.Never
	}
	return s.Done
}

// link adds an edge to the picture.
func (t *explainer) link(from, to, k int32, kind, label, why string) {
	if k != none {
		t.includeKey(k)
	}
	t.edges = append(t.edges, Edge{From: int(from), To: int(to), Kind: kind, Label: label, Why: why})
}

// picture returns the mentioned transactions in time order, and their sample indices.
func (t *explainer) picture() (Picture, []int) {
	var p Picture
	var bad []int
	at := map[int]int{}
	ops := slices.Clone(t.order)
	slices.SortFunc(ops, func(a, b int32) int { return cmp.Compare(a, b) })
	for _, n := range ops {
		o := &t.ops[n]
		s := t.sample(n)
		at[int(n)] = len(p.Nodes)
		who := t.who(s)
		if s.Class != bench.Main {
			who = s.Class.String() + ", " + who
		}
		p.Nodes = append(p.Nodes, Node{Name: t.name(n), Who: who, What: t.what(n), Fate: s.Outcome.String(), Sent: s.Sent, Done: answered(s), Index: int(o.sample)})
		bad = append(bad, int(o.sample))
	}
	for _, e := range t.edges {
		e.From, e.To = at[e.From], at[e.To]
		p.Edges = append(p.Edges, e)
	}
	slices.Sort(bad)
	return p, bad
}
