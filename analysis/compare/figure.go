package compare

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"nines/analysis"
	"nines/analysis/episodes"
	"nines/bench"
	"nines/results"
)

// A figure is what a limit can be about: a number of trials or of episodes, or what is said of
// them in a word.
type figure struct {
	name  string // with its unit
	unit  string
	share bool
	trial string             // column of summary.csv; "": the figure is none of trials
	of    *episodes.Measure  // nil: it is none of episodes
	words []string           // that it can be; nil: it is a number
	said  func(*said) string // the word
}

// said is where words are found.
type said struct {
	trial   *analysis.Summary
	episode *episodes.Observation // nil: it is of the trial
}

// The figures in words: what a history was found to be, and how a service came out of a fault.
const (
	verdict = "verdict"
	outcome = "outcome"
)

// findFigure finds one by its name, with or without its unit.
func findFigure(name string) (figure, error) {
	switch name {
	case verdict:
		return figure{name: verdict, words: wordsOf(analysis.VerdictOK, analysis.VerdictIllegal), said: func(s *said) string { return string(s.trial.Verdict) }}, nil
	case outcome:
		return figure{name: outcome, words: wordsOf(analysis.Unharmed, analysis.OnHealing, analysis.Recovered, analysis.OnAndOff, analysis.UntilHealed, analysis.BeyondHealing, analysis.Livelock),
			said: func(s *said) string { return string(s.episode.Outcome.Ending) }}, nil
	}
	if m, ok := episodes.FindMeasure(name); ok {
		return figure{name: m.Full(), unit: unitOf(m.Unit), share: m.Unit == results.Share, of: &m}, nil
	}
	names := []string{verdict, outcome}
	for _, m := range Metrics() {
		if name == m.Name || name == m.short {
			return figure{name: m.Name, unit: m.Unit, share: m.Ratio, trial: m.Name}, nil
		}
		names = append(names, m.short)
	}
	for _, m := range episodes.Measures() {
		names = append(names, m.Name)
	}
	return figure{}, bench.UnknownName("metric", name, names)
}

func wordsOf[T ~string](all ...T) (words []string) {
	for _, w := range all {
		words = append(words, string(w))
	}
	return words
}

// unitOf is a unit that is written: a share and a count have none.
func unitOf(unit string) string {
	if unit == results.Share || unit == results.Whole {
		return ""
	}
	return unit
}

// ofEpisodes reports whether an episode has one, and not a trial.
func (f *figure) ofEpisodes() bool { return f.of != nil || f.name == outcome }

// amount reads a number in the unit of the figure; a time may have another unit, and a share may
// be in %.
func (f *figure) amount(number, unit string) (float64, error) {
	x, err := strconv.ParseFloat(number, 64)
	switch {
	case err != nil:
		return 0, fmt.Errorf("%s is too large", number)
	case unit == "" || unit == f.unit:
		return x, nil
	case unit == "%" && f.share:
		return x / 100, nil
	case f.unit == "ms":
		d, err := time.ParseDuration(number + unit)
		if err != nil {
			return 0, fmt.Errorf("%s is a time: want one such as 5s", f.name)
		}
		return d.Seconds() * 1000, nil
	case f.unit == "":
		return 0, fmt.Errorf("%s has no unit: want a number alone", f.name)
	}
	return 0, fmt.Errorf("%s is in %s", f.name, f.unit)
}

// text is a value with its unit: 1240 ms, 66.7 %.
func (f *figure) text(x float64) string {
	unit := f.unit
	if f.share {
		x, unit = 100*x, "%"
	}
	if math.IsInf(x, 0) {
		return "∞"
	}
	return strings.TrimPrefix(signed(x, unit), "+")
}

// parseWords reads words that the figure can be, with or between them.
func (f *figure) parseWords(text string) (words []string, err error) {
	for part := range strings.SplitSeq(strings.ReplaceAll(text, " or ", ","), ",") {
		word := strings.Join(strings.Fields(part), " ")
		if !slices.Contains(f.words, word) {
			return nil, bench.UnknownName(f.name, word, f.words)
		}
		words = append(words, word)
	}
	return words, nil
}
