package chaos

import (
	"fmt"
	"math"

	"nines/internal/base/quantity"
)

// percentAndDelay parses a percentage followed by a duration, such as "20%, 10ms".
func (p *parser) percentAndDelay(f *fault) (err error) {
	a, k := &f.amount, f.kind
	if a.percent, err = p.percent(k); err != nil {
		return err
	}
	if err := p.expect(",", k); err != nil {
		return err
	}
	at := p.tok.pos
	if a.d, err = p.duration(k); err != nil {
		return err
	}
	if a.d <= 0 {
		return p.fail(at, "%s by up to %v: the duration must be more than 0", k.Name, a.d)
	}
	return nil
}

// rateUnits are decimal, as is usual for networks. The largest comes first.
var rateUnits = [...]struct {
	name  string
	bytes int64
}{
	{"GB/s", 1e9}, {"MB/s", 1e6}, {"kB/s", 1e3}, {"B/s", 1},
}

// maxRate is faster than any link. Higher rates would only be lost to rounding.
const maxRate = 1e15

// rate parses a number of bytes per second, such as 1.5MB/s.
func (p *parser) rate(k *kind) (int64, error) {
	t := p.tok
	if x, err := quantity.Bandwidth(p.withUnit()); err == nil {
		bytes := math.Round(x)
		if bytes < 1 || bytes > maxRate {
			return 0, p.fail(t.pos, "%s is out of range: want from 1B/s to %s", t.text, rateText(maxRate))
		}
		return int64(bytes), nil
	}
	return 0, p.fail(t.pos, "found %s instead of a rate in B/s, kB/s, MB/s or GB/s, such as 1MB/s: want %s", t, k.usage())
}

// rateText formats a rate in the largest unit that divides it.
func rateText(bytes int64) string {
	for _, u := range rateUnits {
		if bytes%u.bytes == 0 {
			return fmt.Sprintf("%d%s", bytes/u.bytes, u.name)
		}
	}
	panic("chaos: unreachable: the last unit is 1 B/s")
}
