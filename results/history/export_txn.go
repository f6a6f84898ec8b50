package history

import (
	"fmt"
	"strconv"

	"nines/bench"
	"nines/results"
)

// microNames are the exported names of micro-operations.
var microNames = map[bench.Kind]string{
	bench.Read: "r", bench.List: "r", bench.Write: "w", bench.Append: "append", bench.CAS: "cas", bench.Add: "add",
	bench.Pop: "pop", bench.Scan: "scan",
}

// elleKinds are the micro-operations that Elle supports.
var elleKinds = map[bench.Kind]bool{bench.Read: true, bench.List: true, bench.Write: true, bench.Append: true}

// An Unwritable is the error for a history that cannot be exported. It is returned before anything is
// written.
type Unwritable struct{ text string }

func (u *Unwritable) Error() string { return u.text }

// records indexes a history's transactions by ID. It fails if a record is missing or incomplete, or
// cannot be exported.
func (h *History) records() (map[uint64]*bench.TxnRecord, error) {
	if results.KindOf(&h.Facts).UsesBroker() {
		return nil, unwritable("the history formats have no messages: read %s instead", results.SamplesFile)
	}
	txns := byID(h.Txns)
	for i := range h.Samples {
		s := &h.Samples[i]
		if s.Kind != bench.Transact || s.Outcome == bench.Dropped {
			continue
		}
		r := txns[s.TxnID()]
		switch {
		case r == nil:
			return nil, unwritable("transaction %d has no record of its micro-operations", s.TxnID())
		case bench.IsMismatch(s) && isPoll(r.Txn): // it has no result
		case s.Outcome == bench.OK && (r.Reply == nil || len(r.Reply.Found) != len(r.Txn.Micros)):
			return nil, unwritable("the record of transaction %d does not have a result for each micro-operation", s.TxnID())
		}
		for _, m := range r.Txn.Micros {
			if microNames[m.Kind] == "" {
				return nil, unwritable("transaction %d has a micro-operation of the kind %v, which cannot be exported", s.TxnID(), m.Kind)
			}
		}
	}
	return txns, nil
}

func unwritable(format string, args ...any) error { return &Unwritable{fmt.Sprintf(format, args...)} }

// elle reports whether Elle can check the history.
func (h *History) elle() bool {
	if o := h.Facts.Object; o != "" && o != bench.Lists {
		return false
	}
	for _, r := range h.Txns {
		for _, m := range r.Txn.Micros {
			if !elleKinds[m.Kind] {
				return false
			}
		}
	}
	return len(h.Txns) > 0
}

// An ednFormatter writes keys and values in EDN. For an imported history it writes their original names,
// so that an ID assigned by nines is not mistaken for a number from the file.
type ednFormatter struct {
	names  *bench.Names
	forCSV bool // prefix long numbers with a letter, so that spreadsheets do not round them
}

func (h *History) formatter() ednFormatter {
	if h.Facts.Elsewhere == nil {
		return ednFormatter{}
	}
	return ednFormatter{names: h.Facts.Elsewhere.Names}
}

// minRounded is the smallest number that spreadsheets may round: they keep 15 digits.
const minRounded = 1_000_000_000_000_000

// wide appends a prefix letter to b if v is so long that a spreadsheet would round it, which makes the
// cell text. It does so only for CSV output.
func (p ednFormatter) wide(b []byte, letter byte, v uint64) []byte {
	if p.forCSV && int64(v) >= minRounded {
		return append(b, letter)
	}
	return b
}

func (p ednFormatter) key(b []byte, k uint64) []byte {
	if p.names != nil {
		if text, ok := p.names.Keys.Text(k); ok {
			return strconv.AppendQuote(b, text)
		}
	}
	return strconv.AppendUint(p.wide(b, 'k', k), k, 10)
}

// value appends v to b, or nil for an absent key. It formats v as a signed number, because balances may
// be negative and IDs do not reach the sign bit.
func (p ednFormatter) value(b []byte, v uint64) []byte {
	if v == bench.IdleValue {
		return append(b, "nil"...)
	}
	if p.names != nil {
		if text, ok := p.names.Values.Text(v); ok {
			return strconv.AppendQuote(b, text)
		}
		if v == p.names.Zero {
			return append(b, '0')
		}
	}
	return strconv.AppendInt(p.wide(b, 'v', v), int64(v), 10)
}

// micros writes a transaction in Elle's format, with the results in r. r is nil if they are unknown.
func (p ednFormatter) micros(b []byte, t *bench.Txn, r *bench.TxnReply) []byte {
	b = append(b, '[')
	for i := range t.Micros {
		m := &t.Micros[i]
		if i > 0 {
			b = append(b, ' ')
		}
		b = append(append(append(b, "[:"...), microNames[m.Kind]...), ' ')
		b = append(p.key(b, m.Key), ' ')
		switch m.Kind {
		case bench.Read, bench.List, bench.Pop:
			b = p.found(b, m, r, i)
		case bench.Add:
			b = strconv.AppendInt(b, int64(m.Arg), 10)
			if r != nil {
				b = strconv.AppendInt(append(b, ' '), int64(r.Found[i].Value), 10)
			}
		case bench.Scan:
			b = strconv.AppendUint(b, m.Arg, 10)
			if r != nil {
				b = p.found(append(b, ' '), m, r, i)
			}
		case bench.CAS:
			b = p.value(append(p.value(b, m.Expect), ' '), m.Arg)
		default:
			b = p.value(b, m.Arg)
		}
		b = append(b, ']')
	}
	return append(b, ']')
}

func (p ednFormatter) found(b []byte, m *bench.Micro, r *bench.TxnReply, i int) []byte {
	switch {
	case r == nil:
		return append(b, "nil"...)
	case m.Kind == bench.Read || m.Kind == bench.Pop:
		return p.value(b, r.Found[i].Value)
	}
	b = append(b, '[')
	for n, e := range r.Found[i].List {
		if n > 0 {
			b = append(b, ' ')
		}
		b = p.value(b, e)
	}
	return append(b, ']')
}
