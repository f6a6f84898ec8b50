package sysfile

import (
	"context"
	"strconv"
	"strings"

	yaml "go.yaml.in/yaml/v4"
)

// position parses the check whose match captures how much of the replicated log a node has applied.
func (r *reader) position(f *File, n *yaml.Node) *Check {
	before := r.Wrong()
	c := r.check(f, &Check{Field: "position"}, n, nodeFields())
	if r.Wrong() > before {
		return c
	}
	if pattern, err := compile(c.Match.Text); err != nil || pattern.NumSubexp() < 1 || pattern.NumSubexp() > 2 {
		r.Failf(n, `position: want a match with one or two groups that capture numbers, such as 'applied: (\d+)'`)
	}
	return c
}

// logPosition returns a node's log position, or 0 if it is unknown.
func (s *Server) logPosition(ctx context.Context, n *node) uint64 {
	check := n.position.Load()
	if check == nil || check.match == nil || s.groupOf(n.place.Name) == nil {
		return 0
	}
	_, timeout := check.timing()
	ctx, cancel := withTimeout(ctx, "the position check's timeout", timeout)
	defer cancel()
	output, err := s.run(ctx, check, n.place)
	if err != nil {
		return 0
	}
	return joinPosition(check.match.FindStringSubmatch(output)[1:])
}

// joinPosition converts one number, or two of 32 bits such as an epoch and a counter. It returns 0 for
// anything else.
func joinPosition(numbers []string) (position uint64) {
	for _, text := range numbers {
		bits := 64 / len(numbers)
		n, err := strconv.ParseUint(withoutExponent(text), 10, bits)
		if err != nil {
			return 0
		}
		position = position<<bits | n
	}
	return position
}

// withoutExponent rewrites a floating-point number, such as 1.1e3 from a Prometheus endpoint, in plain digits.
func withoutExponent(text string) string {
	value, err := strconv.ParseFloat(text, 64)
	if err != nil || !strings.ContainsAny(text, ".eE") { // a large integer would lose digits
		return text
	}
	return strconv.FormatFloat(value, 'f', -1, 64)
}
