package record

import "time"

// ActivePeriod returns when the requests were due that the ratios, rates and percentiles of a fault cover.
//
// Its length must not depend on the system, or good requests would dilute the bad ones the more, the slower the system
// is. So it ends when healing begins, however long a restart then takes, and is no longer than the scenario states. If
// the fault was active for longer, because a shutdown or the stages of a sequence took time, it is the part of that
// length in which the most requests were not good.
func (t *Load) ActivePeriod(f Span) Period {
	end := max(f.Start, min(f.HealFrom, t.End))
	length := f.HealFrom - max(f.Start, f.Injected)
	if f.For > 0 {
		length = min(length, f.For)
	}
	if length <= 0 || length >= end-f.Start {
		return Period{f.Start, end}
	}
	bad := func(from time.Duration) int {
		return t.Due.Count(from, from+length) - t.Served.Count(from, from+length)
	}
	worst := f.Start
	for from := f.Start; from < end-length; {
		if from = min(from+t.TimelineBin, end-length); bad(from) > bad(worst) {
			worst = from
		}
	}
	return Period{worst, worst + length}
}
