package objects

import (
	"fmt"
	"strings"

	"nines/bench"
	"nines/internal/humanize"
)

// describe formats an operation for a violation report, with its session, node and times.
func (h *history) describe(o *op) string {
	s := &h.samples[o.sample]
	if h.Whole != nil && (o.kind == bench.Append || o.kind == bench.Add) {
		late := *o // it may have been answered after the end of the checked prefix
		if s = &h.Whole[o.sample]; s.Outcome == bench.OK && !o.answered() {
			late.done, late.noResult = s.Done, true
		}
		o = &late
	}
	node := bench.NodeName(h.Nodes, s.Node)
	return fmt.Sprintf("%s (%s, %s)", h.describeAction(o), h.Names.Who(s.Session, node), h.span(o))
}

func (h *history) describeAction(o *op) string {
	var b strings.Builder
	if o.final {
		b.WriteString("final ")
	}
	if !o.answered() {
		b.WriteString("unanswered ")
	}
	if o.kind == bench.List {
		b.WriteString("read")
	} else {
		b.WriteString(o.kind.String())
	}
	switch o.kind {
	case bench.Append:
		b.WriteString(" of " + h.Names.Value(o.arg))
	case bench.Add:
		fmt.Fprintf(&b, " of %d", int64(o.arg))
	}
	switch {
	case !o.hasResult() || o.kind == bench.Append:
	case o.kind == bench.List:
		fmt.Fprintf(&b, " that found %s", humanize.Count(len(o.found.List), "element"))
	case o.kind == bench.Pop && o.found.Value == bench.IdleValue:
		b.WriteString(" that found nothing")
	case o.kind == bench.Pop:
		b.WriteString(" that found " + h.Names.Value(o.found.Value))
	default:
		fmt.Fprintf(&b, " that found %d", int64(o.found.Value))
	}
	return b.String()
}

func (h *history) span(o *op) string {
	if !o.answered() {
		return "from " + h.Names.At(o.sent)
	}
	return h.Names.Span(o.sent, o.done)
}
