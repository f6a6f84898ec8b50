package trial

import (
	"testing"
	"time"

	"nines/bench"
)

func TestHealthWaitsForTheApplication(t *testing.T) {
	const since, bin = 10 * time.Second, 100 * time.Millisecond
	v := &healthMonitor{application: true, bin: bin, ring: make([]healthBin, 10)}
	v.latency = healthyLatency{deadline: time.Second, bin: bin, slowest: map[int64]time.Duration{}}
	for _, step := range []struct {
		why    string
		sample bench.Sample
		serves bool
	}{
		{"a write before the fault", bench.Sample{Class: bench.Main, Kind: bench.Write, Outcome: bench.OK, Sent: 9 * time.Second}, false},
		{"a probe", bench.Sample{Class: bench.Probe, Kind: bench.Write, Outcome: bench.OK, Sent: 12 * time.Second}, false},
		{"a read while writes hang", bench.Sample{Class: bench.Main, Kind: bench.Read, Outcome: bench.OK, Sent: 13 * time.Second}, false},
		{"a failure", bench.Sample{Class: bench.Main, Kind: bench.Write, Outcome: bench.Unknown, Sent: 14 * time.Second}, false},
		{"a write just after it", bench.Sample{Class: bench.Main, Kind: bench.Write, Outcome: bench.OK, Sent: 14*time.Second + bin}, false},
		{"a later write", bench.Sample{Class: bench.Main, Kind: bench.Write, Outcome: bench.OK, Sent: 17 * time.Second}, true},
	} {
		step.sample.Due, step.sample.Done = step.sample.Sent, step.sample.Sent
		if v.count(&step.sample); v.applicationServes(since) != step.serves {
			t.Errorf("after %s: serves is %v", step.why, !step.serves)
		}
	}
}
