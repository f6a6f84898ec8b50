package cmd

import (
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"nines/cmd/internal/prober"
	"nines/internal/humanize"
	"nines/results"
	"nines/results/measure/outage"
)

// This file parses the live lines of a watch. Its patterns are derived from what the prober prints for
// sample outages, so they follow the wording, which the tests of package prober check.

// An outageLine is a live line about the beginning or the end of an outage.
type outageLine struct {
	reportedOutage               // its period is empty if the outage has just begun
	rounding       time.Duration // the largest error of the printed length
	began          bool
	counted        bool // it is the end of an outage that counts in the results
	text           string
}

// A lineForm matches one kind of live line, without its time of day.
type lineForm struct {
	*regexp.Regexp
	began, counted bool
}

// The values in the sample outages.
const (
	sampleSubject = "SUBJECT"
	sampleText    = "TEXT"
	sampleLength  = 500 * time.Millisecond
	sampleError   = 17 * time.Millisecond
	sampleLower   = 222 * time.Millisecond
	sampleUpper   = 933 * time.Millisecond
)

// patternOf turns the text of a sample outage into a regular expression with a group for each value.
func patternOf(sample string) string {
	const what, duration = `(?P<what>.+?)`, `[\d.hm]+ ?m?s`
	return strings.NewReplacer(
		sampleSubject, what, prober.ReadsAndWrites, what, newConnections, what, sampleText, `.+`,
		humanize.Took(sampleLength), `(?P<length>`+duration+`)`, humanize.Took(sampleError), `(?P<within>`+duration+`)`,
		humanize.Took(sampleLower), `(?P<lower>`+duration+`)`, humanize.Took(sampleUpper), `(?P<upper>`+duration+`)`,
	).Replace(regexp.QuoteMeta(sample))
}

func sampleOutage(what string) prober.Outage {
	gap := outage.Gap{To: sampleLength, Lower: sampleLength - sampleError, Upper: sampleLength + sampleError}
	return prober.Outage{Gap: gap, What: what}
}

var lineForms = sync.OnceValue(func() (all []lineForm) {
	add := func(sample string, form lineForm) {
		form.Regexp = regexp.MustCompile("^" + patternOf(sample))
		all = append(all, form)
	}
	for _, what := range []string{sampleSubject, prober.ReadsAndWrites} { // singular and plural
		exact := sampleOutage(what)
		vague, ongoing, censored, failing := exact, exact, exact, exact
		vague.Lower, vague.Upper = sampleLower, sampleUpper
		ongoing.Ongoing = true
		censored.Censored = true
		failing.Cause = sampleText
		ordinary := vague
		ordinary.Verdict = outage.Ordinary
		for _, o := range []prober.Outage{exact, vague, ongoing, censored, ordinary} {
			add(o.String(), lineForm{counted: o.Verdict == outage.Down})
		}
		add(exact.Beginning(), lineForm{began: true})
		add(failing.Beginning(), lineForm{began: true})
	}
	add(prober.Notice{Kind: results.NewConnectionsDown, Began: true}.String(), lineForm{began: true})
	return all
})

// clauseFor matches what a detail adds to the line of an outage.
func clauseFor(addDetail func(*prober.Outage)) *regexp.Regexp {
	o := sampleOutage(sampleSubject)
	plain := o.String()
	addDetail(&o)
	return regexp.MustCompile(patternOf(strings.TrimPrefix(o.String(), plain)))
}

var (
	excludedClause = sync.OnceValue(func() *regexp.Regexp {
		return clauseFor(func(o *prober.Outage) { o.Excluded = sampleText })
	})
	leaderClause = sync.OnceValue(func() *regexp.Regexp {
		seen := func(late bool) string { // if the polls were late, the time is only an upper bound
			return clauseFor(func(o *prober.Outage) { o.Leader, o.LeaderAfter, o.LeaderLate = sampleText, sampleLength, late }).String()
		}
		return regexp.MustCompile(seen(false) + "|" + seen(true))
	})
	liveLine = regexp.MustCompile(`(\d\d:\d\d:\d\d\.\d{3}) +(.*\n(?: +[^\d\s].*\n| +\d+[^:\d].*\n)*)`) // nines run wraps long lines
	oneNode  = regexp.MustCompile(`\bn\d\b`)
)

func (l outageLine) excluded() bool    { return excludedClause().MatchString(l.text) }
func (l outageLine) namesLeader() bool { return leaderClause().MatchString(l.text) }
func (l outageLine) begins() bool      { return l.began }
func (l outageLine) counts() bool      { return l.counted }

// lines returns the live lines so far about outages, except those of single nodes.
func (p *watchProcess) lines() []outageLine {
	return slices.DeleteFunc(p.allLines(), func(l outageLine) bool { return oneNode.MatchString(l.what) })
}

// countLines returns how many of the lines have a property.
func (p *watchProcess) countLines(has func(outageLine) bool) int {
	return len(slices.DeleteFunc(p.lines(), func(l outageLine) bool { return !has(l) }))
}

func (p *watchProcess) allLines() (all []outageLine) {
	for _, m := range liveLine.FindAllStringSubmatch(p.output(), -1) {
		text := unwrapped(m[2])
		if i := slices.IndexFunc(lineForms(), func(f lineForm) bool { return f.MatchString(text) }); i >= 0 {
			all = append(all, lineForms()[i].parse(timeOfDay(m[1]), text))
		}
	}
	return all
}

func (f lineForm) parse(at time.Time, text string) outageLine {
	values := make(map[string]string)
	for i, value := range f.FindStringSubmatch(text) {
		values[f.SubexpNames()[i]] = value
	}
	l := outageLine{began: f.began, text: text, rounding: time.Millisecond / 2,
		period: period{at, at.Add(printedDuration(values["length"]))},
		what:   values["what"],
		within: printedDuration(values["within"])}
	if values["lower"] != "" {
		l.within = max(l.length()-printedDuration(values["lower"]), printedDuration(values["upper"])-l.length())
	}
	l.counted = f.counted && !l.excluded()
	if strings.HasSuffix(values["length"], " s") {
		l.rounding *= 10
	}
	return l
}

// printedDuration parses a duration such as "1.20 s". It returns 0 for an empty text.
func printedDuration(text string) time.Duration {
	d, _ := time.ParseDuration(strings.ReplaceAll(text, " ", ""))
	return d
}

// timeOfDay returns the instant nearest to now at which the local clock showed the time of a live line.
func timeOfDay(clock string) time.Time {
	now := time.Now()
	at, _ := time.ParseInLocation(time.DateTime, now.Format(time.DateOnly)+" "+clock, time.Local)
	return at.Add(now.Sub(at).Round(24 * time.Hour))
}

// unwrapped joins the lines of a text.
func unwrapped(text string) string { return strings.Join(strings.Fields(text), " ") }

// messagesWith returns the messages in an output that contain a text, each on one line. A message continues
// in the indented lines that follow it.
func messagesWith(output, text string) (all []string) {
	for line := range strings.Lines(strings.ReplaceAll(output, "\n ", " ")) {
		if line = unwrapped(line); strings.Contains(line, text) {
			all = append(all, line)
		}
	}
	return all
}
