package nodestate

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"nines/bench"
	"nines/internal/testenv"
)

const ticks = 40

// A schedule is a random record, with what was true in each nanosecond. Everything begins at an even time and ends at
// an odd one, so that no two periods only touch.
type schedule struct {
	Record
	has [ticks][conditions]map[string]bool
	cut [ticks]map[[2]string]bool
}

func nodeNames(n int) (names []string) {
	for i := range n {
		names = append(names, fmt.Sprint("n", i+1))
	}
	return names
}

func newSchedule(r *rand.Rand) *schedule {
	s := &schedule{Nodes: nodeNames(1 + r.IntN(6))}
	for at := range ticks {
		s.cut[at] = map[[2]string]bool{}
		for c := range s.has[at] {
			s.has[at][c] = map[string]bool{}
		}
	}
	for range r.IntN(6) {
		s.addFault(r)
	}
	for _, node := range s.Nodes {
		if r.IntN(5) == 0 {
			s.addExit(r, node)
		}
	}
	r.Shuffle(len(s.Events), func(i, j int) { s.Events[i], s.Events[j] = s.Events[j], s.Events[i] })
	return s
}

func drawPeriod(r *rand.Rand) Period {
	from := time.Duration(2 * r.IntN(ticks/2))
	return Period{from, from + time.Duration(1+2*r.IntN(ticks/3))}
}

func (s *schedule) mark(c Condition, node string, from, to time.Duration) {
	for at := from; at < min(to, ticks); at++ {
		s.has[at][c][node] = true
	}
}

func (s *schedule) addFault(r *rand.Rand) {
	effects := []bench.FaultEffect{
		bench.EffectStopped, bench.EffectPaused, bench.EffectDegraded, bench.EffectUnsteady, bench.EffectUnknown, bench.EffectCutOff, bench.EffectUnharmed,
	}
	names := append(slices.Clone(s.Nodes), "spare")
	var f bench.Interval
	for range 1 + r.IntN(2) {
		node, p := names[r.IntN(len(names))], drawPeriod(r)
		part := bench.FaultPart{Nodes: []string{node}, Effect: effects[r.IntN(len(effects))], From: p.From, To: p.To}
		part.End = part.To + time.Duration(2*r.IntN(3))
		f.Parts = append(f.Parts, part)
		switch part.Effect {
		case bench.EffectCutOff, bench.EffectUnharmed:
			continue
		case bench.EffectStopped:
			s.mark(Down, node, p.From, p.To)
		case bench.EffectPaused:
			s.mark(Paused, node, p.From, p.To)
		}
		s.mark(Degraded, node, p.From, part.End)
	}
	for range r.IntN(3) {
		p := drawPeriod(r)
		c := bench.Cut{From: p.From, To: p.To}
		for range r.IntN(4 * len(names)) {
			l := [2]string{names[r.IntN(len(names))], names[r.IntN(len(names))]}
			c.Links = append(c.Links, l)
			for at := p.From; at < min(p.To, ticks); at++ {
				s.cut[at][l] = l[0] != l[1]
			}
		}
		f.Cuts = append(f.Cuts, c)
	}
	s.Faults = append(s.Faults, f)
}

func (s *schedule) addExit(r *rand.Rand, node string) {
	p := drawPeriod(r)
	ends := []bench.EventKind{bench.EventKilled, bench.EventFailed, bench.EventLeft}
	returns := []bench.EventKind{bench.EventRestarted, bench.EventJoined, bench.EventLeader, bench.EventFollows}
	noticed := time.Duration(r.Int64N(int64(p.To - p.From)))
	s.Events = append(s.Events, bench.Event{Node: node, Kind: ends[r.IntN(len(ends))], At: p.From + noticed, Within: noticed})
	if r.IntN(4) == 0 {
		p.To = bench.Never
	} else {
		s.Events = append(s.Events, bench.Event{Node: node, Kind: returns[r.IntN(len(returns))], At: p.To})
	}
	s.mark(Down, node, p.From, p.To)
}

// truth returns what held in every nanosecond of a period, or else in any.
func (s *schedule) truth(from, to time.Duration, every bool) State {
	holds := func(test func(at time.Duration) bool) bool {
		count := time.Duration(0)
		for at := from; at < to; at++ {
			if test(at) {
				count++
			}
		}
		return count == to-from || count > 0 && !every
	}
	want := State{nodes: s.Nodes, conditions: make([]Condition, len(s.Nodes))}
	for i, node := range s.Nodes {
		for _, c := range []Condition{Degraded, Paused, Down} {
			if holds(func(at time.Duration) bool { return s.has[at][c][node] }) {
				want.conditions[i] = c
			}
		}
		for _, other := range s.Nodes {
			want.cut = append(want.cut, holds(func(at time.Duration) bool { return s.cut[at][[2]string{node, other}] }))
		}
	}
	return want
}

func equal(a, b State) bool {
	return slices.Equal(a.conditions, b.conditions) && slices.Equal(a.cut, b.cut)
}

func TestTimelineAgreesWithEachInstant(t *testing.T) {
	for seed := range testenv.SeedRange(300, 10000) {
		r := rand.New(rand.NewPCG(seed, 0))
		s := newSchedule(r)
		timeline := New(s.Record)
		moments, linkChanges := timeline.Moments(0, ticks), timeline.LinkChanges(0, ticks)
		var before State
		for from := range time.Duration(ticks) {
			to := from + 1 + time.Duration(r.Int64N(int64(ticks-from)))
			now := s.truth(from, from+1, true)
			for name, c := range map[string]struct{ got, want State }{
				"At":         {timeline.At(from), now},
				"Throughout": {timeline.Throughout(from, to), s.truth(from, to, true)},
				"Sometime":   {timeline.Sometime(from, to), s.truth(from, to, false)},
			} {
				if !equal(c.got, c.want) {
					t.Fatalf("seed %d: %s of [%d, %d) is %v, want %v", seed, name, from, to, c.got, c.want)
				}
			}
			if !equal(before, now) && !slices.Contains(moments, from) {
				t.Fatalf("seed %d: the moments %v lack %d", seed, moments, from)
			}
			if from > 0 && !slices.Equal(before.cut, now.cut) && !slices.Contains(linkChanges, from) {
				t.Fatalf("seed %d: the changes of links %v lack %d", seed, linkChanges, from)
			}
			before = now
		}
	}
}

// paths returns between which running nodes there is a path, by the algorithm of Floyd and Warshall.
func paths(s State, linked func(a, b int) bool) map[[2]string]bool {
	found := map[[2]string]bool{}
	for a, from := range s.nodes {
		for b, to := range s.nodes {
			found[[2]string{from, to}] = s.conditions[a] < Paused && s.conditions[b] < Paused && linked(a, b)
		}
	}
	for _, via := range s.nodes {
		for l := range found {
			found[l] = found[l] || found[[2]string{l[0], via}] && found[[2]string{via, l[1]}]
		}
	}
	return found
}

func TestSetsAgreeWithAllPaths(t *testing.T) {
	for seed := range testenv.SeedRange(1000, 20000) {
		s := newSchedule(rand.New(rand.NewPCG(seed, 0))).truth(ticks/2, ticks/2+3, false)
		for name, c := range map[string]struct {
			sets  [][]string
			paths map[[2]string]bool
		}{
			"sides":   {s.Sides(), paths(s, func(a, b int) bool { return !s.Cut(a, b) })},
			"islands": {s.Islands(), paths(s, func(a, b int) bool { return !s.Cut(a, b) || !s.Cut(b, a) })},
		} {
			if all := slices.Sorted(slices.Values(slices.Concat(c.sets...))); !slices.Equal(all, s.Running()) {
				t.Fatalf("seed %d: the %s %v do not divide %v", seed, name, c.sets, s.Running())
			}
			for l, there := range c.paths {
				together := slices.ContainsFunc(c.sets, func(set []string) bool { return slices.Contains(set, l[0]) && slices.Contains(set, l[1]) })
				if together != (there && c.paths[[2]string{l[1], l[0]}]) {
					t.Fatalf("seed %d: the %s %v are wrong about %v in %v", seed, name, c.sets, l, s)
				}
			}
		}
	}
}

func TestCliqueAndHubAgreeWithAllSubsets(t *testing.T) {
	for seed := range testenv.SeedRange(1000, 20000) {
		r := rand.New(rand.NewPCG(seed, 0))
		s := newSchedule(r).truth(ticks/2, ticks/2+1, false)
		need := r.IntN(len(s.nodes) + 1)
		enough := func(nodes []string) bool { return len(nodes) >= need }
		var clique []string
		hub := len(s.nodes)
		for set := 1; set < 1<<len(s.nodes); set++ {
			var members, centers []int
			for i := range s.nodes {
				if set>>i&1 == 1 {
					members = append(members, i)
				}
			}
			if len(members) < need || slices.ContainsFunc(members, func(a int) bool { return s.conditions[a] != Healthy }) {
				continue
			}
			for _, a := range members {
				if !slices.ContainsFunc(members, func(b int) bool { return s.Cut(a, b) || s.Cut(b, a) }) {
					centers = append(centers, a)
					hub = min(hub, a)
				}
			}
			if len(centers) == len(members) {
				clique = s.names(members)
			}
		}
		if got := s.Clique(enough); !slices.Equal(got, clique) {
			t.Fatalf("seed %d: the clique of %d is %v, want %v in %v", seed, need, got, clique, s)
		}
		if got, want := s.Hub(enough), slices.Concat(s.nodes, []string{""})[hub]; got != want {
			t.Fatalf("seed %d: the hub of %d is %q, want %q in %v", seed, need, got, want, s)
		}
	}
}

func TestDuring(t *testing.T) {
	n1 := []string{"n1"}
	paused := func(from, to time.Duration, origin bench.FaultOrigin) bench.FaultPart {
		return bench.FaultPart{Nodes: n1, Effect: bench.EffectPaused, Origin: origin, From: from, To: to, End: to}
	}
	for name, c := range map[string]struct {
		fault bench.Interval
		want  string
	}{
		"a pause":             {bench.Interval{Fault: "pause(n1)", Nodes: n1, HealFrom: 9}, "[[n2 n3]]"},
		"a throttle":          {bench.Interval{Fault: "throttle(n1, 0.01)", Nodes: n1, HealFrom: 9}, "[[n1 n2 n3]]"},
		"an annotated pause":  {bench.Interval{Fault: `pause(n1) + mark("drill")`, Nodes: n1, HealFrom: 9}, "[[n2 n3]]"},
		"an imported stop":    {bench.Interval{Fault: "reboot", Nodes: n1, Down: n1, HealFrom: bench.Never}, "[[n2 n3]]"},
		"never healed":        {bench.Interval{Fault: "kill(n1)", Nodes: n1, Down: n1}, "[[n2 n3]]"},
		"an older partition":  {bench.Interval{Sides: [][]string{n1, {"n2", "n3"}}, HealFrom: 9}, "[[n1] [n2 n3]]"},
		"not applicable":      {bench.Interval{NA: "no links", Sides: [][]string{n1, {"n2", "n3"}}, HealFrom: 9}, "[[n1 n2 n3]]"},
		"a slow replacement":  {bench.Interval{Parts: []bench.FaultPart{{Kind: "replace", Nodes: n1, Effect: bench.EffectStopped, To: 9}}, HealFrom: 9}, "[[n1 n2 n3]]"},
		"healed in between":   {bench.Interval{Parts: []bench.FaultPart{paused(1, 5, ""), paused(5, 9, "")}, HealFrom: 9}, "[[n1 n2 n3]]"},
		"only in preparation": {bench.Interval{Parts: []bench.FaultPart{paused(0, 9, bench.OriginPreparatory)}, HealFrom: 9}, "[[n1 n2 n3]]"},
	} {
		c.fault.Start = 1
		if got := fmt.Sprint(During(nodeNames(3), &c.fault).Sides()); got != c.want {
			t.Errorf("%s: the sides are %s, want %s", name, got, c.want)
		}
	}
}

// In virtual time, a node can restart in the instant in which it stops.
func TestStopOfNoLength(t *testing.T) {
	events := []bench.Event{{At: 5, Node: "n1", Kind: bench.EventKilled}, {At: 5, Node: "n1", Kind: bench.EventRestarted}}
	timeline := New(Record{Nodes: nodeNames(1), Events: events})
	if around, after := timeline.Sometime(4, 6).Absent(), timeline.Sometime(5, 9).Absent(); len(around) != 1 || after != nil {
		t.Errorf("absent around the restart: %v, and from then on: %v", around, after)
	}
}

func TestInconsistentRecordsBreakNoInvariant(t *testing.T) {
	for seed := range testenv.SeedRange(300, 10000) {
		r := rand.New(rand.NewPCG(seed, 0))
		s := newSchedule(r)
		anyTime := func() time.Duration { return []time.Duration{-1, 0, 1, 2, bench.Never}[r.IntN(5)] }
		for _, f := range s.Faults {
			f.Parts[0].From, f.Parts[0].To, f.Parts[0].End = anyTime(), anyTime(), anyTime()
			for i := range f.Cuts {
				f.Cuts[i].To = anyTime()
			}
		}
		for i := range s.Events {
			s.Events[i].At, s.Events[i].Within = anyTime(), anyTime()
		}
		if err := New(s.Record).check(); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
	}
}

func TestCheckFindsBrokenInvariants(t *testing.T) {
	for name, damage := range map[string]func(*Timeline){
		"a missing track":    func(t *Timeline) { t.periods[Paused] = nil },
		"a period of health": func(t *Timeline) { t.periods[Healthy][0] = track{{1, 2}} },
		"a reversed period":  func(t *Timeline) { t.periods[Down][0] = track{{2, 1}} },
		"overlapping cuts":   func(t *Timeline) { t.cuts[link{0, 1}] = track{{1, 3}, {2, 4}} },
		"a link to itself":   func(t *Timeline) { t.cuts[link{1, 1}] = track{{1, 2}} },
		"a stop while up":    func(t *Timeline) { t.stops = []Stop{{Period: Period{1, 2}, Node: "n1"}} },
	} {
		timeline := New(Record{Nodes: nodeNames(2)})
		damage(timeline)
		if timeline.check() == nil {
			t.Errorf("%s was not found", name)
		}
	}
}

// BenchmarkTimeline builds the timeline of five nodes, and visits each of its states.
func BenchmarkTimeline(b *testing.B) {
	for _, faults := range []int{1000, 10000} {
		r := Record{Nodes: nodeNames(5)}
		for i := range faults {
			at, node := time.Duration(i)*time.Second, r.Nodes[i%5:i%5+1]
			cut := bench.Cut{From: at, To: at + time.Millisecond, Links: [][2]string{{node[0], r.Nodes[(i+1)%5]}}}
			part := bench.FaultPart{Nodes: node, Effect: bench.EffectStopped, From: at, To: cut.To, End: cut.To}
			r.Faults = append(r.Faults, bench.Interval{Parts: []bench.FaultPart{part}, Cuts: []bench.Cut{cut}})
		}
		b.Run(fmt.Sprint("faults=", faults), func(b *testing.B) {
			for b.Loop() {
				timeline := New(r)
				for _, at := range timeline.Moments(0, bench.Never) {
					timeline.At(at)
				}
			}
		})
	}
}
