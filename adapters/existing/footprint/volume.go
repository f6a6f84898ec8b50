package footprint

import (
	"fmt"
	"time"

	"nines/internal/humanize"
)

// A Cost says how a product stores the writes of nines.
type Cost struct {
	Record    int  // approximate bytes per stored record, without the value
	Revisions bool // an overwritten value is kept until the cluster is compacted
}

// A Volume describes how much a watch or a trial writes.
type Volume struct {
	Cost
	Rate      float64 // writes per second
	NewKeys   float64 // writes per second that create a new key
	Keys      uint64  // number of keys that the remaining writes overwrite
	Unpaced   uint64  // how many of those keys may be written at once, as by a preload
	ValueSize int
	Queue     int64 // if the writes are messages: the most bytes that their queue holds
}

// Growth returns the bytes per second by which the cluster's data grows.
func (v Volume) Growth() float64 {
	if v.Revisions {
		return v.Rate * float64(v.Record+v.ValueSize)
	}
	return v.NewKeys * float64(v.Record+v.ValueSize)
}

// negligible is the number of bytes that are too few to matter for any quota.
const negligible = 16 << 10

// Negligible reports whether the data stays too small to matter for any quota.
func (v Volume) Negligible() bool { return v.Growth() == 0 && v.bounded() < negligible }

// Budget is how much an open-ended watch may store in a cluster whose quota is unknown.
const Budget = 250e6

// Space returns the size of a container in which a [Guard] lets the keys be written, or [Budget] if they grow
// without end.
func (v Volume) Space() int64 {
	const least = 1 << 20
	if v.Growth() > 0 {
		return Budget
	}
	return least + 4*int64(v.bounded()) // the guard stops at a third
}

// burst returns the bytes that the first writes to the keys may take before a [Guard] can stop them.
func (v Volume) burst() int64 {
	keys := min(float64(v.Keys), max(float64(v.Unpaced), backlog*v.Rate))
	return int64(keys * float64(v.Record+v.ValueSize))
}

func (v Volume) bounded() float64 {
	return float64(v.Keys)*float64(v.Record+v.ValueSize) + float64(v.Queue)
}

// String describes the volume, such as "50 writes per second, to 3 keys (about 400 B in total)".
func (v Volume) String() string {
	text := fmt.Sprintf("%.4g writes per second", v.Rate)
	hourly := Bytes(v.Growth() * time.Hour.Seconds())
	switch {
	case v.Queue > 0:
		return fmt.Sprintf("%s, to a queue of at most %s per replica", text, Bytes(v.Queue))
	case v.Revisions:
		return fmt.Sprintf("%s, whose revisions take about %s per hour until the cluster is compacted", text, hourly)
	case v.NewKeys > 0:
		return fmt.Sprintf("%s, which create %.0f keys per hour (about %s)", text, v.NewKeys*time.Hour.Seconds(), hourly)
	}
	return fmt.Sprintf("%s, to %s (about %s in total)", text, humanize.Count(int(v.Keys), "key"), Bytes(v.bounded()))
}

// Bytes formats a size with a decimal unit.
func Bytes[T int64 | float64](size T) string {
	n, units := float64(size), []string{"B", "kB", "MB", "GB", "TB"}
	for ; n >= 999.5 && len(units) > 1; units = units[1:] {
		n /= 1000
	}
	return humanize.Digits(n) + " " + units[0]
}
