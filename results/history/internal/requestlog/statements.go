package requestlog

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"nines/bench"
	"nines/internal/humanize"
)

// A statement is one name of --reads or --writes.
type statement struct {
	*pattern
	kind    bench.Kind
	matches map[*operation]bool
}

// statements decide the kinds of the operations that the user named.
type statements struct {
	all []statement
	// conflicts lists the operations that both flags match, by what was decided about them.
	conflicts map[string][]string
}

// A decision is what the statements say about an operation.
type decision struct {
	kind      bench.Kind
	stated    bool
	ambiguous bool // they say both, so that kind is a guess
}

func (k *kinds) statements() *statements {
	s := &statements{conflicts: map[string][]string{}}
	add := func(kind bench.Kind, patterns []pattern) {
		for i := range patterns {
			matches := map[*operation]bool{}
			for j := range k.operations {
				if o := &k.operations[j]; o.isRequest() && matchAny(patterns[i:i+1], o.method, o.label.name, o.url()) {
					matches[o] = true
				}
			}
			s.all = append(s.all, statement{&patterns[i], kind, matches})
		}
	}
	add(bench.Read, k.reads)
	add(bench.Write, k.writes)
	return s
}

// url returns the label without the method.
func (o *operation) url() string {
	first, rest, _ := strings.Cut(o.label.name, " ")
	if rest != "" && strings.EqualFold(first, o.method) {
		return rest
	}
	return o.label.name
}

// decide returns the kind of an operation. If both flags match it, the narrower name is an exception to the other. If
// neither is narrower, the guess is that of the longer name.
func (s *statements) decide(o *operation) (decision, error) {
	matching := slices.DeleteFunc(slices.Clone(s.all), func(st statement) bool { return !st.matches[o] })
	if len(matching) == 0 {
		return decision{}, nil
	}
	slices.SortStableFunc(matching, func(a, b statement) int { return b.length() - a.length() })
	longest := matching[0]
	rivalsOf := func(st statement) []statement {
		return slices.DeleteFunc(slices.Clone(matching), func(other statement) bool { return other.kind == st.kind })
	}
	rivals := rivalsOf(longest)
	if len(rivals) == 0 {
		return decision{kind: longest.kind, stated: true}, nil
	}
	name := quotedName(cmp.Or(o.label.name, o.name()))
	for _, st := range matching {
		own := rivalsOf(st)
		if !slices.ContainsFunc(own, func(rival statement) bool { return !st.isNarrower(rival, o) }) {
			s.addConflict(name, fmt.Sprintf("%v decides, because it is narrower than %v", st, own[0]))
			return decision{kind: st.kind, stated: true}, nil
		}
	}
	if strings.EqualFold(longest.text, rivals[0].text) {
		return decision{}, fmt.Errorf("--reads and --writes both match %s: remove one of the names, or make one more specific", name)
	}
	s.addConflict(name, fmt.Sprintf("neither %v nor %v is narrower, so the kind is a guess until a flag has the whole label", longest, rivals[0]))
	return decision{kind: longest.kind, stated: true, ambiguous: true}, nil
}

func (s *statements) addConflict(name, outcome string) {
	if !slices.Contains(s.conflicts[outcome], name) {
		s.conflicts[outcome] = append(s.conflicts[outcome], name)
	}
}

func (l *Log) noteConflicts(s *statements) {
	for _, outcome := range slices.Sorted(maps.Keys(s.conflicts)) {
		l.note("both --reads and --writes match %s: %s", humanize.Some(s.conflicts[outcome], listedOperations), outcome)
	}
}

// String returns the flag with its value.
func (st statement) String() string { return fmt.Sprintf("--%ss %q", st.kind, st.text) }

// length counts the characters other than wildcards.
func (st statement) length() int { return len(strings.ReplaceAll(st.text, "*", "")) }

// isNarrower reports whether a statement is an exception to another, given an operation that both match. The first
// sign that tells them apart decides.
func (st statement) isNarrower(other statement, o *operation) bool {
	for _, within := range []func(a, b statement) bool{
		func(a, b statement) bool { return b.regexp.MatchString(a.text) },
		statement.matchesOnlyPartOf,
		func(a, _ statement) bool { return strings.EqualFold(a.text, o.label.name) },
		func(a, _ statement) bool { return strings.EqualFold(a.text, o.url()) },
	} {
		if narrower := within(st, other); narrower != within(other, st) {
			return narrower
		}
	}
	return false
}

func (st statement) matchesOnlyPartOf(other statement) bool {
	for o := range st.matches {
		if !other.matches[o] {
			return false
		}
	}
	return len(st.matches) < len(other.matches)
}
