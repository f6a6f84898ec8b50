package remote

import "time"

const (
	// Agents' clocks are sampled every syncInterval, with probesPerSync consecutive requests. The one
	// with the shortest round trip is the most accurate.
	syncInterval  = 250 * time.Millisecond
	probesPerSync = 8
	// A clock reading whose uncertainty exceeds busyWidth times the smallest so far was taken under
	// load. Such readings are skipped for up to maxSyncDelay, in the hope of a better one.
	busyWidth    = 2
	maxSyncDelay = 5 * time.Second
)

// A reading is the result of one time request: when the agent's clock showed at, the trial's clock was
// ahead of it by between lo and hi.
type reading struct{ at, lo, hi time.Duration }

func (r reading) width() time.Duration { return r.hi - r.lo }

// A clock converts an agent's timestamps to the trial's clock.
type clock struct {
	offsets   []breakpoint  // piecewise linear offset, sorted by at
	last      reading       // the last committed reading
	best      reading       // the narrowest reading since then
	fresh     bool          // best is valid
	narrowest time.Duration // minimum width of the committed readings
	maxError  time.Duration // bound on the offset's error, up to last
}

// A breakpoint is where the offset changes slope. The offset is constant before the first breakpoint and
// after the last.
type breakpoint struct{ at, offset time.Duration }

// read records a time request. sent and back are on the trial's clock, and answered is on the agent's.
func (c *clock) read(sent, answered, back time.Duration) {
	r := reading{answered, sent - answered, back - answered}
	if !c.fresh || r.width() <= c.best.width() {
		c.best, c.fresh = r, true
	}
}

// discardBest discards the uncommitted readings.
func (c *clock) discardBest() { c.fresh = false }

// commit adopts the best reading since the last commit. Unless must is set, it may wait for a narrower
// one. now is the agent's latest timestamp, and no later one has been converted yet.
func (c *clock) commit(now time.Duration, must bool) {
	r := c.best
	if !c.fresh {
		return
	}
	if c.offsets == nil {
		c.offsets = []breakpoint{{r.at, r.lo + r.width()/2}}
		c.last, c.narrowest = r, r.width()
	}
	if !must && r.width() > busyWidth*c.narrowest && now-c.last.at < maxSyncDelay {
		return
	}
	c.fresh = false
	c.maxError = max(c.maxError, c.errorBound(c.last, r))
	c.last, c.narrowest = r, min(c.narrowest, r.width())
	c.slew(now, r)
}

// slew adjusts the clock offset gradually, from the given agent time on, to the nearest value within the
// bounds of reading r.
func (c *clock) slew(now time.Duration, r reading) {
	is := c.offsetAt(now)
	to := min(max(is, r.lo), r.hi)
	end := len(c.offsets)
	for end > 1 && c.offsets[end-1].at > now {
		end--
	}
	if to == is && end == len(c.offsets) {
		return
	}
	c.offsets = append(c.offsets[:end], breakpoint{now, is}, breakpoint{now + syncInterval, to})
}

// errorBound returns the maximum error of the offset between two readings, assuming that the true offset
// is monotonic between them.
func (c *clock) errorBound(a, b reading) time.Duration {
	least, most := c.offsetAt(a.at), c.offsetAt(a.at)
	reach := func(add time.Duration) { least, most = min(least, add), max(most, add) }
	reach(c.offsetAt(b.at))
	for i := len(c.offsets) - 1; i >= 0 && c.offsets[i].at > a.at; i-- {
		if c.offsets[i].at < b.at {
			reach(c.offsets[i].offset)
		}
	}
	return max(max(a.hi, b.hi)-least, most-min(a.lo, b.lo))
}

// offsetAt returns the trial's clock minus the agent's, at the given agent time.
func (c *clock) offsetAt(at time.Duration) time.Duration {
	i := len(c.offsets) - 1
	for i > 0 && c.offsets[i].at > at {
		i--
	}
	from := c.offsets[i]
	if at <= from.at || i+1 == len(c.offsets) {
		return from.offset
	}
	to := c.offsets[i+1]
	share := float64(at-from.at) / float64(to.at-from.at)
	return from.offset + time.Duration(share*float64(to.offset-from.offset))
}

// gained returns how much the agent's clock has gained on the trial's.
func (c *clock) gained() time.Duration {
	return c.offsets[0].offset - c.offsets[len(c.offsets)-1].offset
}
