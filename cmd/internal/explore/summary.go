package explore

import (
	"fmt"
	"io"
	"path/filepath"
	"strings"
	"time"

	"nines/bench/explore"
	"nines/internal/humanize"
	"nines/results"
)

const width = 80

// printWrapped prints a paragraph. Lines after the first are indented further.
func printWrapped(w io.Writer, indent, paragraph string) {
	for i, line := range humanize.Wrap(paragraph, width-len(indent)-2) {
		fmt.Fprintf(w, "%s%s%s\n", indent, strings.Repeat("  ", min(i, 1)), line)
	}
}

// describe says what a search will do.
func (s *session) describe(space *explore.Space) string {
	mode := "real time"
	if space.Virtual {
		mode = "virtual time"
	}
	limit := humanize.Span(s.record.Budget.Round(time.Millisecond))
	if n := s.record.Trials; n > 0 {
		limit = humanize.Count(int(n), "trial") + " or " + limit
	}
	shrinking := ""
	if d := s.shrinkBudget(space); d > 0 {
		shrinking = " Shrinking may take " + humanize.Span(d) + " more."
	}
	return fmt.Sprintf("%s: searching for %s in %s, with the faults %s.%s%s%s",
		space.Label, limit, mode, explore.ListKinds(space.Kinds), describeShare(s.record.Slice, s.record.Trials), shrinking, prefixed(" ", space.Omissions()))
}

func prefixed(prefix, s string) string {
	if s == "" {
		return ""
	}
	return prefix + s
}

// summarize prints the findings of each system, and what was covered.
func (s *session) summarize(w io.Writer) {
	if s.record.isEmptySlice() {
		printWrapped(w, "", fmt.Sprintf("Slice %s has none of the %s. nines merge still needs its directory.", s.record.Slice, humanize.Count(int(s.record.Trials), "trial")))
		return
	}
	defer s.printSlices(w)
	for i := range s.record.Searches {
		state, space := &s.record.Searches[i], s.spaces[i]
		if i > 0 {
			fmt.Fprintln(w)
		}
		printWrapped(w, "", state.Headline())
		for n, f := range state.Violations() {
			fmt.Fprintln(w)
			printWrapped(w, "", fmt.Sprintf("%d. %s (%s)", n+1, humanize.Capitalized(f.Title), f.Class))
			s.printFinding(w, space, f)
		}
		for _, f := range state.Findings {
			if f.Class == explore.Allowed {
				fmt.Fprintln(w)
				heading := "Not a violation"
				if f.Allowed == explore.OnlySafety {
					heading = "Ignored"
				}
				printWrapped(w, "", fmt.Sprintf("%s: %s, in %s. Reason: %s.", heading, f.Title, humanize.Count(f.Seen, "trial"), f.Allowed))
				fmt.Fprintf(w, "  Report: %s\n", filepath.Join(s.dirOf(space), f.Dir, explore.RunDir, results.ReportFile))
			}
		}
		if state.Coverage.Trials > 0 {
			fmt.Fprintln(w)
		}
		for _, line := range space.Covered(state) {
			printWrapped(w, "", line)
		}
	}
}

func (s *session) printFinding(w io.Writer, space *explore.Space, f *explore.Finding) {
	const indent, longest = "   ", 6 * width // the report has the whole explanation
	shown := f.Symptom
	if runes := []rune(shown.Why); len(runes) > longest {
		shown.Why = string(runes[:longest]) + " ..."
	}
	printWrapped(w, indent, shown.Explanation())
	printWrapped(w, indent, f.History())
	dir := filepath.Join(s.dirOf(space), f.Dir)
	printFaults(w, indent+"  ", f.Plan.Faults, injectedIn(filepath.Join(dir, explore.RunDir)))
	fmt.Fprintf(w, "%sReproduce: %s run %s\n", indent, s.Outside.Binary(), humanize.ShellWord(filepath.Join(dir, explore.ScenarioFile)))
	if f.Confirmed && !f.Shrunk {
		fmt.Fprintf(w, "%sShrink further: %s explore --resume %s --shrink 30m\n", indent, s.Outside.Binary(), humanize.ShellWord(s.dir))
	}
	fmt.Fprintf(w, "%sReport: %s\n", indent, filepath.Join(dir, explore.RunDir, results.ReportFile))
}

// addToJUnit reports a failing test case for each finding, and one for each search without any.
func (s *session) addToJUnit() {
	if s.record.isEmptySlice() {
		s.Checks.AddSearch("slice "+s.record.Slice.String(), "It has no trial.", true)
		return
	}
	if gaps := s.record.gaps(); gaps != nil {
		s.Checks.AddSearch("all slices", strings.Join(gaps, " "), false)
	}
	for i := range s.record.Searches {
		state, space := &s.record.Searches[i], s.spaces[i]
		covered := strings.Join(append([]string{state.Headline()}, space.Covered(state)...), "\n")
		for _, f := range state.Violations() {
			s.Checks.AddFinding(state.System+": "+f.Title, f.Explanation()+"\n"+f.History()+"\n"+space.File(f))
		}
		if len(state.Violations()) == 0 {
			s.Checks.AddSearch(state.System+": no finding", covered, state.Conclusive() && s.record.gaps() == nil)
		}
	}
}
