package thresholdreport

import (
	"encoding/xml"
	"errors"
	"fmt"
	"slices"
	"strings"

	"nines/analysis"
	"nines/analysis/threshold"
	"nines/cmd/internal/exit"
	"nines/internal/redact"
	"nines/results"
)

type testSuites struct {
	XMLName xml.Name `xml:"testsuites"`
	Name    string   `xml:"name,attr"`
	totals
	Suites []testSuite `xml:"testsuite"`
}

type testSuite struct {
	Name string `xml:"name,attr"`
	totals
	Skipped int        `xml:"skipped,attr"`
	Cases   []testCase `xml:"testcase"`
}

type totals struct {
	Tests    int `xml:"tests,attr"`
	Failures int `xml:"failures,attr"`
	Errors   int `xml:"errors,attr"`
}

// A testCase has a Failure if the system failed the check, and an Error if the check was inconclusive.
type testCase struct {
	Name    string   `xml:"name,attr"`
	Class   string   `xml:"classname,attr"`
	Failure *message `xml:"failure"`
	Error   *message `xml:"error"`
	Skipped *message `xml:"skipped"`
	Output  string   `xml:"system-out,omitempty"`
}

// A message carries its content as both attribute and text, because CI systems differ in which they
// show.
type message struct {
	Summary string `xml:"message,attr"`
	Text    string `xml:",chardata"`
}

func newMessage(text string) *message {
	summary, _, _ := strings.Cut(text, "\n")
	return &message{summary, text}
}

// add appends a suite unless it is empty.
func (all *testSuites) add(name string, cases []testCase, secrets *redact.Secrets) {
	s := testSuite{Name: name, Cases: cases, Tests: len(cases)}
	for i := range cases {
		c := &cases[i]
		c.Name, c.Class, c.Output = secrets.Message(c.Name), "nines."+name, secrets.Message(c.Output)
		for count, m := range map[*int]*message{&s.Failures: c.Failure, &s.Errors: c.Error, &s.Skipped: c.Skipped} {
			if m != nil {
				*count++
				*m = *newMessage(secrets.Message(m.Text))
			}
		}
	}
	if len(cases) > 0 {
		all.Suites = append(all.Suites, s)
		all.totals = totals{all.Tests + s.Tests, all.Failures + s.Failures, all.Errors + s.Errors}
	}
}

// junit returns the report for a command that ended with the given error.
func (c *Checks) junit(ended error, secrets *redact.Secrets) ([]byte, error) {
	var thresholds, consistency, validity []testCase
	for _, r := range c.results {
		thresholds = append(thresholds, thresholdCase(&r))
	}
	if c.deferred {
		thresholds = append(thresholds, c.deferredCases()...)
	}
	for _, r := range c.runs {
		flaws := threshold.FlawsOf(r.trials, c.askedOf(r))
		for i := range r.trials {
			s := &r.trials[i]
			if s.Facts.Regression != nil { // one of the results covers it
				continue
			}
			name := strings.TrimPrefix(r.name+": "+s.Facts.Trial, ": ")
			consistency, validity = append(consistency, consistencyCase(name, s)), append(validity, c.validityCase(name, s, flaws))
		}
	}
	all := testSuites{Name: c.Command}
	all.add("thresholds", thresholds, secrets)
	all.add("consistency", consistency, secrets)
	all.add("validity", validity, secrets)
	all.add("findings", c.searches, secrets)
	// Add a test case for the command itself, so that a failed command never produces an all-passing
	// report.
	command := testCase{Name: c.Command + " completes"}
	if ended != nil && (!errors.As(ended, new(exit.Status)) || all.Failures+all.Errors == 0) {
		command.Error = newMessage(ended.Error())
	}
	all.add("command", []testCase{command}, secrets)
	text, err := xml.MarshalIndent(all, "", "  ")
	return slices.Concat([]byte(xml.Header), text, []byte("\n")), err
}

// AddFinding adds a failing test case for a finding of a search.
func (c *Checks) AddFinding(name, detail string) {
	c.searches = append(c.searches, testCase{Name: name, Failure: newMessage(detail)})
}

// AddSearch adds a test case for a search without a finding.
func (c *Checks) AddSearch(name, detail string, conclusive bool) {
	if conclusive {
		c.searches = append(c.searches, testCase{Name: name, Output: detail})
	} else {
		c.searches = append(c.searches, testCase{Name: name, Error: newMessage(detail)})
	}
}

func thresholdCase(r *Result) testCase {
	c := testCase{Name: r.name()}
	switch r.Status {
	case threshold.Pass:
		c.Output = r.WithWarnings().Detail
	case threshold.Fail:
		c.Failure = newMessage(r.Detail)
	case threshold.Inconclusive:
		c.Error = newMessage("inconclusive: " + r.Detail)
	}
	return c
}

func consistencyCase(trial string, s *analysis.Summary) testCase {
	var decisive, others []string
	for _, check := range s.Checks {
		line := fmt.Sprintf("%s: %s: %s", check.Name, check.Verdict, check.Why)
		if check.Verdict == s.Verdict {
			decisive = append(decisive, line)
		} else {
			others = append(others, line)
		}
	}
	c, text := testCase{Name: "consistency [" + trial + "]"}, strings.Join(append(decisive, others...), "\n")
	switch expected := s.Facts.Expect; {
	case expected != "" && expected != string(s.Verdict):
		c.Failure = newMessage(fmt.Sprintf("the verdict is %s, and this control expects %s\n%s", s.Verdict, expected, text))
	case expected != "" || s.Verdict == analysis.VerdictOK:
		c.Output = text
	case s.Verdict == analysis.VerdictIllegal:
		c.Failure = newMessage(text)
	case s.Verdict == analysis.VerdictUnknown:
		c.Error = newMessage(text)
	default:
		c.Skipped = newMessage("no consistency guarantee applies\n" + text)
	}
	return c
}

func (c *Checks) validityCase(trial string, s *analysis.Summary, flaws threshold.Flaws) testCase {
	var failed, warned []string
	if s.Facts.Failure != "" {
		failed = append(failed, "the trial ended early: "+s.Facts.Failure)
	}
	for i, g := range s.Gates {
		line := strings.TrimSuffix(fmt.Sprintf("%s: %s; %s", results.CheckFlaw(g.Name), g.Saw, g.Do), "; ")
		switch {
		case g.Name == analysis.GateCorrect: // reported by the consistency test case
		case flaws[&s.Gates[i]], !g.Pass && c.Lenient:
			failed = append(failed, line)
		case !g.Pass:
			warned = append(warned, "does not affect what was asked: "+line)
		case g.Warn:
			warned = append(warned, "warning: "+line)
		}
	}
	result := testCase{Name: "validity [" + trial + "]", Output: strings.Join(warned, "\n")}
	switch {
	case failed == nil:
	case c.Lenient:
		result.Skipped = newMessage("left out: " + strings.Join(failed, "\n"))
	default:
		result.Error = newMessage(strings.Join(failed, "\n"))
	}
	return result
}
