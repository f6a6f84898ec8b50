package trial

import (
	"testing"
	"time"

	"nines/bench"
)

type fixedHolder struct {
	Contenders
	name string
}

func (h fixedHolder) Holder() string { return h.name }

func TestServiceNeedsAWorkingHolder(t *testing.T) {
	const bin, healed, now = 100 * time.Millisecond, 2 * time.Second, 10 * time.Second
	for _, c := range []struct {
		contenders Contenders
		lastWrite  time.Duration
		want       bool
	}{
		{nil, time.Second, true},
		{fixedHolder{name: "c1"}, 9 * time.Second, true},
		{fixedHolder{name: "c1"}, time.Second, false}, // its lease outlives it
		{fixedHolder{}, 3 * time.Second, false},
	} {
		at := healed
		v := &healthMonitor{
			now: func() time.Duration { return at }, ready: func() bool { return true }, applied: func() []logPosition { return nil },
			probed: [][]string{{"n1"}}, probe: bench.Probe, bin: bin, readySince: -1, contenders: c.contenders,
			latency: healthyLatency{deadline: bin, bin: bin, slowest: map[int64]time.Duration{}}, ring: make([]healthBin, now/bin),
		}
		v.Healthy(healed)
		write := func(class bench.Class, due time.Duration) {
			v.count(&bench.Sample{Class: class, Kind: bench.Write, Outcome: bench.OK, Due: due, Sent: due, Done: due + time.Millisecond})
		}
		write(bench.Main, c.lastWrite)
		for ; at < now; at += bin {
			write(bench.Probe, at)
		}
		if healthy, serves := v.Healthy(healed), v.serves(healed, nil); healthy != c.want || serves != c.want {
			t.Errorf("%+v: healthy: %t, serves: %t", c, healthy, serves)
		}
	}
}
