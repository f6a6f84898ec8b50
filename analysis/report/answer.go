package report

import (
	"fmt"
	"slices"
	"strings"

	"nines/analysis"
	"nines/internal/say"
	"nines/results"
)

// headlineOf is that of the run with this manifest. A search for knees goes to where the load is
// too much, for the system or for who makes it: that trials failed a gate there is no warning of
// what it found.
func headlineOf(m results.Manifest, summaries []analysis.Summary) []string {
	lines := headline(summaries)
	if m.Search == nil {
		return lines
	}
	for i, line := range lines {
		if strings.HasPrefix(line, invalidates) {
			failed := len(summaries) - valid(summaries)
			lines[i] = fmt.Sprintf("%d of %s %s", failed, say.Count(len(summaries), "trial"), tooFar)
		}
	}
	return lines
}

// tooFar ends what is said of them in a search.
const tooFar = "failed a gate, mostly where the search went too far. A figure that rests on one is marked."

// invalidates begins what is said of trials that failed a gate.
const invalidates = "INVALID: a gate failed, so do not believe the figures of "

// valid is how many trials passed every gate.
func valid(summaries []analysis.Summary) (n int) {
	for i := range summaries {
		if summaries[i].Valid {
			n++
		}
	}
	return n
}

// headline is the run in one to four sentences: what may be believed.
func headline(summaries []analysis.Summary) []string {
	if len(summaries) == 0 {
		return []string{"No trial is complete: there is nothing to report."}
	}
	if calibrates(summaries) {
		return believed(summaries)
	}
	var illegal, unknown, invalid, gates []string
	for i := range summaries {
		s := &summaries[i]
		switch s.Verdict {
		case analysis.VerdictIllegal:
			illegal = append(illegal, trialName(s)+" ("+strings.Join(checksOf(s, analysis.VerdictIllegal), ", ")+")")
		case analysis.VerdictUnknown:
			unknown = append(unknown, trialName(s)+" ("+strings.Join(checksOf(s, analysis.VerdictUnknown), ", ")+")")
		}
		if failed := besides(s); !s.Valid && len(failed) > 0 {
			invalid, gates = append(invalid, trialName(s)), failed
		}
	}
	if len(invalid) == 1 { // of several the table has them
		invalid[0] += " (" + say.Some(gates, 3) + ")"
	}
	n := len(summaries)
	var out []string
	if len(illegal)+len(unknown)+len(invalid) == 0 {
		out = append(out, say.Count(n, "trial")+": no history was found wrong, and every gate passed. The figures can be believed.")
	}
	for _, g := range []struct {
		says   string
		trials []string
	}{
		{"INCORRECT: a guarantee was broken, which voids the performance of ", illegal},
		{"UNVERIFIED: the checks came to no verdict, which is not a pass, on ", unknown},
		{invalidates, invalid},
	} {
		if len(g.trials) > 0 {
			out = append(out, g.says+say.Some(g.trials, 5)+".")
		}
	}
	if explores(summaries) {
		out = append([]string{agreement(summaries)}, out...)
	}
	if modelled(summaries) {
		out = append(out, modelledNote)
	}
	return append(out, clocks(summaries)...)
}

// modelled reports whether some trial was in virtual time.
func modelled(summaries []analysis.Summary) bool {
	return slices.ContainsFunc(summaries, func(s analysis.Summary) bool { return s.Facts.Virtual })
}

const modelledNote = "MODELLED: in virtual time links, forced writes and timeouts take what the scenario says, and no processor is charged for. " +
	"Times, messages and forced writes are the protocol's; throughput is the load that was offered, and no measure of what a system can do."

func checksOf(s *analysis.Summary, v analysis.Verdict) []string {
	var names []string
	for _, c := range s.Checks {
		if c.Verdict == v {
			names = append(names, oneLine(c.Name))
		}
	}
	if len(names) == 0 {
		return []string{"no check says why"}
	}
	return names
}

func gatesOf(s *analysis.Summary) []string {
	var names []string
	if s.Facts.Failure != "" {
		names = append(names, "it ended early")
	}
	for _, g := range s.Gates {
		if !g.Pass {
			names = append(names, oneLine(g.Name))
		}
	}
	return names
}

// besides are the gates that failed for another reason than that the history is illegal, which is
// said as such.
func besides(s *analysis.Summary) []string {
	return slices.DeleteFunc(gatesOf(s), func(g string) bool { return s.Verdict == analysis.VerdictIllegal && g == analysis.GateCorrect })
}
