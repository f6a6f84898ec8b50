package scenario

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	yaml "go.yaml.in/yaml/v4"

	"nines/chaos"
	"nines/internal/humanize"
	"nines/internal/quantity"
	"nines/internal/suggest"
	"nines/results"
)

// value is the codec for a scalar. parse validates and stores a text, and print writes it back.
func value(want string, parse func(text string) error, print func() *yaml.Node) codec {
	return codec{
		read: func(d *decoder, path string, n *yaml.Node) {
			if !isText(n) {
				d.failf(path, "found a %s: want %s%s", kindName(n), want, matrixHint(path, n))
			} else if err := parse(strings.TrimSpace(n.Value)); err != nil {
				d.failf(path, "%w", err)
			}
		},
		write: print,
		shape: func() shape { return shape{name: "string", schema: scalarSchema()} },
	}
}

// text is the codec for any string.
func text(p *string) codec {
	return value("a string",
		func(s string) error { *p = s; return nil },
		func() *yaml.Node { return textNode(*p) })
}

// label is the codec for a name that is safe as a directory name.
func label(p *string) codec {
	return value("a name", func(s string) error {
		if !results.ValidLabel(s) {
			return fmt.Errorf("%q: want up to 100 letters, digits and . _ -, beginning with a letter or digit", s)
		}
		*p = s
		return nil
	}, func() *yaml.Node { return textNode(*p) }).
		describedAs("name", keywords{"type": []string{"string", "number"}, "pattern": `^[A-Za-z0-9][A-Za-z0-9._-]{0,99}$`})
}

// oneOf is the codec for one of the known names. what names the set in errors.
func oneOf[T ~string](p *T, what string, known ...T) codec {
	names, enum := make([]string, len(known)), make([]any, len(known))
	for i, k := range known {
		names[i], enum[i] = string(k), k
	}
	return value("one of "+strings.Join(names, ", "), func(s string) error {
		for _, k := range known {
			if s == string(k) {
				*p = k
				return nil
			}
		}
		return suggest.Unknown(what, s, names)
	}, func() *yaml.Node { return textNode(string(*p)) }).
		describedAs("one of "+strings.Join(names, ", "), keywords{"enum": enum})
}

// bounds is an inclusive range of numbers.
type bounds struct{ lo, hi float64 }

func atLeast(lo float64) bounds { return bounds{lo, math.Inf(1)} }

func (b bounds) check(written string, x float64) error {
	switch {
	case x >= b.lo && x <= b.hi:
		return nil
	case b.hi <= 1000: // the range is narrow, so the error names both of its ends
		return fmt.Errorf("%s: want %s to %s", written, decimal(b.lo), decimal(b.hi))
	case x < b.lo:
		return fmt.Errorf("%s: want %s or more", written, decimal(b.lo))
	default:
		return fmt.Errorf("%s: want %s or less", written, decimal(b.hi))
	}
}

func decimal(x float64) string { return strconv.FormatFloat(x, 'f', -1, 64) }

// number is the codec for a number within the bounds.
func number(p *float64, b bounds) codec { return numberFrom(quantity.Number, p, b) }

// frequency is the codec for a number of events per second within the bounds.
func frequency(p *float64, b bounds) codec {
	return numberFrom(quantity.Rate, p, b).describedAs("number per second", anyOf(b.schema("number"), matching(ratePattern)))
}

func numberFrom(parse func(string) (float64, error), p *float64, b bounds) codec {
	return value("a number", func(s string) error {
		x, err := parse(s)
		if err != nil {
			return err
		}
		if err := b.check(s, x); err != nil {
			return err
		}
		*p = x
		return nil
	}, func() *yaml.Node { return plainNode(decimal(*p)) }).describedAs("number", b.schema("number"))
}

// share is the codec for a fraction from lo to 1, which may be written as a percentage.
func share(p *float64, lo float64) codec {
	return value("a fraction such as 0.95 or 95%", func(s string) error {
		digits, percent := strings.CutSuffix(s, "%")
		x, err := strconv.ParseFloat(strings.TrimSpace(digits), 64)
		if percent {
			x /= 100
		}
		if err != nil || !(x >= lo && x <= 1) {
			return fmt.Errorf("%q: want a fraction from %s to 1, such as 0.95 or 95%%", s, decimal(lo))
		}
		*p = x
		return nil
	}, func() *yaml.Node { return plainNode(decimal(*p)) }).
		describedAs("fraction", anyOf(bounds{lo, 1}.schema("number"), matching(`^`+decimalPattern+` *%$`)))
}

// count is the codec for an integer within the bounds.
func count[T int | uint64](p *T, b bounds) codec {
	return value("a whole number", func(s string) error {
		x, err := whole[T](s)
		if err != nil {
			return err
		}
		if err := b.check(s, float64(x)); err != nil {
			return err
		}
		*p = x
		return nil
	}, func() *yaml.Node { return plainNode(fmt.Sprint(*p)) }).describedAs("integer", integerSchema(b))
}

func whole[T int | uint64](s string) (x T, err error) {
	digits := strings.ReplaceAll(s, "_", "")
	switch p := any(&x).(type) {
	case *int:
		*p, err = strconv.Atoi(digits)
	case *uint64:
		*p, err = strconv.ParseUint(digits, 10, 64)
	}
	const exact = 1 << 53 // float64 represents every integer up to this
	switch big, notEven := quantity.Number(digits); {
	case err == nil:
		return x, nil
	case notEven == nil && big == math.Trunc(big) && big >= 0 && big <= exact: // accept an integer such as 3.0, 1e3 or 10k
		return T(big), nil
	case notEven == nil && big == math.Trunc(big) && big < 0:
		return 0, fmt.Errorf("%s: want 0 or more", s)
	case notEven == nil && big == math.Trunc(big):
		return 0, fmt.Errorf("%s is too large", s)
	default:
		return 0, fmt.Errorf("%q is not a whole number: want one such as 3", s)
	}
}

// maxDuration limits every duration in a scenario, so that sums of a few cannot overflow.
const maxDuration = 10_000 * time.Hour

// duration is the codec for a duration of at least lo. It accepts the unit T.
func duration(p *time.Duration, lo time.Duration) codec {
	return codec{
		read: func(d *decoder, path string, n *yaml.Node) {
			value("a duration such as 5s or 250ms", func(s string) error {
				t, err := inT(d, path, s, chaos.Timeout.Time)
				switch {
				case err != nil:
					return fmt.Errorf("%q is not a duration: want a number with a unit, such as 5s, 250ms or 20T (20 election timeouts)", s)
				case t < lo:
					return fmt.Errorf("%s: want %s or more", s, humanize.Span(lo))
				case t > maxDuration:
					return fmt.Errorf("%s: want %s or less", s, humanize.Span(maxDuration))
				}
				*p = t
				return nil
			}, nil).read(d, path, n)
		},
		write: func() *yaml.Node { return plainNode(humanize.Span(*p)) },
	}.describedAs("duration", durationSchema())
}

// onOff is the codec for a boolean.
func onOff(p *bool) codec {
	return value("on or off", func(s string) error {
		switch strings.ToLower(s) {
		case "on", "true", "yes":
			*p = true
		case "off", "false", "no":
			*p = false
		default:
			return fmt.Errorf("%q: want on or off", s)
		}
		return nil
	}, func() *yaml.Node {
		if *p {
			return plainNode("on")
		}
		return plainNode("off")
	}).describedAs("on or off", keywords{"enum": []any{"on", "off", true, false, "yes", "no"}})
}

// units are the units in which sizes are written, largest first.
var units = [...]struct {
	name  string
	bytes int
}{
	{"GiB", 1 << 30}, {"MiB", 1 << 20}, {"KiB", 1 << 10},
}

// size is the codec for a number of bytes within the bounds.
func size(p *int, b bounds) codec { return sizeFrom(quantity.Size, p, b) }

// bandwidth is the codec for bytes per second. A size stands for that size per second.
func bandwidth(p *int) codec {
	return sizeFrom(func(s string) (int64, error) {
		if n, err := quantity.Size(s); err == nil && !strings.HasSuffix(s, "b") { // 100Mb may mean bits
			return n, nil
		}
		x, err := quantity.Bandwidth(s)
		if err != nil {
			return 0, err
		}
		return quantity.Size(decimal(math.Ceil(x)))
	}, p, atLeast(0)).describedAs("bandwidth", anyOf(sizeSchema(atLeast(0)), matching(bandwidthPattern)))
}

func sizeFrom(parse func(string) (int64, error), p *int, b bounds) codec {
	return value("a size such as 100 or 1MiB", func(s string) error {
		n, err := parse(s)
		if err != nil {
			return err
		}
		if err := b.check(s, float64(n)); err != nil {
			return fmt.Errorf("%w bytes", err)
		}
		*p = int(n)
		return nil
	}, func() *yaml.Node {
		for _, u := range units {
			if *p >= u.bytes && *p%u.bytes == 0 {
				return plainNode(strconv.Itoa(*p/u.bytes) + u.name)
			}
		}
		return plainNode(strconv.Itoa(*p))
	}).describedAs("size", sizeSchema(b))
}
