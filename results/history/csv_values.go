package history

import (
	"bytes"
	"fmt"

	"nines/bench"
	"nines/internal/table"
)

// parseOperands parses the operation's key, argument and result.
func (r *row) parseOperands(s *bench.Sample) (ok bool) {
	if s.Kind == bench.Transact && (s.Outcome != bench.Dropped || len(r.cells[colArg]) > 0) {
		return r.transaction(s)
	}
	for _, column := range []int{colKey, colArg, colResult, colExpect} {
		if table.IsRounded(r.cells[column]) {
			return r.errorf(column, "%s: a spreadsheet has rounded it, so distinct values may have been merged; format the column as text, and save the file again", r.cells[column])
		}
	}
	if r.comma {
		r.fixDecimalCommas(s.Kind)
	}
	s.Key = r.keys.id(r.cells[colKey])
	if len(r.cells[colKey]) == 0 {
		return r.errorf(colKey, "the cell is empty: want the operation's key")
	}
	arg, result := r.cells[colArg], r.cells[colResult]
	switch s.Kind {
	case bench.Read:
		if _, nothing := table.NullWord(arg); len(arg) > 0 && !nothing && !absent(arg) {
			return r.errorf(colArg, "%s: a read has no argument; put the value that it returned in %s", table.Quote(arg), r.column(colResult))
		}
		if s.Outcome == bench.OK {
			s.Result = r.value(result)
		}
	case bench.Write:
		if len(arg) == 0 {
			return r.errorf(colArg, "the cell is empty: want the value that was written")
		}
		s.Arg = r.writtenValue(arg)
	case bench.CAS:
		return r.parseCAS(s, arg, result)
	case bench.Receive, bench.Watch:
		return r.parseWatcher(s)
	}
	return true
}

// fixDecimalCommas turns decimal commas, as in 8,0, into points. It skips a cas argument in which the
// comma may separate the old and new values.
func (r *row) fixDecimalCommas(kind bench.Kind) {
	for _, column := range []int{colKey, colArg, colResult, colExpect} {
		cell := r.cells[column]
		whole, part, ok := bytes.Cut(cell, []byte(","))
		if ok && table.Digits(bytes.TrimPrefix(whole, []byte("-"))) && table.Digits(part) && (column != colArg || kind != bench.CAS || len(r.cells[colExpect]) > 0) {
			r.cells[column] = bytes.Replace(cell, []byte(","), []byte("."), 1)
		}
	}
}

// parseCAS parses a compare-and-swap. If its outcome is ok and its result is empty or "true", it
// swapped. If the result is "false", it found another value, which is unknown.
func (r *row) parseCAS(s *bench.Sample, arg, result []byte) (ok bool) {
	from, to := r.cells[colExpect], arg
	if len(from) == 0 {
		if from, to, ok = splitPair(arg); !ok {
			return r.errorf(colArg, "%s does not give the old and new values of a cas: want both, such as [1 2], or the old value in the column expect", table.Quote(arg))
		}
	}
	if acquires := bytes.EqualFold(r.cells[colKind], []byte(acquire)); acquires || bytes.EqualFold(r.cells[colKind], []byte(release)) {
		if err := r.checkLockValue(to, acquires); err != nil {
			return r.errorf(colArg, "%v", err)
		}
	}
	s.Expect, s.Arg = r.value(from), r.writtenValue(to)
	switch {
	case s.Outcome != bench.OK:
	case len(result) == 0 || bytes.EqualFold(result, []byte("true")):
		s.Result = s.Expect
	case bytes.EqualFold(result, []byte("false")):
		s.Result = bench.Mismatch
	default:
		s.Result = r.value(result)
	}
	return true
}

// checkLockValue checks that the new value of a lock operation matches its kind: odd for acquire, even for
// release.
func (r *row) checkLockValue(to []byte, acquires bool) error {
	if n, ok := parseUint(to); !ok || n == 0 || n >= zero || bench.Held(n) != acquires {
		return fmt.Errorf("%s is not a valid new value for this lock operation: want an odd number (the fencing token) to acquire a lock, and an even number above 0 to release it", table.Quote(to))
	}
	return r.setObject(bench.Locks)
}

// splitPair splits "[a b]", "a b", "a,b", "a->b" or "a:b" into two values, each of which may be quoted. The
// colon is tried last, because a value may contain one.
func splitPair(text []byte) (a, b []byte, ok bool) {
	text = bytes.Trim(text, "[]() ")
	for _, between := range []string{"->", ",", " ", ":"} {
		if a, b, ok = bytes.Cut(text, []byte(between)); !ok {
			continue
		}
		a, b = bytes.TrimSpace(a), bytes.TrimSpace(b)
		if between == ":" && bytes.IndexByte(b, ':') >= 0 {
			return nil, nil, false
		}
		return unquoted(a), unquoted(b), len(a) > 0 && len(b) > 0
	}
	return nil, nil, false
}

func unquoted(text []byte) []byte {
	if n := len(text); n > 1 && text[0] == '"' && text[n-1] == '"' {
		return text[1 : n-1]
	}
	return text
}
