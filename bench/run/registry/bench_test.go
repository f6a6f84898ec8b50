package registry_test

import (
	"fmt"
	"sync"
	"syscall"
	"testing"
	"time"

	"nines/adapters/host/inproc"
	"nines/adapters/replica"
	"nines/bench"
	"nines/bench/run/registry"
)

// BenchmarkWrite measures the CPU time of a replicated write, summed over all nodes, with zero network
// and disk latency.
func BenchmarkWrite(b *testing.B) {
	for _, sessions := range []int{1, 64, 1024} {
		for _, name := range []string{"etcdraft", "hashiraft", "paxos", "raft"} {
			b.Run(fmt.Sprintf("sessions=%d/system=%s", sessions, name), func(b *testing.B) { write(b, name, sessions) })
		}
	}
}

func write(b *testing.B, name string, sessions int) {
	s, err := registry.Lookup(name)
	if err != nil {
		b.Fatal(err)
	}
	p, err := s.Prepare(s.Effective(nil))
	if err != nil {
		b.Fatal(err)
	}
	c, err := p.Start(inproc.Config{
		Nodes:  []string{"n1", "n2", "n3"},
		Timing: replica.Timing{Heartbeat: 100 * time.Millisecond, Election: time.Second},
		Batch:  replica.Batch{MaxBytes: 1 << 20, MaxEntries: 1024},
	})
	if err != nil {
		b.Fatal(err)
	}
	defer c.Close()
	leader := ""
	for leader == "" {
		time.Sleep(10 * time.Millisecond)
		leader = c.(bench.Inspector).Status("n1").Leader
	}
	each := b.N/sessions + 1
	b.ReportAllocs()
	b.ResetTimer()
	before := cpuTime(b)
	var running sync.WaitGroup
	for i := range uint64(sessions) {
		running.Go(func() {
			cl, err := c.Dial(b.Context(), leader, i+1)
			for k := 0; k < each && err == nil; k++ {
				_, err = cl.Do(b.Context(), &bench.Op{Kind: bench.Write, Key: i, Arg: i<<32 | uint64(k) + 1, Size: 16})
			}
			if err != nil {
				b.Error(err)
			}
		})
	}
	running.Wait()
	b.ReportMetric(float64((cpuTime(b)-before).Microseconds())/float64(each*sessions), "cpu-µs/op")
}

// cpuTime returns the CPU time used by this process.
func cpuTime(b *testing.B) time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		b.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
