package calvin

// An epochClock is a node's estimate of the time that all sequencers share. It follows the clock that is furthest
// ahead, because an epoch can be skipped but not repeated.
type epochClock struct {
	now        int // ticks since the node started
	offset     int
	epochTicks int
}

func (c *epochClock) read() int { return c.now + c.offset }

func (c *epochClock) advanceTo(time int) { c.offset = max(c.offset, time-c.now) }

// observe takes note that some leader has sealed an epoch.
func (c *epochClock) observe(epoch uint64) { c.advanceTo(int(epoch) * c.epochTicks) }

// lastEpoch returns the last epoch that has ended. The first one is 1.
func (c *epochClock) lastEpoch() uint64 { return c.epochsIn(c.read()) }

func (c *epochClock) epochsIn(ticks int) uint64 { return uint64(ticks / c.epochTicks) }

func (c *epochClock) ticksLeftInEpoch() int { return c.epochTicks - c.read()%c.epochTicks }
