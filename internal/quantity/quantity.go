// Package quantity parses durations, counts, rates and sizes as users write them. Fields, settings and flags
// share it, so that a unit that works in one of them works in all.
package quantity

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// durationPart matches one number of a duration, with its unit.
var durationPart = regexp.MustCompile(`([0-9.]+) *([a-zµμ]+) *`)

// timeUnits maps the names of units, in the singular, to Go's.
var timeUnits = map[string]string{
	"usec": "us", "microsecond": "us", "msec": "ms", "millisecond": "ms",
	"sec": "s", "second": "s", "min": "m", "minute": "m", "hr": "h", "hour": "h",
}

// Duration is like [time.ParseDuration], but also accepts spaces, capitals, days, and names such as min or seconds.
func Duration(text string) (time.Duration, error) {
	d, err := time.ParseDuration(durationPart.ReplaceAllStringFunc(strings.ToLower(strings.TrimSpace(text)), inGoUnit))
	if err != nil {
		return 0, fmt.Errorf("%q is not a duration: want a number with a unit, such as 250ms, 5s or 2h", text)
	}
	return d, nil
}

func inGoUnit(part string) string {
	m := durationPart.FindStringSubmatch(part)
	singular := strings.TrimSuffix(m[2], "s")
	if days, err := strconv.ParseFloat(m[1], 64); err == nil && (m[2] == "d" || singular == "day") {
		return strconv.FormatFloat(24*days, 'f', -1, 64) + "h"
	}
	return m[1] + cmp.Or(timeUnits[singular], m[2])
}

// exponents replaces the suffixes for thousands and millions. Unlike a product, 1.1e3 is exact.
var exponents = strings.NewReplacer("k", "e3", "K", "e3", "M", "e6")

// Number parses a finite number, such as 0.5, 10_000, 10k or 1M.
func Number(text string) (float64, error) {
	digits := strings.ReplaceAll(text, "_", "")
	if last := len(digits) - 1; last > 0 {
		digits = digits[:last] + exponents.Replace(digits[last:])
	}
	x, err := strconv.ParseFloat(digits, 64)
	if err != nil || math.IsInf(x, 0) || math.IsNaN(x) {
		return 0, fmt.Errorf("%q is not a number: want one such as 2000 or 0.99", text)
	}
	return x, nil
}

// CPUs parses a number of CPUs, such as 0.5, or 500m as in Kubernetes.
func CPUs(text string) (float64, error) {
	digits, milli := strings.CutSuffix(text, "m")
	x, err := Number(strings.TrimSpace(digits))
	if err != nil {
		return 0, fmt.Errorf("%q is not a number of CPUs: want one such as 0.5, or 500m for the same", text)
	} else if milli {
		x /= 1000
	}
	return x, nil
}

// rateSyntax captures the number of a rate and its period.
var rateSyntax = regexp.MustCompile(`(?i)^(.*?) *(?:[rqt]ps|hz|(?:ops?|reqs?|requests?)?(?: *(?:/|per ) *([0-9.]*)([a-zµ]+))?)$`)

// Rate parses a rate such as 100, 100/s, 2k ops/s, 500rps or 6000/min, and returns it per second.
func Rate(text string) (float64, error) {
	if m := rateSyntax.FindStringSubmatch(text); m != nil {
		x, badNumber := Number(m[1])
		period, badPeriod := Duration(cmp.Or(m[2], "1") + cmp.Or(m[3], "s"))
		if badNumber == nil && badPeriod == nil && period > 0 {
			return x / period.Seconds(), nil
		}
	}
	return 0, fmt.Errorf("%q is not a rate: want one such as 2000, 100/s or 600/min", text)
}

// sizeSyntax captures the number of a size, its prefix, and the rest of its unit.
var sizeSyntax = regexp.MustCompile(`^([0-9_.eE+-]+) *((?i:[kmg]i?)?)(.*)$`)

var prefixes = map[string]float64{"": 1, "k": 1e3, "m": 1e6, "g": 1e9, "ki": 1 << 10, "mi": 1 << 20, "gi": 1 << 30}

// scaled returns the number at the start of a text times its prefix, and the rest of the text.
func scaled(text string) (x float64, unit string, ok bool) {
	m := sizeSyntax.FindStringSubmatch(text)
	if m == nil {
		return 0, "", false
	}
	x, err := Number(m[1])
	return x * prefixes[strings.ToLower(m[2])], m[3], err == nil
}

var byteUnit = regexp.MustCompile(`(?i)^(b|bytes?)?$`)

// Size parses a number of bytes, such as 100, 1KB, 1.5MiB or 64Ki. A prefix is decimal unless it ends in i.
// A fraction of a larger unit is rounded to whole bytes.
func Size(text string) (int64, error) {
	if n, err := strconv.ParseInt(strings.TrimSuffix(text, "B"), 10, 64); err == nil { // a float64 would round a large number
		return n, nil
	}
	x, unit, ok := scaled(text)
	whole := x == math.Trunc(x) || x >= 1 && strings.ContainsAny(text, "kKmMgG")
	if !ok || !whole || !byteUnit.MatchString(unit) || math.Abs(x) >= math.MaxInt64 {
		return 0, fmt.Errorf("%q is not a size: want a number of bytes, or a number with a unit such as 64KiB or 1MiB", text)
	}
	return int64(math.Round(x)), nil
}

// Bandwidth parses a bandwidth such as 1MB/s, 64KiB/s, 100Mbit/s or 100Mbps, and returns it in bytes per second.
// It rejects mb/s, which is written for both bits and bytes.
func Bandwidth(text string) (float64, error) {
	if x, unit, ok := scaled(text); ok {
		switch unit {
		case "B/s", "Bps":
			return x, nil
		case "bit/s", "bit", "bps":
			return x / 8, nil
		}
	}
	return 0, fmt.Errorf("%q is not a bandwidth: want one such as 100MB/s or 1Gbit/s", text)
}
