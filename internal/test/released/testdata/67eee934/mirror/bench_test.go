package mirror_test

import (
	"testing"

	"nines/bench/benchtest"
	"user/mirror"
)

func BenchmarkKill(b *testing.B) {
	benchtest.Run(b, `
systems: [mirror]
nodes: 2
time: virtual
duration: 10s
load: {rate: 200}
probes: {once: true}
faults: [{at: 2s, jitter: 1s, for: 3s, fault: kill(leader)}]
`, benchtest.System{Name: "mirror", Open: mirror.Open})
}
