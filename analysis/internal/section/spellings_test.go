package section

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/internal/view"
	"nines/internal/test/testenv"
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
