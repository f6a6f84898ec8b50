package txn

import (
	"fmt"

	"nines/bench"
)

// Durable checks that acknowledged appends survived: the final read of a list must contain every element
// that was acknowledged before it was sent. Strict serializability implies this property, but Durable
// reports it as data loss. The verdict is [Unknown] if a list has acknowledged appends and no answered
// final read. In the result, Txns counts the appending transactions and Keys the lists. For registers
// see [Registers], and for numbers see [Bank].
func Durable(samples []bench.Sample, records []bench.TxnRecord, opts Options) Result {
	h, why := newHistory(samples, records, opts)
	if why == "" {
		why = h.ambiguous
	}
	if why != "" {
		return Result{Verdict: Unknown, Why: why}
	}
	h.finals()
	r := Result{Verdict: OK}
	unread, elements, last := 0, 0, none
	counted := map[int32]bool{}
	for w := range h.written {
		x := &h.written[w]
		o, k := &h.ops[x.op], &h.keys[x.key]
		if k.use != asList || o.outcome != bench.OK {
			continue
		}
		elements++
		if x.op != last {
			last = x.op
			r.Txns++
		}
		if !counted[x.key] {
			counted[x.key] = true
			r.Keys++
			if k.by == none {
				unread++
			}
		}
		if x.at == none && k.by != none && o.done < h.ops[k.by].sent {
			h.lostAppend(int32(w))
			r.Lost = append(r.Lost, int(o.sample))
		}
	}
	switch {
	case len(h.anomalies) > 0:
		r.Verdict, r.Why, r.Anomalies = Illegal, h.anomalies[0].Why, h.anomalies
		if c := h.anomalies[0].Count; c > 1 {
			r.Why += fmt.Sprintf("; %d acknowledged appends are lost in total", c)
		}
	case unread > 0:
		r.Verdict = Unknown
		r.Why = fmt.Sprintf("%d of %d lists with acknowledged appends had no answered final read", unread, r.Keys)
	default:
		r.Why = fmt.Sprintf("the final reads have all %d acknowledged elements of %d lists", elements, r.Keys)
	}
	return r
}

// finals records each list's shortest answered final read, and the positions of its elements. Jepsen's tests
// read a list once on each node.
func (h *history) finals() {
	for n := range h.ops {
		o := &h.ops[n]
		if o.found == nil || h.samples[o.sample].Class != bench.Final {
			continue
		}
		for i, m := range o.txn.Micros {
			if m.Kind != bench.List {
				continue
			}
			k := &h.keys[h.keyOf.find(m.Key, 0)]
			if k.use == asList && (k.by == none || len(o.found[i].List) < len(k.longest)) {
				k.longest, k.by = o.found[i].List, int32(n)
			}
		}
	}
	for k := range h.keys {
		for place, e := range h.keys[k].longest {
			if w := h.writtenIndex.find(uint64(k), e); w != none {
				h.written[w].at = int32(place)
			}
		}
	}
}

func (h *history) lostAppend(w int32) {
	h.report(LostAppend, func(t *explainer) string {
		x := &h.written[w]
		k := &h.keys[x.key]
		t.includeKey(x.key)
		t.name(x.op)
		t.link(k.by, x.op, x.key, rw.String(), fmt.Sprintf("%s: %s not seen", h.keyName(x.key), h.text(w)), "")
		t.link(x.op, k.by, none, realTime.String(), "done before sent", "")
		return fmt.Sprintf("%s: %s appended %s, which was acknowledged, but %s found %s", h.keyName(x.key), t.describe(x.op), h.text(w), t.describe(k.by), h.listed(k.longest))
	})
}
