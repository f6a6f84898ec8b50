package sendwindow

import "time"

const (
	// intervalLength is how often a node's throughput is compared with its load.
	intervalLength = 250 * time.Millisecond
	// rateTolerance is the factor within which two rates count as equal.
	rateTolerance = 1.1
	// leastFloor is enough requests in flight to fill a connection pool, or a batch of a slow system.
	leastFloor = 64
)

// An overload detects that a node is offered more than it has ever sustained, and is falling behind. A fault
// under a load that the node has sustained is no overload: what the full load then does to the system is a result.
type overload struct {
	// floor is how many requests the node may always have in flight, or 0 if it is not overloaded.
	floor     int
	sustained float64       // the highest rate, per second, that the node has kept up with
	fastest   time.Duration // the lowest latency of a success
	lastMean  time.Duration // the mean latency in the previous interval
	wasBehind bool          // the node fell behind in the previous interval
	interval
}

type interval struct {
	elapsed            time.Duration
	offered, succeeded int
	latency            time.Duration // the sum over the requests that succeeded
	held               bool          // a request was not admitted
}

func (i *interval) mean() time.Duration { return i.latency / time.Duration(max(1, i.succeeded)) }

func (o *overload) addSuccess(took time.Duration) {
	o.succeeded++
	o.latency += took
	if o.fastest == 0 || took < o.fastest {
		o.fastest = took
	}
}

// queueMoves tells a queue, through which the successes have passed, from requests that hang while others
// overtake them. In a queue, the latency of the successes either explains the number in flight by Little's
// law, or is rising steeply.
func (o *overload) queueMoves(inFlight int) bool {
	explained := int(o.latency / o.elapsed)
	return explained > inFlight/4 || o.mean()-o.lastMean > o.elapsed/4
}

// advance adds to the current interval, and evaluates it once it is complete.
func (o *overload) advance(by time.Duration, inFlight int) {
	o.elapsed += by
	if o.elapsed < intervalLength {
		return
	}
	rate := float64(o.offered) / o.elapsed.Seconds()
	throughput := float64(o.succeeded) / o.elapsed.Seconds()
	keptUp := !o.held && throughput*rateTolerance >= rate
	if keptUp {
		o.sustained = max(o.sustained, min(rate, throughput))
	}
	behind := !keptUp && rate > o.sustained*rateTolerance && o.queueMoves(inFlight)
	floor := int(throughput * max(Period, o.fastest).Seconds())
	floor = min(max(floor, leastFloor), Burst)
	switch {
	case o.floor > 0 && !o.held:
		o.floor = 0
	case o.floor > 0 || behind && o.wasBehind && inFlight > floor:
		o.floor = max(o.floor, floor)
	}
	o.wasBehind = behind
	o.lastMean = o.mean()
	o.interval = interval{}
}
