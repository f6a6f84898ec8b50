package balance

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"nines/internal/quantity"
	"nines/internal/suggest"
)

// A setting is one name=value pair of a policy modifier, such as tries=3 in retry(tries=3).
type setting struct {
	name string
	codec
}

// A codec parses text into a variable, and formats that variable.
type codec struct {
	read  func(text string) error
	write func() string
}

// add parses one addition: avoid, retry or hedge.
func (p *Policy) add(text string) error {
	name := text
	if before, _, ok := strings.Cut(text, "("); ok {
		name = strings.TrimSpace(before)
	}
	rest := strings.TrimSpace(strings.TrimPrefix(text, name))
	var settings []setting
	var twice bool
	switch name {
	case "avoid":
		a := defaultAvoid()
		twice, p.avoid, settings = p.avoid != nil, &a, a.settings()
	case "retry":
		r := defaultRetry()
		twice, p.retry, settings = p.retry != nil, &r, r.settings()
	case "hedge":
		h := defaultHedge()
		twice, p.hedge, settings = p.hedge != nil, &h, h.settings()
	default:
		return suggest.Unknown("addition", name, []string{additions[0].Name, additions[1].Name, additions[2].Name})
	}
	if twice {
		return fmt.Errorf("%s is given twice", name)
	}
	given := make(map[string]bool)
	if err := readSettings(rest, settings, given); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	if name == "retry" {
		p.retry.complete(given)
	}
	return nil
}

// readSettings parses the optional parenthesized list after an addition's name, and adds the names in it to given.
func readSettings(text string, settings []setting, given map[string]bool) error {
	if text == "" {
		return nil
	}
	list, ok := strings.CutSuffix(strings.TrimPrefix(text, "("), ")")
	if !ok || text[0] != '(' {
		return errors.New("want a closing parenthesis at the end")
	}
	for item := range strings.SplitSeq(list, ",") {
		name, value, ok := strings.Cut(item, "=")
		name, value = strings.TrimSpace(name), strings.TrimSpace(value)
		if !ok {
			return fmt.Errorf("%q: want a name and a value, as in %s=%s", strings.TrimSpace(item), settings[0].name, settings[0].write())
		}
		s, err := settingNamed(name, settings)
		switch {
		case err != nil:
			return err
		case given[name]:
			return fmt.Errorf("%s is given twice", name)
		}
		given[name] = true
		if err := s.read(value); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return nil
}

func settingNamed(name string, settings []setting) (setting, error) {
	var names []string
	for _, s := range settings {
		if s.name == name {
			return s, nil
		}
		names = append(names, s.name)
	}
	return setting{}, suggest.Unknown("setting", name, names)
}

// formatSettings is the inverse of readSettings. It omits settings that have their default value.
func formatSettings(settings, defaults []setting) string {
	var items []string
	for i, s := range settings {
		if text := s.write(); text != defaults[i].write() {
			items = append(items, s.name+"="+text)
		}
	}
	if len(items) == 0 {
		return ""
	}
	return "(" + strings.Join(items, ", ") + ")"
}

func intCodec(p *int, lo, hi int) codec {
	return codec{func(s string) error {
		n, err := strconv.Atoi(s)
		if err != nil || n < lo || n > hi {
			return fmt.Errorf("want a whole number from %d to %d, not %q", lo, hi, s)
		}
		*p = n
		return nil
	}, func() string { return strconv.Itoa(*p) }}
}

// maxDuration is the upper limit for durations in a policy. It exceeds any sensible client timeout.
const maxDuration = time.Hour

func durationCodec(p *time.Duration) codec {
	return codec{func(s string) (err error) {
		*p, err = parseDuration(s)
		return err
	}, func() string { return p.String() }}
}

// positiveDurationCodec is like durationCodec, but rejects 0.
func positiveDurationCodec(p *time.Duration) codec {
	any := durationCodec(p)
	return codec{func(s string) error {
		if err := any.read(s); err != nil || *p > 0 {
			return err
		}
		return fmt.Errorf("want more than 0s, not %q", s)
	}, any.write}
}

func parseDuration(s string) (time.Duration, error) {
	d, err := quantity.Duration(s)
	if err != nil || d < 0 || d > maxDuration {
		return 0, fmt.Errorf("want a duration from 0s to %v, such as 5ms, not %q", maxDuration, s)
	}
	return d, nil
}

func percentCodec(p *float64) codec {
	return codec{func(s string) error {
		digits, ok := strings.CutSuffix(s, "%")
		x, err := strconv.ParseFloat(strings.TrimSpace(digits), 64)
		if !ok || err != nil || !(x >= 0.1 && x <= 100) {
			return fmt.Errorf("want a percentage from 0.1%% to 100%%, not %q", s)
		}
		*p = x / 100
		return nil
	}, func() string { return percent(*p) + "%" }}
}

// orNone extends a codec with the word none, which stands for the given value.
func orNone[T comparable](c codec, p *T, none T) codec {
	const word = "none"
	return codec{func(s string) error {
		if s == word {
			*p = none
			return nil
		}
		if err := c.read(s); err != nil {
			return fmt.Errorf("%w; %s turns it off", err, word)
		}
		return nil
	}, func() string {
		if *p == none {
			return word
		}
		return c.write()
	}}
}

// percent formats a fraction as a percentage, to a budget's resolution of 0.1%.
func percent(share float64) string {
	return strconv.FormatFloat(float64(int(share*1000+0.5))/10, 'f', -1, 64)
}

// choiceCodec maps two words to false and true.
func choiceCodec(p *bool, no, yes string) codec {
	return codec{func(s string) error {
		switch s {
		case no:
			*p = false
		case yes:
			*p = true
		default:
			return fmt.Errorf("want %s or %s, not %q", no, yes, s)
		}
		return nil
	}, func() string {
		if *p {
			return yes
		}
		return no
	}}
}
