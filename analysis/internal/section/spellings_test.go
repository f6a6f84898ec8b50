package section

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/internal/view"
	"nines/bench"
	"nines/internal/testenv"
	"nines/results/measure/nodestate"
)

// A speller writes one of the equivalent forms of each part of a scenario.
type speller struct{ *rand.Rand }

func (s speller) pick(forms ...string) string { return forms[s.IntN(len(forms))] }

func (s speller) anyOrder(separator string, parts ...string) string {
	s.Shuffle(len(parts), func(i, j int) { parts[i], parts[j] = parts[j], parts[i] })
	return strings.Join(parts, s.pick("", " ")+separator+s.pick(" ", "  "))
}

func (s speller) ms(n int) string {
	d := time.Duration(n) * time.Millisecond
	return s.pick(d.String(), fmt.Sprintf("%dms", n), fmt.Sprintf("%gs", float64(n)/1000), fmt.Sprintf("%dus", n*1000))
}

func (s speller) call(name string, args ...string) string {
	pad := s.pick("", " ")
	return name + "(" + pad + strings.Join(args, s.pick(",", ", ")) + pad + ")"
}

func (s speller) step(at, length int, fault string) string {
	return "{" + s.anyOrder(",", "at: "+s.ms(at), "for: "+s.ms(length), fmt.Sprintf("fault: %q", fault)) + "}"
}

// scenario returns a sweep of election timeouts. The seed decides what happens in it, and the speller only how that
// is written. Node n1 leads until the first fault.
func (s speller) scenario(seed uint64) string {
	meaning := speller{rand.New(rand.NewPCG(seed, 0))}
	kind := []string{"crash", "kill", "host-down", "stop"}[seed%4]
	stop := s.call(kind, s.pick("leader", "n1", "node 1", "{n1}"))
	delay := s.call("delay", s.pick("n2", "node 2")+s.pick("->", " -> ")+"n3", s.ms(1+meaning.IntN(3)))
	slowDisks := s.call("slow-sync", "{"+s.anyOrder(",", "n2", "n3")+"}", s.ms(1))
	steps := s.anyOrder(",",
		s.step(1000, 2000, stop+s.pick("+", " + ")+meaning.anyOrder("+", delay, slowDisks)),
		s.step(5000, 50+meaning.IntN(500), s.call("partition", s.anyOrder("|", "leader", "rest"))),
		s.step(8000, 2000, s.call("crash", "leader")),
	)
	return fmt.Sprintf("systems: [%s]\nseed: %d\nleader: n1\nduration: %s\nfaults: [%s]\n%s",
		meaning.pick("raft", "paxos", "omnipaxos"), seed, s.ms(12_000), steps, twoTimeouts)
}

// reverseParts rewrites a record as if the parts of each fault had been written in the opposite order. Running them in
// that order would not give identical times, because the parts are injected and healed in turn.
func reverseParts(in *analysis.Input) {
	for i := range in.Faults {
		f := &in.Faults[i]
		parts := strings.Split(f.Fault, " + ")
		slices.Reverse(parts)
		f.Fault = strings.Join(parts, " + ")
		f.Nodes = slices.Clone(f.Nodes)
		slices.Reverse(f.Nodes)
		slices.Reverse(f.Targets)
		slices.Reverse(f.Parts)
	}
}

var stepLabel = regexp.MustCompile(`\b(Fault [A-Z]|during \d+)\b`)

// content lists the headline and every cell and note of a report, without their order. It replaces the name of each
// fault by its time, and leaves out the two columns that quote a fault's parts.
func content(r *Report) (lines []string) {
	var names []string
	for _, e := range r.Summaries[0].Episodes {
		name := fmt.Sprintf("the fault at %.0f s", e.Start/1000)
		names = append(names, e.Fault, name, view.FaultWords(e.Fault), name)
	}
	replacer := strings.NewReplacer(names...)
	add := func(parts ...any) {
		lines = append(lines, stepLabel.ReplaceAllString(replacer.Replace(fmt.Sprintln(parts...)), ""))
	}
	summary := r.Summary()
	for _, m := range summary.Headline {
		add(m.Label, m.Text)
	}
	for _, p := range append(r.Parts(Markdown), Part{Tables: summary.Tables}) {
		for _, t := range p.Tables {
			for _, note := range t.Notes {
				add(p.Title, t.Title, note)
			}
			for _, row := range t.Rows {
				var keys []string
				for _, c := range row[:t.Keys] {
					keys = append(keys, c.Text)
				}
				for i, c := range row {
					if heading := t.Columns[i].Heading; heading != "nodes" && heading != "evidence" {
						add(p.Title, t.Title, keys, heading, describeCell(c))
					}
				}
			}
		}
	}
	slices.Sort(lines)
	return lines
}

func describeCell(c Cell) string {
	if v := c.Value; v != nil {
		return fmt.Sprintf("%.9g %.9g %.9g %t %d", v.Estimate, v.Lo, v.Hi, v.Censored, v.Validity.Status)
	}
	return c.Text
}

func TestEquivalentSpellingsGiveTheSameReport(t *testing.T) {
	for seed := range testenv.SeedRange(6, 400) {
		s := speller{rand.New(rand.NewPCG(seed, 1))}
		one := s.scenario(seed)
		other := s.scenario(seed)
		r := simulate(t, one)
		if len(timeoutAdvice(r)) != 1 {
			t.Fatalf("seed %d: no advice for\n%s", seed, one)
		}
		want := content(r)
		got := content(simulate(t, other, reverseParts))
		if !slices.Equal(got, want) {
			t.Fatalf("seed %d:\n%s\nalone has\n%s\n%s\nalone has\n%s", seed, one, onlyIn(want, got), other, onlyIn(got, want))
		}
	}
}

// onlyIn returns the first few lines of a that b lacks.
func onlyIn(a, b []string) string {
	own := slices.DeleteFunc(slices.Clone(a), func(line string) bool { return slices.Contains(b, line) })
	return strings.Join(own[:min(10, len(own))], "")
}

// respell rewrites a record as if its fault had been written in another way that selects the same nodes. Running that
// spelling would draw other random numbers. An old record has no parts, so that the analysis must derive them.
func respell(target, other string, decorate func(string) (fault, picked string), old bool) func(*analysis.Input) {
	return func(in *analysis.Input) {
		for i := range in.Faults {
			f := &in.Faults[i]
			f.Fault, f.Picked = decorate(strings.Replace(f.Fault, target, other, 1))
			f.Targets[0].Name = other
			if old {
				f.Parts = nil
			}
		}
	}
}

// crashAsPause rewrites the record of a crash as that of a pause.
func crashAsPause(in *analysis.Input) {
	f := &in.Faults[0]
	f.Fault, f.Down = strings.Replace(f.Fault, "crash", "pause", 1), nil
	f.Parts[0].Kind, f.Parts[0].Effect = "pause", bench.EffectPaused
}

// episodeValues returns the episodes of a report without the fields that quote their fault.
func episodeValues(t *testing.T, r *Report) string {
	t.Helper()
	episodes := slices.Clone(r.Summaries[0].Episodes)
	for i := range episodes {
		e := &episodes[i]
		e.Fault, e.Targets, e.Evidence = "", "", ""
		e.Effect = &nodestate.Remainder{Groups: e.Effect.Groups}
	}
	text, err := json.MarshalIndent([]any{episodes, r.Summaries[0].Verdict}, "", " ")
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestDecoratedFaultsGiveTheSameValues(t *testing.T) {
	decorations := []func(string) (string, string){
		func(f string) (string, string) { return f + ` + mark("drill")`, "" },
		func(f string) (string, string) { return `mark("kill(all), then \"more\"") + ` + f, "" },
		func(f string) (string, string) { return "one-of(delay(all, 1ms), " + f + ")", f },
	}
	for seed := range testenv.SeedRange(10, 200) {
		s := speller{rand.New(rand.NewPCG(seed, 2))}
		kind := []string{"pause", "crash", "isolate", "kill", "stall"}[seed%5]
		target, other := "leader", s.pick("leader(s1)", "random(1)", "with-leader(1)", "n1")
		if seed/5%2 == 1 {
			target, other = "{n1, n2}", s.pick("majority", "random(2)", "with-leader(2)")
		}
		scenario := func(fault string) string {
			return fmt.Sprintf("systems: [raft]\nseed: %d\nleader: n1\nduration: 6s\nfaults: [%s]\n", seed, s.step(1000, 2500, fault))
		}
		plain, edit := kind+"("+target+")", func(*analysis.Input) {}
		if kind == "pause" {
			plain, edit = "crash("+target+")", crashAsPause
		}
		want := episodeValues(t, simulate(t, scenario(plain), edit))
		for name, r := range map[string]*Report{
			"with a mark":  simulate(t, scenario(plain+` + mark("drill")`), edit),
			"as recorded":  simulate(t, scenario(plain), edit, respell(target, other, decorations[s.IntN(len(decorations))], false)),
			"as old files": simulate(t, scenario(plain), edit, respell(target, other, decorations[s.IntN(len(decorations))], true)),
		} {
			if got := episodeValues(t, r); got != want {
				a, b := strings.SplitAfter(got, "\n"), strings.SplitAfter(want, "\n")
				t.Errorf("seed %d, %s: %s has\n%s\nand %s has\n%s", seed, name, r.Summaries[0].Episodes[0].Fault, onlyIn(a, b), plain, onlyIn(b, a))
			}
		}
	}
}
