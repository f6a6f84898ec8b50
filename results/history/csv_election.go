package history

import (
	"strconv"

	"nines/bench"
	"nines/internal/table"
	"nines/results"
)

// A history of an election has the rows campaign and resign, and further columns for [bench.Sample.Token] and
// [bench.Sample.Revision].

// isBelief reports whether a sample is a campaign or a resign. A contender records these itself, so they have no node.
func isBelief(s *bench.Sample) bool { return s.Kind == bench.Campaign || s.Kind == bench.Resign }

// hasNode reports whether an operation involved the node that its sample names.
func (h *History) hasNode(s *bench.Sample) bool {
	return !isBelief(s) && results.KindOf(&h.Facts).NodeOf(s) != bench.NoNode
}

func appendToken(b []byte, s *bench.Sample) []byte {
	if token := s.Token(); token != 0 {
		return strconv.AppendUint(b, uint64(token), 10)
	}
	return b
}

// parseToken parses the column token, if the row belongs to an election.
func (r *row) parseToken(s *bench.Sample) (ok bool) {
	cell := r.cells[colToken]
	ofContender := isBelief(s)
	guarded := s.Kind == bench.Write && r.object == bench.Election && len(cell) > 0
	if !ofContender && !guarded {
		return true
	}
	if err := r.setObject(bench.Election); err != nil {
		return r.errorf(colKind, "%v", err)
	}
	if ofContender {
		s.Class = bench.Contender
	}
	token, ok := parseUint(cell)
	if !ok || token == 0 {
		return r.errorf(colToken, "%s is not a fencing token: want a number above 0 that increases with each election", table.Quote(cell))
	}
	s.SetToken(bench.Token(token))
	return true
}
