package history

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"nines/bench"
	"nines/results/history/internal/edn"
)

// Transactions are written in Elle's format, as a vector of micro-operations:
//
//	[:r k nil]       a read; in the result, [:r k v] or [:r k [v …]]
//	[:append k v]    an append to a list
//	[:w k v]         a write of a register
//
// These extensions are not in Elle. Their result is the last item.
//
//	[:cas k old new]
//	[:add k n]       adds to a number; [:add k n was]
//	[:pop k nil]     removes the first element of a list; [:pop k v]
//	[:scan k n]      reads up to n keys starting at k; [:scan k n [v …]]

// unresolved is the kind of a read that is not yet known to be of a list or of a register.
const unresolved bench.Kind = 0

// A microSyntax is the syntax of one micro-operation.
type microSyntax struct {
	kind          bench.Kind
	items         int // number of items after its name
	extraItems    int // additional items allowed in a completion
	optionalItems int // items that an invocation may omit
	text          string
	parseArgs     func(b *builder, m *bench.Micro, items []edn.Value) error
	parseResult   func(b *builder, m *bench.Micro, f *bench.Found, items []edn.Value) error
}

// microSyntaxes maps each name to its syntax. The parseArgs and parseResult functions receive the items after the key.
var microSyntaxes = map[string]microSyntax{
	"r":      {kind: unresolved, items: 2, optionalItems: 1, text: "[:r key nil]", parseResult: readResult},
	"w":      {kind: bench.Write, items: 2, text: "[:w key value]", parseArgs: parseWrite},
	"read":   {kind: unresolved, items: 2, optionalItems: 1, text: "[:r key nil]", parseResult: readResult}, // Knossos's names
	"write":  {kind: bench.Write, items: 2, text: "[:w key value]", parseArgs: parseWrite},
	"append": {kind: bench.Append, items: 2, text: "[:append key value]", parseArgs: parseAppend},
	"cas":    {kind: bench.CAS, items: 3, text: "[:cas key old new]", parseArgs: parseSwap, parseResult: swapResult},
	"add":    {kind: bench.Add, items: 2, extraItems: 1, text: "[:add key number]", parseArgs: parseAdd, parseResult: addResult},
	"pop":    {kind: bench.Pop, items: 2, text: "[:pop key nil]", parseArgs: parsePop, parseResult: popResult},
	"scan":   {kind: bench.Scan, items: 2, extraItems: 1, text: "[:scan key count]", parseArgs: parseScan, parseResult: scanResult},
}

func parseWrite(b *builder, m *bench.Micro, items []edn.Value) error {
	b.wrote = true
	m.Arg = b.writtenValue(b.typed(&items[0]))
	return nil
}

func parseAppend(b *builder, m *bench.Micro, items []edn.Value) error {
	b.appended, b.uses[m.Key] = true, bench.List
	m.Arg = b.writtenValue(b.typed(&items[0]))
	return nil
}

func parseSwap(b *builder, m *bench.Micro, items []edn.Value) error {
	b.wrote = true
	m.Expect, m.Arg = b.value(b.typed(&items[0])), b.writtenValue(b.typed(&items[1]))
	return nil
}

func parseAdd(_ *builder, m *bench.Micro, items []edn.Value) (err error) {
	m.Arg, err = parseInteger(&items[0])
	return err
}

func parsePop(b *builder, m *bench.Micro, _ []edn.Value) error {
	b.uses[m.Key] = bench.List
	return b.setObject(bench.Queues)
}

func parseScan(b *builder, m *bench.Micro, items []edn.Value) error {
	n, ok := parseUint([]byte(items[0].Text))
	if !ok || n == 0 {
		return fmt.Errorf("%q is not a valid number of keys to scan", items[0].Text)
	}
	m.Arg = n
	return b.setObject(bench.Ranges)
}

func readResult(b *builder, m *bench.Micro, f *bench.Found, items []edn.Value) error {
	switch v := &items[0]; {
	case v.Sequence():
		b.uses[m.Key] = bench.List
		f.List = b.elements(v)
	case v.Kind != edn.Nil && !(v.Kind == edn.Symbol && v.Text == "null"): // null is JSON's nil
		b.uses[m.Key] = cmp.Or(b.uses[m.Key], bench.Read)
		f.Value = b.value(b.typed(v))
	}
	return nil
}

func swapResult(_ *builder, m *bench.Micro, f *bench.Found, _ []edn.Value) error {
	f.Value = m.Expect // the transaction committed, so it swapped
	return nil
}

func addResult(b *builder, _ *bench.Micro, f *bench.Found, items []edn.Value) (err error) {
	if len(items) < 2 {
		b.addWithoutResult = true
		return nil
	}
	f.Value, err = parseInteger(&items[1])
	return err
}

func popResult(b *builder, _ *bench.Micro, f *bench.Found, items []edn.Value) error {
	f.Value = b.value(b.typed(&items[0]))
	return nil
}

func scanResult(b *builder, _ *bench.Micro, f *bench.Found, items []edn.Value) error {
	if len(items) < 2 || !items[1].Sequence() {
		return errors.New("the scan has no result: want [:scan key count [value …]]")
	}
	f.List = b.elements(&items[1])
	return nil
}

// elements returns the value IDs of a list.
func (b *builder) elements(v *edn.Value) (list []uint64) {
	for i := range v.Items {
		list = append(list, b.value(b.typed(&v.Items[i])))
	}
	return list
}

// parseInteger parses an int64 and returns its bits.
func parseInteger(v *edn.Value) (uint64, error) {
	n, err := strconv.ParseInt(v.Text, 10, 64)
	if err != nil {
		return 0, fmt.Errorf("%q is not an integer", v.Text)
	}
	return uint64(n), nil
}

// allForms lists the syntax of all micro-operations, for an error message.
func allForms() string {
	var all []string
	for _, f := range microSyntaxes {
		all = append(all, f.text)
	}
	slices.Sort(all)
	return strings.Join(slices.Compact(all), ", ")
}
