package history

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"nines/bench"
	"nines/internal/table"
	"nines/results/history/internal/edn"
)

// scalar returns the canonical text by which a value is compared with others.
func scalar(v *edn.Value) []byte {
	switch v.Kind {
	case edn.Nil:
		return nil
	case edn.Number:
		return decimal(v.Text)
	case edn.String, edn.Bool, edn.Symbol:
		return []byte(v.Text)
	case edn.Keyword:
		return append([]byte(":"), v.Text...)
	}
	return collection(v)
}

// typed is like [scalar], for a value that is written or read. EDN and JSON have types, so a string that
// looks like a value of another type keeps its quotes, and does not equal that value.
func (b *builder) typed(v *edn.Value) []byte {
	text := scalar(v)
	if v.Kind != edn.String || b.format != EDN || v.Text == "" || v.Text == b.opts.Initial {
		return text
	}
	_, err := strconv.ParseFloat(v.Text, 64)
	if number := err == nil && table.Digits(text[len(text)-1:]); !number && !absent(text) && text[0] != ':' &&
		!strings.EqualFold(v.Text, "true") && !strings.EqualFold(v.Text, "false") {
		return text
	}
	text = strconv.AppendQuote(nil, v.Text)
	if b.quotedValue == "" {
		b.quotedValue = string(text)
	}
	return text
}

// decimal rewrites a number without its exponent, so that 1e3 is 1000.
func decimal(text string) []byte {
	if !strings.ContainsAny(text, "eE") {
		return []byte(text)
	}
	n, err := strconv.ParseFloat(text, 64)
	if err != nil {
		return []byte(text)
	}
	return strconv.AppendFloat(nil, n, 'f', -1, 64)
}

// collection returns the canonical text of a vector, list, set or map. Sets and maps are sorted, so that
// equal ones have the same text.
func collection(v *edn.Value) []byte {
	each, brackets := 1, [2]string{"[", "]"}
	switch v.Kind {
	case edn.Set:
		brackets = [2]string{"#{", "}"}
	case edn.Map:
		each, brackets = 2, [2]string{"{", "}"}
	}
	var parts []string
	for i := 0; i+each <= len(v.Items); i += each {
		var part []string
		for j := i; j < i+each; j++ {
			part = append(part, nestedText(&v.Items[j]))
		}
		parts = append(parts, strings.Join(part, " "))
	}
	if !v.Sequence() {
		slices.Sort(parts)
	}
	return []byte(brackets[0] + strings.Join(parts, " ") + brackets[1])
}

// nestedText returns the text of a value inside a collection, quoted if it would be ambiguous.
func nestedText(v *edn.Value) string {
	switch text := scalar(v); {
	case v.Kind == edn.Nil:
		return "nil"
	case v.Kind == edn.String && (len(text) == 0 || bytes.ContainsAny(text, " \t\r\n\"[](){}")):
		return strconv.Quote(string(text))
	default:
		return string(text)
	}
}

// A valueError is an error at a particular value in the input.
type valueError struct {
	at   *edn.Value
	text string
}

func (w *valueError) Error() string { return w.text }

func valueErrorf(at *edn.Value, format string, args ...any) error {
	return &valueError{at, fmt.Sprintf(format, args...)}
}

// parseTxn parses the micro-operations of an invocation.
func (b *builder) parseTxn(v *edn.Value) (*bench.Txn, error) {
	if !v.Sequence() || len(v.Items) == 0 {
		return nil, valueErrorf(v, "%s is not a transaction: want micro-operations such as [[:append 1 2] [:r 1 nil]]", describeValue(v))
	}
	t := &bench.Txn{Micros: make([]bench.Micro, len(v.Items))}
	for i := range v.Items {
		m := &v.Items[i]
		form, ok := microSyntaxes[microName(m)]
		if n := len(m.Items) - 1; !ok || n > form.items || n < form.items-form.optionalItems {
			want := form.text
			if !ok {
				want = allForms()
			}
			return nil, valueErrorf(m, "%s is not a micro-operation: want %s", describeValue(m), want)
		}
		t.Micros[i] = bench.Micro{Kind: form.kind, Key: b.keys.id(scalar(&m.Items[1]))}
		if form.parseArgs == nil {
			continue
		}
		if err := form.parseArgs(b, &t.Micros[i], m.Items[2:]); err != nil {
			return nil, valueErrorf(m, "%v", err)
		}
	}
	return t, nil
}

// parseReply parses a committed transaction's result: the same micro-operations, with the values read.
func (b *builder) parseReply(t *bench.Txn, v *edn.Value) (*bench.TxnReply, error) {
	if !v.Sequence() || len(v.Items) != len(t.Micros) {
		return nil, valueErrorf(v, "the transaction's result does not list each of its %d micro-operations", len(t.Micros))
	}
	r := &bench.TxnReply{Found: make([]bench.Found, len(v.Items))}
	for i := range v.Items {
		m := &v.Items[i]
		form, ok := microSyntaxes[microName(m)]
		more := len(m.Items) - 1 - form.items
		if !ok || more < 0 || more > form.extraItems || form.kind != t.Micros[i].Kind || b.keys.id(scalar(&m.Items[1])) != t.Micros[i].Key {
			return nil, valueErrorf(m, "%s does not match micro-operation %d of the invocation", describeValue(m), i+1)
		}
		if form.parseResult == nil {
			continue
		}
		if err := form.parseResult(b, &t.Micros[i], &r.Found[i], m.Items[2:]); err != nil {
			return nil, valueErrorf(m, "%v", err)
		}
		if len(v.Items) == 1 && form.kind == bench.Add && more == 0 {
			return nil, nil // a single add without a result
		}
	}
	return r, nil
}

// microName returns a micro-operation's name, or "" if v is not a micro-operation.
func microName(v *edn.Value) string {
	if !v.Sequence() || len(v.Items) == 0 || v.Items[0].Kind != edn.Keyword && v.Items[0].Kind != edn.String {
		return ""
	}
	return v.Items[0].Text
}

// describeValue formats a value for an error message.
func describeValue(v *edn.Value) string {
	switch {
	case v.Kind == edn.Nil:
		return "nil"
	case len(v.Text) > 0:
		return table.Quote([]byte(v.Text))
	case microName(v) != "":
		return fmt.Sprintf("[:%s …] with %d items", v.Items[0].Text, len(v.Items))
	}
	return v.Kind.String()
}

// addTxn records a transaction, and makes s its sample.
func (b *builder) addTxn(s *bench.Sample, t *bench.Txn) {
	s.Kind, s.Key = bench.Transact, t.Micros[0].Key
	s.SetTxnID(uint64(len(b.txns) + 1))
	b.txns = append(b.txns, bench.TxnRecord{ID: s.TxnID(), Txn: t})
}

// transaction parses the arg and result cells of a transaction.
func (r *row) transaction(s *bench.Sample) (ok bool) {
	t, err := r.parseTxnCell(r.cells[colArg])
	if err != nil {
		return r.errorf(colArg, "%v", err)
	}
	r.addTxn(s, t)
	if s.Outcome != bench.OK {
		return true
	}
	if isPoll(t) && bytes.EqualFold(r.cells[colResult], []byte("false")) {
		s.Result = bench.Mismatch
		return true
	}
	answer, err := parseCell(r.cells[colResult])
	if err == nil {
		r.txns[len(r.txns)-1].Reply, err = r.parseReply(t, answer)
	}
	if err != nil {
		return r.errorf(colResult, "%v", err)
	}
	return true
}

// isPoll reports whether a transaction is a single pop.
func isPoll(t *bench.Txn) bool { return len(t.Micros) == 1 && t.Micros[0].Kind == bench.Pop }

func (r *row) parseTxnCell(cell []byte) (*bench.Txn, error) {
	v, err := parseCell(cell)
	if err != nil {
		return nil, err
	}
	return r.parseTxn(v)
}

// parseCell parses the EDN micro-operations in a CSV cell.
func parseCell(cell []byte) (*edn.Value, error) {
	all := &edn.Value{Kind: edn.Vector}
	err := edn.NewReader(bytes.NewReader(cell)).Each(func(v *edn.Value) error {
		all.Items = append(all.Items, *v)
		return nil
	})
	if syntax, ok := errors.AsType[*edn.SyntaxError](err); ok {
		return nil, fmt.Errorf("%s (at byte %d): want micro-operations such as [[:append 1 2] [:r 1 nil]]", syntax.Text, syntax.Col)
	}
	return all, err
}
