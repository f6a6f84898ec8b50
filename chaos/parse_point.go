package chaos

import (
	"slices"
	"strings"

	"nines/bench"
)

// pointFault parses at(point, faults).
func (p *parser) pointFault() (Fault, error) {
	k := &failpointKind
	p.advance()
	if err := p.expect("(", k); err != nil {
		return nil, err
	}
	t := p.tok
	if t.kind != word {
		return nil, p.fail(t.pos, "found %s instead of a failpoint: want %s, where P is one of %s",
			t, k.usage(), strings.Join(pointNames(), ", "))
	}
	if !slices.Contains(pointNames(), t.text) {
		return nil, p.fail(t.pos, "%w", bench.UnknownName("failpoint", t.text, pointNames()))
	}
	p.advance()
	if err := p.expect(",", k); err != nil {
		return nil, err
	}
	p.inPoint = true
	strike, err := p.together()
	if err != nil {
		return nil, err
	}
	return &pointFault{point: t.text, inner: strike}, p.expect(")", k)
}
