package explore

import (
	"cmp"
	"math/rand/v2"
	"slices"
)

// kindsPerSurvey keeps a trial of a survey about as long as the others.
const kindsPerSurvey = 6

// survey returns the kinds of fault for each of the trials that follow the classic ones. Together they have every kind, so
// that a short search leaves none to chance. An operation has a trial of its own, and so do the faults of the holder.
func (s *Space) survey(seed uint64) (trials [][]string) {
	if s.options.Plain {
		return nil
	}
	kinds := s.injectable()
	rand.New(rand.NewPCG(seed, 0)).Shuffle(len(kinds), func(i, j int) { kinds[i], kinds[j] = kinds[j], kinds[i] })
	slices.SortStableFunc(kinds, func(a, b string) int { return cmp.Compare(s.sizeFor(a), s.sizeFor(b)) })
	trials = slices.Collect(slices.Chunk(kinds, kindsPerSurvey))
	for _, kind := range s.operations() {
		if !slices.Contains(kinds, kind) {
			trials = append(trials, []string{kind})
		}
	}
	if kinds := s.holderKinds(); len(kinds) > 0 {
		trials = append(trials, kinds)
	}
	return trials
}

// sizeFor returns the smallest cluster that a kind applies to.
func (s *Space) sizeFor(kind string) int {
	return s.sizes[slices.IndexFunc(s.sizes, func(n int) bool { return n >= templateOf(kind).MinNodes })]
}

// injectInTurn draws a trial of a survey. Its faults do not overlap, because one could keep another from taking effect.
func (g *generator) injectInTurn(p *Plan, kinds []string) {
	if !slices.Contains(g.injectable(), kinds[0]) {
		g.maintain(p, kinds[0], true)
		return
	}
	const draws = 20 // some arguments are refused, such as a list of no links
	g.Spare = true
	g.window = 0
	for _, kind := range kinds {
		at := g.window + g.brief(1, 2)
		g.Length = g.brief(1.5, 3)
		g.window = at + g.Length
		p.Duration = g.window + g.tail()
		before := len(p.Faults)
		for i := 0; i < draws && len(p.Faults) == before; i++ {
			g.add(p, Fault{At: at, For: g.Length, Parts: []string{g.fault(templateOf(kind))}})
		}
	}
	g.load(p, loadStyle{keys: someKeys, busy: true})
	g.settings(p)
}
