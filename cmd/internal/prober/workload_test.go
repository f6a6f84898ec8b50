package prober

import (
	"errors"
	"math/rand/v2"
	"testing"
	"time"
)

// Only the probes fail, apart from one second. The load is sent at multiples of 7 ms, and the probes of 20 ms.
func TestSuccessesOfTheLoadDivideALiveOutage(t *testing.T) {
	s := &service{nodes: 1, connections: 64, rate: 50, load: 1000. / 7, latency: ms, length: 20 * time.Second}
	s.held = func(arrived time.Duration, _ *rand.Rand) (time.Duration, error) {
		isProbe := arrived%(20*ms) == 0
		if isProbe && contains(between(8000, 14_000), arrived) || contains(between(10_000, 11_000), arrived) {
			return 0, errors.New("status 503")
		}
		return 0, nil
	}
	r, report := s.watch(t, 1)
	if len(r.Outages) != 1 || report.Gaps.Count != 1 {
		t.Fatalf("the live lines have %+v, and the report %+v", r.Outages, report.Gaps.List)
	}
	if live := r.Outages[0].Length(); (live-time.Second).Abs() > 40*ms || (live-toDuration(report.Gaps.Total)).Abs() > ms {
		t.Errorf("the live line has %v, and the report %v ms, want 1s", live, report.Gaps.Total)
	}
}
