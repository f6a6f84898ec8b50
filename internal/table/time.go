package table

import (
	"bytes"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"
)

// NoTime stands for a time that never came, as in the samples of a trial.
const NoTime time.Duration = math.MaxInt64

// ParseTime parses a number in the given unit, to the nanosecond, or a timestamp with a time zone. An
// empty cell is [NoTime]. If comma is set, a comma may be the decimal separator. A number may have
// thousands separators: see [Ungrouped].
func ParseTime(text []byte, unit time.Duration, comma bool) (at time.Duration, ok bool) {
	if len(text) == 0 {
		return NoTime, true
	}
	if c := text[len(text)-1] | 0x20; c >= 'a' && c <= 'z' || text[0] == '<' {
		if _, nothing := NullWord(text); nothing {
			return NoTime, true
		}
	}
	if unit == 0 || len(text) > 10 && text[4] == '-' {
		return parseUnixTime(text)
	}
	rest, negative := text, false
	if rest[0] == '-' {
		rest, negative = rest[1:], true
	}
	var whole, part int64
	digits := 0
	for len(rest) > 0 && rest[0]-'0' <= 9 && digits < 19 {
		whole = whole*10 + int64(rest[0]-'0')
		rest, digits = rest[1:], digits+1
	}
	if len(rest) > 0 && (rest[0] == '.' || comma && rest[0] == ',') {
		rest = rest[1:]
		for scale := int64(unit) / 10; len(rest) > 0 && rest[0]-'0' <= 9 && scale > 0; scale /= 10 {
			part += int64(rest[0]-'0') * scale
			rest, digits = rest[1:], digits+1
		}
	}
	if len(rest) > 0 || digits == 0 || whole < 0 || whole > math.MaxInt64/int64(unit)-1 {
		if plain, separator := ungroup(text); separator != 0 {
			return ParseTime(plain, unit, false)
		}
		return parseFloatTime(text, unit, comma)
	}
	at = time.Duration(whole*int64(unit) + part)
	if negative {
		at = -at
	}
	return at, true
}

// parseFloatTime parses a time that the exact path cannot, such as one with sub-nanosecond digits. It
// rejects a number that a spreadsheet has rounded, such as 1.73856E+12.
func parseFloatTime(text []byte, unit time.Duration, comma bool) (time.Duration, bool) {
	if roundedTime(text, unit) {
		return 0, false
	}
	if comma {
		text = bytes.Replace(text, []byte(","), []byte("."), 1)
	}
	f, err := strconv.ParseFloat(string(text), 64)
	ns := math.Round(f * float64(unit))
	if err != nil || !(math.Abs(ns) < math.MaxInt64/2) {
		return 0, false
	}
	return time.Duration(ns), true
}

// parseUnixTime is like [ParseTimestamp], and returns the time since the Unix epoch.
func parseUnixTime(text []byte) (time.Duration, bool) {
	at, ok := ParseTimestamp(text)
	return time.Duration(at.UnixNano()), ok
}

// ParseTimestamp parses an ISO 8601 timestamp with a time zone.
func ParseTimestamp(text []byte) (at time.Time, ok bool) {
	for _, layout := range []string{time.RFC3339Nano, "2006-01-02 15:04:05.999999999Z07:00", "2006-01-02 15:04:05.999999999 -0700", "2006-01-02T15:04:05.999999999-0700"} {
		if t, err := time.Parse(layout, strings.Replace(string(text), " UTC", "Z", 1)); err == nil {
			return t, true
		}
	}
	return time.Time{}, false
}

// TimeAdvice returns advice for a cell that is not a valid time.
func TimeAdvice(text []byte, unit time.Duration) string {
	switch {
	case roundedTime(text, max(unit, 1)):
		return "a spreadsheet has rounded it; format the column as a number with all digits, and save the file again"
	case UnixUnit(text) != "" && Unit(UnixUnit(text)) != unit:
		return fmt.Sprintf("if it is in %[1]s, put that unit in the column name, as in sent_%[1]s", UnixUnit(text))
	case unit == 0 || len(text) > 10 && text[4] == '-':
		return "want a timestamp with a time zone, such as 2026-01-31T12:00:00.123Z, or a number with its unit in the column name, as in sent_ms"
	}
	return fmt.Sprintf("want %s such as 12.345", map[time.Duration]string{
		time.Second: "seconds", time.Millisecond: "milliseconds", time.Microsecond: "microseconds", time.Nanosecond: "nanoseconds",
	}[unit])
}

// IsRounded reports whether a number is in scientific notation that has lost trailing digits, as
// spreadsheets write long numbers: 1.73856E+12.
func IsRounded(text []byte) bool { return lostDigits(text) > 0 }

// roundedTime reports whether a time in scientific notation, such as 1.73856E+12, has lost more than a
// microsecond of precision to rounding.
func roundedTime(text []byte, unit time.Duration) bool {
	n := lostDigits(text)
	return n > 0 && unit.Seconds()*math.Pow10(n) > 1.5e-6
}

// lostDigits returns how many integer digits a number in scientific notation leaves out.
func lostDigits(text []byte) int {
	at := bytes.LastIndexByte(text, '+')
	if at < 2 || text[at-1]|0x20 != 'e' {
		return 0
	}
	power, err := strconv.Atoi(string(text[at+1:]))
	if err != nil {
		return 0
	}
	number := bytes.TrimPrefix(text[:at-1], []byte("-"))
	point := bytes.IndexAny(number, ".,")
	switch {
	case point < 0 && Digits(number):
		return power
	case point > 0 && Digits(number[:point]) && Digits(number[point+1:]):
		return power - (len(number) - point - 1)
	}
	return 0
}

// timeUnits are the names of the units of time.
var timeUnits = map[string]time.Duration{"s": time.Second, "ms": time.Millisecond, "us": time.Microsecond, "ns": 1}

// Unit returns the unit with a name such as "us", or 0.
func Unit(name string) time.Duration { return timeUnits[name] }

// UnixUnit returns the name of the unit in which a number is a Unix time in this century, or "".
func UnixUnit(text []byte) string {
	const since, until = 1e9, 4.1e9 // seconds: 2001 to 2099
	at, err := strconv.ParseFloat(string(text), 64)
	for name, unit := range timeUnits {
		if err == nil && at*unit.Seconds() >= since && at*unit.Seconds() < until {
			return name
		}
	}
	return ""
}

// NullWord reports whether text is some tool's spelling of null. Callers must still treat the word as a
// real value if an operation in the history writes it.
func NullWord(text []byte) (word string, ok bool) {
	switch word = string(text); word {
	case "null", "NULL", "Null", "None", "NaN", "nan", "NA", "<NA>", "#N/A", "NaT":
		return word, true
	}
	return "", false
}
