package history

import (
	"bytes"
	"math"
	"sort"
	"strconv"
	"strings"

	"nines/bench"
	"nines/internal/table"
	source "nines/internal/text"
)

// firstAssignedID is the first ID assigned to a text that is not a number. Numbers in the file that are
// this large are assigned an ID too, so that no two texts share one.
const firstAssignedID = 1 << 63

// zero is the ID of the value 0, because [bench.IdleValue] is reserved for an absent key.
const zero = firstAssignedID - 1

// idTable maps texts to numeric IDs. A plain decimal number is its own ID.
type idTable struct {
	ids        map[string]uint64
	list       []string // the texts with assigned IDs, from firstAssignedID up
	hasNumbers bool     // some texts are plain numbers, which serve as their own IDs

	zeros          int    // total zeros after the 15th digit of long numbers; -1 if any has another digit there
	roundedExample string // a long number that may have been rounded
}

// rounded returns an example if all long numbers appear to have been rounded to 15 digits by a
// spreadsheet, and otherwise "".
func (n *idTable) rounded() string {
	if n.zeros < 4 { // so few zeros may be chance
		return ""
	}
	return n.roundedExample
}

func (n *idTable) countTrailingZeros(text []byte) {
	if end := text[15:]; n.zeros >= 0 && len(bytes.Trim(end, "0")) == 0 {
		n.zeros, n.roundedExample = n.zeros+len(end), string(text)
	} else {
		n.zeros = -1
	}
}

func (n *idTable) id(text []byte) uint64 {
	text = normalizeNumber(text)
	if v, ok := parseUint(text); ok && v < bench.Mismatch {
		if n.hasNumbers = true; len(text) > 15 {
			n.countTrailingZeros(text)
		}
		return v
	}
	if v, ok := n.ids[string(text)]; ok { // does not allocate
		return v
	}
	if composed := source.Composed(text); !bytes.Equal(composed, text) {
		return n.id(composed)
	}
	if n.ids == nil {
		n.ids = map[string]uint64{}
	}
	v := firstAssignedID + uint64(len(n.list))
	n.ids[string(text)] = v
	n.list = append(n.list, string(text))
	return v
}

// normalizeNumber normalizes a decimal number, so that 8, 8.0, +8 and 8.00 are one value, as are 2.5 and 2.50.
// Other texts are unchanged, including digits with leading zeros, which are identifiers.
func normalizeNumber(text []byte) []byte {
	if len(text) == 0 || bytes.IndexByte(text, '.') < 0 && text[0] != '+' && text[0] != '-' {
		return text
	}
	sign, rest := text[:0], text
	if rest[0] == '+' || rest[0] == '-' {
		sign, rest = rest[:1], rest[1:]
	}
	whole, part, _ := bytes.Cut(rest, []byte("."))
	if !table.Digits(whole) || len(whole) > 1 && whole[0] == '0' || len(part) > 0 && !table.Digits(part) {
		return text
	}
	part = bytes.TrimRight(part, "0")
	if len(part) == 0 && (len(whole) == 1 && whole[0] == '0' || len(sign) == 0 || sign[0] == '+') {
		return whole
	}
	end := len(sign) + len(whole)
	if len(part) > 0 {
		end += 1 + len(part)
	}
	if len(sign) > 0 && sign[0] == '+' {
		return text[1:end]
	}
	return text[:end]
}

// parseUint parses a decimal number that has no sign or leading zeros.
func parseUint(text []byte) (v uint64, ok bool) {
	if len(text) == 0 || len(text) > 19 || text[0] == '0' && len(text) > 1 {
		return 0, false
	}
	for _, c := range text {
		if c -= '0'; c > 9 {
			return 0, false
		}
		v = v*10 + uint64(c)
	}
	return v, true
}

// compactOffset returns the offset to subtract from assigned IDs so that they start at 1. It is 0 if some text
// is its own ID, which could then collide.
func (n *idTable) compactOffset() uint64 {
	if n.hasNumbers || len(n.list) == 0 {
		return 0
	}
	return firstAssignedID - 1
}

// named returns the table that maps the assigned numeric IDs back to the strings in the input.
func (n *idTable) named() bench.Named {
	return bench.Named{First: firstAssignedID - n.compactOffset(), List: n.list}
}

// nodeNames numbers nodes in order of first appearance.
type nodeNames struct {
	indexes map[string]uint16
	list    []string
}

// index returns a node's index. ok is false if there are too many nodes.
func (n *nodeNames) index(text []byte) (v uint16, ok bool) {
	if v, ok := n.indexes[string(text)]; ok {
		return v, true
	}
	if composed := source.Composed(text); !bytes.Equal(composed, text) {
		return n.index(composed)
	}
	if len(n.list) == math.MaxUint16 {
		return 0, false
	}
	if n.indexes == nil {
		n.indexes = map[string]uint16{}
	}
	v = uint16(len(n.list))
	n.indexes[string(text)] = v
	n.list = append(n.list, string(text))
	return v, true
}

// sort orders the nodes by name, with n2 before n10, and returns the new index for each old one.
func (n *nodeNames) sort() (now []uint16) {
	order := make([]uint16, len(n.list))
	for i := range order {
		order[i] = uint16(i)
	}
	sort.SliceStable(order, func(i, j int) bool { return nodeLess(n.list[order[i]], n.list[order[j]]) })
	now = make([]uint16, len(order))
	sorted := make([]string, len(order))
	for place, was := range order {
		now[was], sorted[place] = uint16(place), n.list[was]
	}
	n.list = sorted
	return now
}

// nodeLess orders names, comparing trailing numbers numerically.
func nodeLess(a, b string) bool {
	x, y := strings.TrimRight(a, "0123456789"), strings.TrimRight(b, "0123456789")
	if x != y {
		return a < b
	}
	a, b = a[len(x):], b[len(y):]
	if len(a) != len(b) {
		return len(a) < len(b)
	}
	return a < b
}

// userNames numbers users. A small number is its own ID.
type userNames struct {
	ids  map[string]uint32
	next uint32
}

func (n *userNames) id(text []byte) uint32 {
	if v, ok := parseUint(text); ok && v < firstAssignedID>>32 {
		return uint32(v)
	}
	if v, ok := n.ids[string(text)]; ok {
		return v
	}
	if n.ids == nil {
		n.ids = map[string]uint32{}
	}
	v := firstAssignedID>>32 + n.next
	n.next++
	n.ids[string(text)] = v
	return v
}

// absent reports whether a text stands for the value of a key that was never
// written.
func absent(text []byte) bool { return len(text) == 0 || string(text) == "nil" }

// value returns a value's ID. An absent value is [bench.IdleValue]. The value 0 is [zero] until it is
// known whether it means an absent key. If keys hold integers, a value is its own ID.
func (b *builder) value(text []byte) uint64 {
	text = normalizeBool(normalizeNumber(text))
	word, nothing := table.NullWord(text)
	switch {
	case absent(text) || b.opts.Initial != "" && string(text) == b.opts.Initial:
		if absent(text) {
			text = []byte("nil")
		}
		b.addAbsentText(text)
		return bench.IdleValue
	case b.numeric:
		if n, err := strconv.ParseInt(string(text), 10, 64); err == nil {
			return uint64(n)
		}
	case len(text) == 1 && text[0] == '0':
		b.sawZero = true
		return zero
	case nothing:
		v := b.values.id(text)
		if b.nulls == nil {
			b.nulls, b.wroteNull = map[uint64]string{}, map[uint64]bool{}
		}
		b.nulls[v] = word
		return v
	}
	return b.values.id(text)
}

// normalizeBool lowercases TRUE, True, FALSE and False, as written by spreadsheets and Python.
func normalizeBool(text []byte) []byte {
	switch string(text) {
	case "TRUE", "True":
		return []byte("true")
	case "FALSE", "False":
		return []byte("false")
	}
	return text
}

// writtenValue returns the ID of a value that is written.
func (b *builder) writtenValue(text []byte) uint64 {
	v := b.value(text)
	b.wroteZero = b.wroteZero || v == zero
	if _, nothing := b.nulls[v]; nothing {
		b.wroteNull[v] = true
	}
	return v
}
