package chaos

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"nines/internal/base/quantity"
)

// A measure is the syntax of a kind's arguments other than targets. A kind may declare its own.
type measure struct {
	parse    func(p *parser, f *fault) error // sets f.amount
	optional bool                            // a fault may omit the arguments
}

var (
	duration           = &measure{parse: (*parser).positiveDuration}                 // such as 20ms
	period             = &measure{parse: (*parser).positiveDuration, optional: true} // such as 200ms
	durationWithJitter = &measure{parse: (*parser).durationWithJitter}               // such as 50ms ± 10ms
	offsetAndPeriod    = &measure{parse: (*parser).offsetAndPeriod}                  // such as 200ms, 50ms
	percentAndDelay    = &measure{parse: (*parser).percentAndDelay}                  // such as 20%, 10ms
	requestCount       = &measure{parse: (*parser).requestCount}                     // such as 20
	cpuQuota           = &measure{parse: (*parser).quota}                            // such as 0.1

	// percentage is a percentage, such as 20%.
	percentage = &measure{parse: func(p *parser, f *fault) (err error) {
		f.amount.percent, err = p.percent(f.kind)
		return err
	}}
	// bandwidth is bytes per second, such as 1MB/s.
	bandwidth = &measure{parse: func(p *parser, f *fault) (err error) {
		f.amount.rate, err = p.rate(f.kind)
		return err
	}}
	// driftRate is a signed percentage, such as +20%.
	driftRate = &measure{parse: func(p *parser, f *fault) (err error) {
		f.amount.drift, err = p.drift(f.kind)
		return err
	}}
	// offset is a signed duration, such as -200ms.
	offset = &measure{parse: func(p *parser, f *fault) (err error) {
		f.amount.d, err = p.offset(f.kind)
		return err
	}}
	// count is a number of nodes, such as 2.
	count = &measure{parse: func(p *parser, f *fault) (err error) {
		f.amount.n, err = p.count(f.kind.usage())
		return err
	}}
	// freeSpace is a size, such as 64KiB.
	freeSpace = &measure{optional: true, parse: func(p *parser, f *fault) (err error) {
		f.amount.size, err = p.size(f.kind)
		return err
	}}
	// processName is the name of a process, such as postgresql.
	processName = &measure{optional: true, parse: func(p *parser, f *fault) (err error) {
		f.amount.word, err = p.word(f.kind, "the name of a process")
		return err
	}}
	// damage is a kind of file damage.
	damage = &measure{optional: true, parse: func(p *parser, f *fault) (err error) {
		f.amount.word, err = p.word(f.kind, bitflipWord+" or "+truncateWord, bitflipWord, truncateWord)
		return err
	}}
)

func (p *parser) positiveDuration(f *fault) (err error) {
	f.amount.d, err = p.atLeast(f.kind, max(1, f.kind.minAmount))
	return err
}

func (p *parser) durationWithJitter(f *fault) (err error) {
	if err := p.positiveDuration(f); err != nil {
		return err
	}
	f.amount.jitter, err = p.jitter(f.kind, f.amount.d)
	return err
}

func (p *parser) offsetAndPeriod(f *fault) (err error) {
	if err := p.positiveDuration(f); err != nil {
		return err
	}
	if err := p.expect(",", f.kind); err != nil {
		return err
	}
	f.amount.every, err = p.atLeast(f.kind, time.Millisecond)
	return err
}

// word parses one of the given words, or any word if none is given.
func (p *parser) word(k *kind, want string, accepted ...string) (string, error) {
	t := p.tok
	if t.kind != word || len(accepted) > 0 && !slices.Contains(accepted, t.text) {
		return "", p.fail(t.pos, "found %s instead of %s: want %s", t, want, k.usage())
	}
	p.advance()
	return t.text, nil
}

// jitter parses an optional ± and a duration.
func (p *parser) jitter(k *kind, d time.Duration) (time.Duration, error) {
	if !p.accept("±") && !p.accept("+-") {
		return 0, nil
	}
	at := p.tok.pos
	j, err := p.duration(k)
	if err == nil && (j < 0 || j > d) {
		err = p.fail(at, "%v ± %v could be negative: the jitter must be from 0 to %v", d, j, d)
	}
	return j, err
}

// offset parses a signed, nonzero duration.
func (p *parser) offset(k *kind) (time.Duration, error) {
	p.accept("+")
	at := p.tok.pos
	d, err := p.duration(k)
	if err == nil && d == 0 {
		err = p.fail(at, "%s by 0s would do nothing: want %s", k.Name, k.usage())
	}
	return d, err
}

// withUnit consumes a number and its unit. It accepts a space between them, as in "20 ms".
func (p *parser) withUnit() string {
	t := p.tok
	if p.advance(); t.kind == number && lacksUnit(t.text) && p.tok.kind == word {
		t.text += p.tok.text
		p.advance()
	}
	return t.text
}

func lacksUnit(text string) bool { return strings.Trim(text, "+-.0123456789") == "" }

func (p *parser) duration(k *kind) (time.Duration, error) {
	t := p.tok
	d, err := p.timeout.Time(p.withUnit())
	if err != nil {
		return 0, p.fail(t.pos, "found %s instead of a duration such as 20ms, 1.5s or 0.5T: want %s", t, k.usage())
	}
	return d, nil
}

// atLeast parses a duration with a lower bound.
func (p *parser) atLeast(k *kind, least time.Duration) (time.Duration, error) {
	at := p.tok.pos
	d, err := p.duration(k)
	switch {
	case err != nil:
	case least > 1 && d < least:
		err = p.fail(at, "%s with %v: the duration must be at least %v", k.Name, d, least)
	case d < least:
		err = p.fail(at, "%s by %v: the duration must be more than 0", k.Name, d)
	}
	return d, err
}

// count parses a number of nodes.
func (p *parser) count(want string) (int, error) {
	t := p.tok
	n, err := strconv.Atoi(t.text)
	if t.kind != number || err != nil || n < 1 || n > maxNodes {
		return 0, p.fail(t.pos, "found %s instead of a number of nodes: want %s", t, want)
	}
	p.advance()
	return n, nil
}

// percent parses a percentage in (0, 100].
func (p *parser) percent(k *kind) (float64, error) {
	t := p.tok
	x, err := p.percentage(k, "20%")
	if err == nil && (x <= 0 || x > 100) {
		err = p.fail(t.pos, "%s%% is out of range: want more than 0%% and at most 100%%", t.text)
	}
	return x, err
}

// drift parses a change of the clock rate in percent.
func (p *parser) drift(k *kind) (float64, error) {
	const least, most = -90, 900
	p.accept("+")
	t := p.tok
	x, err := p.percentage(k, "+20%")
	if err == nil && (x == 0 || x < least || x > most) {
		err = p.fail(t.pos, "%s%% is out of range: want from %d%% to +%d%%, and not 0%%", t.text, least, most)
	}
	return x, err
}

// percentage parses a number and %.
func (p *parser) percentage(k *kind, such string) (float64, error) {
	t := p.tok
	x, err := strconv.ParseFloat(t.text, 64)
	if t.kind != number || err != nil || math.IsInf(x, 0) || math.IsNaN(x) {
		return 0, p.fail(t.pos, "found %s instead of a percentage such as %s: want %s", t, such, k.usage())
	}
	p.advance()
	if !p.accept("%") {
		return 0, p.fail(t.pos, "%s has no percent sign: want a percentage, such as %s", t.text, such)
	}
	return x, nil
}

// sizes are the units of size, largest first.
var sizes = [...]struct {
	unit  string
	bytes int64
}{{"GiB", 1 << 30}, {"MiB", 1 << 20}, {"KiB", 1 << 10}, {"B", 1}}

// size parses a number of bytes.
func (p *parser) size(k *kind) (int64, error) {
	t := p.tok
	text := p.withUnit()
	if n, err := quantity.Size(text); err == nil && !lacksUnit(text) {
		if n < 1 {
			return 0, p.fail(t.pos, "%s is out of range: want 1B or more, or omit the size for a disk with no free space", text)
		}
		return n, nil
	}
	return 0, p.fail(t.pos, "found %s instead of a size such as 64KiB, 10MiB or 500B: want %s", t, k.usage())
}

func sizeText(n int64) string {
	for _, u := range sizes {
		if n%u.bytes == 0 {
			return strconv.FormatInt(n/u.bytes, 10) + u.unit
		}
	}
	return ""
}

// formatSigned formats a number with an explicit sign.
func formatSigned(x float64) string {
	s := strconv.FormatFloat(x, 'f', -1, 64)
	if x > 0 {
		return "+" + s
	}
	return s
}
