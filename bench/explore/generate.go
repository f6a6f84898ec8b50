package explore

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"nines/bench"
	"nines/bench/run/setup"
	"nines/bench/scenario"
	"nines/chaos"
)

// A generator draws one plan.
type generator struct {
	chaos.Draw
	*Space
	enabled []*template   // the kinds of fault in this trial
	window  time.Duration // the time in which faults begin and end

	clientTimeout time.Duration // set once the load has been drawn
}

// Plan returns trial n of the search with a seed. It depends on nothing else, so searches with different
// seeds share nothing, and a search can resume at any trial.
func (s *Space) Plan(seed, n uint64) Plan {
	var p Plan
	simple := s.simpleTrials()
	if first := uint64(len(simple)); 0 < n && n <= first {
		p = simple[n-1](s.newGenerator(^seed, ^n))
	} else {
		n -= first // so a search for safety alone has the same schedules
		g := s.newGenerator(seed, n)
		p = g.draw(seed, n)
		g.disturbHolder(&p)
		if s.endsWithProgressCheck(&p, n) {
			g.addProgressCheck(&p)
		}
	}
	s.steadyWrites(&p)
	if p.Rate = s.rate(p.Rate); p.Rate == 0 || s.isGiven("load.ramp", "load.burst", "load.diurnal") {
		p.Quiet, p.Phases = 0, nil
	}
	slices.SortStableFunc(p.Faults, func(a, b Fault) int { return cmp.Compare(a.At, b.At) })
	return p
}

func (s *Space) newGenerator(seed, n uint64) *generator {
	return &generator{Rand: rand.New(rand.NewPCG(seed, n)), Unit: s.unit, Nodes: s.sizes[0], Space: s}
}

func (g *generator) trialSeed() uint64 { return 1 + g.Uint64N(1e6) }

// draw returns schedule n: first the classic ones, then the survey, and then random ones.
func (g *generator) draw(seed, n uint64) Plan {
	s := g.Space
	g.Nodes = s.sizes[max(0, g.IntN(len(s.sizes)+1)-1)] // small clusters are faster
	var classics uint64
	if s.hasMotifs() && s.sizes[0] > 2 {
		classics = classicTrials
	}
	classic := 0 < n && n <= classics
	var surveyed []string
	if classic {
		g.Nodes = s.sizes[0]
	} else if survey := s.survey(seed); classics < n && n-classics <= uint64(len(survey)) {
		surveyed = survey[n-classics-1]
		g.Nodes = s.sizeFor(surveyed[len(surveyed)-1])
	}
	for _, shard := range s.shardsOf(g.Nodes) {
		if len(shard.Nodes) > 0 {
			g.Shards = append(g.Shards, shard.Name)
		}
	}
	if g.window = g.Around(6, 24); !s.Virtual {
		g.window = min(max(g.window, 12*s.unit), 2*s.unit+10*time.Second)
	}
	p := Plan{Seed: g.trialSeed(), Nodes: g.Nodes, Required: s.constants()}
	switch own := rand.New(rand.NewPCG(^seed, n)); { // the other trials are the same whether or not operations are included
	case classic:
		g.classic(&p, n)
	case surveyed != nil && bench.HitsHolder(surveyed[0]):
		g.window = 0
		g.handovers(&p, surveyed, false)
	case surveyed != nil:
		g.injectInTurn(&p, surveyed)
	case own.Float64() < s.operationChance():
		g.maintain(&p, g.Pick(g.operations()...), g.Chance(0.7))
	case own.Float64() < s.handoverChance():
		g.randomHandovers(&p)
	case s.options.Plain:
		g.plain(&p)
	case g.hasRounds() && g.Chance(0.4):
		g.randomRounds().plan(&p)
	case g.canContestVoter() && g.Chance(0.3):
		g.contestVoter(&p)
	case s.hasMotifs() && g.Nodes > 2 && g.Chance(0.5):
		g.combineMotifs(&p)
	case g.commitsAcrossGroups() && g.Chance(0.4):
		g.deposeParticipants(&p)
	default:
		g.enableKinds()
		g.schedule(&p)
		g.vary(&p, g.randomStyle(0.3))
	}
	return p
}

// vary draws what surrounds the faults of a plan.
func (g *generator) vary(p *Plan, style loadStyle) {
	g.load(p, style)
	g.settings(p)
}

// tail returns the time from the end of the last fault to the end of the trial.
func (g *generator) tail() time.Duration {
	if g.Virtual {
		return g.Unit
	}
	return min(4*g.Unit, 2*time.Second)
}

// plain draws faults of any kind at uniformly random times, under a constant load.
func (g *generator) plain(p *Plan) {
	p.Duration, p.Rate, p.Probes = g.window+g.Unit, g.maxRate()/4, 2
	p.Required = append(p.Required, g.workloads[0]...)
	kinds := g.ordinary()
	for range g.window / g.Unit / 2 {
		if t := templateOf(g.Pick(kinds...)); t.Role&chaos.RoleModifier == 0 {
			g.Length = chaos.RoundDuration(g.Unit/10 + time.Duration(g.Int64N(int64(3*g.Unit))))
			g.add(p, Fault{At: g.within(g.window - g.Length), For: g.Length, Parts: []string{g.fault(t)}})
		}
	}
}

// enableKinds picks a few kinds for the trial. Kinds suppress each other's effects, so a trial with all of
// them would find less (swarm testing).
func (g *generator) enableKinds() {
	for range 1 + g.IntN(4) {
		g.enabled = append(g.enabled, g.weighted(func(*template) bool { return true }))
	}
	if added := g.options.Include; len(added) > 0 && g.Chance(0.5) { // the user has a special interest in these
		g.enabled[0] = cmp.Or(g.weighted(func(t *template) bool { return slices.Contains(added, t.name) }), g.enabled[0])
	}
}

// weighted picks a kind of the space that meets a condition, or returns nil.
func (g *generator) weighted(fits func(*template) bool) (picked *template) {
	total := 0
	for _, name := range g.ordinary() {
		if t := templateOf(name); t.Weight > 0 && t.MinNodes <= g.Nodes && fits(t) {
			if total += t.Weight; g.IntN(total) < t.Weight {
				picked = t
			}
		}
	}
	return picked
}

// schedule draws the faults.
func (g *generator) schedule(p *Plan) {
	p.Duration = g.window + g.tail()
	for len(p.Faults) < 3 && g.Chance(0.5) { // slow links and disks widen the windows in which other faults matter
		if t := g.weighted(func(t *template) bool { return t.Role&chaos.RoleSustained != 0 }); t != nil {
			g.Length = g.window
			g.add(p, Fault{For: g.Length, Parts: []string{g.fault(t)}})
		}
	}
	if len(g.traits.Points) == 0 && g.Chance(0.5) {
		g.slowLinks(p, g.linkDelay())
	}
	reconfigured := false
	atPoints := g.has(failpoint) && len(g.traits.Points) > 0 && g.Chance(0.4)
	for range g.Between(1, 16) {
		t := g.enabled[g.IntN(len(g.enabled))]
		if t == nil || reconfigured && t.Role&chaos.RoleMembership != 0 { // two changes of membership could remove a majority
			continue
		}
		reconfigured = reconfigured || t.Role&chaos.RoleMembership != 0
		g.Length = min(g.window/2, g.PickTime(g.Around(0.01, 1), g.Around(0.5, 3), g.Around(2, 8)))
		f := Fault{For: g.Length}
		switch {
		case atPoints && g.Chance(0.6):
			g.Target = g.Pick("coordinator", "coordinator", "participant", g.Node())
			f.Parts = []string{fmt.Sprintf("%s(%s, %s)", failpoint, g.Pick(g.traits.Points...), g.fault(t))}
			g.Target = ""
		case t.Role&chaos.RoleCut != 0 && g.has(readsOnly) && g.Chance(0.2):
			g.Target = "leader"
			f.Parts = []string{g.fault(t), readsOnly + "(leader)"}
			g.Target = ""
		default:
			f.Parts = []string{g.fault(t)}
		}
		if f.At = g.start(p, f.end()); g.Chance(0.2) && t.Role&chaos.RoleMembership == 0 {
			f.Every = chaos.RoundDuration(f.end() - f.At + max(f.For/5, g.Around(0.1, 3)))
		}
		g.add(p, f)
	}
}

// linkDelay draws a latency that is long enough to act within, and too short to cause elections.
func (g *generator) linkDelay() time.Duration { return g.brief(0.03, 0.2) }

// slowLinks delays all messages while faults occur. Without failpoints, only that widens a race that lasts one round trip.
func (g *generator) slowLinks(p *Plan, by time.Duration) {
	if g.has(delay) {
		g.add(p, Fault{For: g.window, Parts: []string{fmt.Sprintf("%s(all, %v)", delay, by)}})
	}
}

// brief is like Around, for times in which requests and messages matter more than timeouts. They do not grow with a long timeout.
func (g *generator) brief(least, most float64) time.Duration {
	shrink := min(1, float64(2*time.Second)/float64(g.Unit))
	return g.Around(least*shrink, most*shrink)
}

// start returns when a fault begins. Half of the faults follow the start or the end of another closely, when
// an election, a restart or a catch-up is under way.
func (g *generator) start(p *Plan, length time.Duration) time.Duration {
	latest := g.window - length
	if len(p.Faults) == 0 || g.Chance(0.5) {
		return g.within(latest)
	}
	other := p.Faults[g.IntN(len(p.Faults))]
	at := g.PickTime(other.At, other.At+other.For) + g.PickTime(0, g.Around(0.005, 0.5), g.Around(0.5, 3))
	if at > latest {
		return g.within(latest)
	}
	return at
}

func (g *generator) fault(t *template) string { return t.name + "(" + t.Args(&g.Draw) + ")" }

// add appends a fault unless a scenario would refuse it, as when its targets overlap.
func (g *generator) add(p *Plan, f Fault) {
	if g.valid(f, p) {
		p.Faults = append(p.Faults, f)
	}
}

// valid reports whether a scenario would accept a fault in a plan.
func (s *Space) valid(f Fault, p *Plan) bool {
	parsed, err := chaos.Parse(f.Text())
	return err == nil && chaos.CheckSharded(parsed, setup.NodeNames(p.Nodes), s.shardsOf(p.Nodes)) == nil &&
		len(chaos.Step{At: f.At, For: f.For, Every: f.Every, Fault: parsed}.Problems(p.Duration)) == 0
}

// settings draws settings that bring rare code into a short trial.
func (g *generator) settings(p *Plan) {
	set := func(path string, value any) {
		p.Optional = append(p.Optional, scenario.Set{Path: path, Value: fmt.Sprint(value)})
	}
	batches := g.Virtual && !g.traits.Service
	if batches && g.Chance(0.5) {
		every := g.Between(5, 200)
		set("batch.snapshot_every", every)
		set("batch.trailing", g.Between(1, every))
	}
	if batches && g.Chance(0.4) {
		set("batch.max_entries", g.Between(1, 4))
	}
	if len(g.snapshots) > 0 && g.Chance(0.5) {
		p.Optional = append(p.Optional, g.snapshots[g.IntN(len(g.snapshots))])
	}
}

func (s *Space) has(kind string) bool { return slices.Contains(s.Kinds, kind) }

func (g *generator) within(d time.Duration) time.Duration {
	return time.Duration(g.Int64N(int64(max(0, d)) + 1)).Truncate(time.Millisecond)
}
