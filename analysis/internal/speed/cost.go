package speed

import (
	"encoding/json"
	"math"
	"time"

	"nines/analysis/internal/number"
	"nines/bench"
)

// Servers is the resource usage of all nodes' processes.
type Servers struct {
	CPU    float64 `json:"cpu_us_per_op"` // also included in [PerOp]
	Memory float64 `json:"memory_mb"`     // memory in use at the end of the measured period
}

// PerOp is the cost of one successful operation, probes included.
type PerOp struct {
	CPU      float64 `json:"cpu_us"`
	Messages float64 `json:"messages"`
	Bytes    float64 `json:"bytes"`
	Syncs    float64 `json:"syncs"`
}

// perOp divides the cost of the measured period by its successful operations. These include the probes,
// which also contribute to the cost.
func (t *trial) perOp() PerOp {
	if !t.Kind().HasNodeStates() {
		return PerOp{math.NaN(), math.NaN(), math.NaN(), math.NaN()}
	}
	n := float64(t.succeeded())
	per := func(total float64) float64 { return number.Ratio(total, n) }
	cpu := per(float64(t.Facts.CPU) / float64(time.Microsecond))
	if t.Facts.Virtual || t.Facts.Unmetered() { // CPU time was not modeled or not measured
		cpu = math.NaN()
	}
	if t.Facts.Uncounted {
		return PerOp{cpu, math.NaN(), math.NaN(), math.NaN()}
	}
	return PerOp{
		CPU:      cpu,
		Messages: per(float64(t.Facts.Cost.Messages)),
		Bytes:    per(float64(t.Facts.Cost.Bytes)),
		Syncs:    per(float64(t.Facts.Cost.Syncs)),
	}
}

// succeeded counts the operations that succeeded in the measured period, including probes.
func (t *trial) succeeded() (n int) {
	if exact := t.Exact(); exact != nil {
		return int(exact.Succeeded)
	}
	for s := range t.Each {
		if s.Outcome == bench.OK && s.Class != bench.Delivery && s.Done >= 0 && s.Done < t.End {
			n++
		}
	}
	return n
}

// servers returns the servers' resource usage, or nil if the nodes are not separate processes.
func (t *trial) servers() *Servers {
	u := t.Facts.Usage
	if u == nil || u.Servers == nil {
		return nil
	}
	n := t.succeeded()
	if n == 0 {
		return nil
	}
	return &Servers{CPU: float64(u.Servers.CPU) / float64(time.Microsecond) / float64(n), Memory: float64(u.Servers.Memory) / 1e6}
}

// perOpJSON is the JSON form of [PerOp].
type perOpJSON struct {
	CPU      number.MS `json:"cpu_us"`
	Messages number.MS `json:"messages"`
	Bytes    number.MS `json:"bytes"`
	Syncs    number.MS `json:"syncs"`
}

// MarshalJSON writes missing values as null.
func (p PerOp) MarshalJSON() ([]byte, error) {
	return json.Marshal(perOpJSON{number.MS(p.CPU), number.MS(p.Messages), number.MS(p.Bytes), number.MS(p.Syncs)})
}

// UnmarshalJSON reads what MarshalJSON writes.
func (p *PerOp) UnmarshalJSON(b []byte) error {
	var v perOpJSON
	if err := json.Unmarshal(b, &v); err != nil {
		return err
	}
	*p = PerOp{CPU: float64(v.CPU), Messages: float64(v.Messages), Bytes: float64(v.Bytes), Syncs: float64(v.Syncs)}
	return nil
}
