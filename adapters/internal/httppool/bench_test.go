//go:build unix

package httppool

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
)

// BenchmarkRequest sends GET requests in a closed loop to a server in this process, as make peers does. The CPU time
// and the allocations include the server's. Unlike the rate, they depend little on what else the machine does.
func BenchmarkRequest(b *testing.B) {
	for _, sessions := range []int{1, 64} {
		for _, body := range []string{"", `{"value":"1"}`} {
			b.Run(fmt.Sprintf("sessions=%d/body=%d", sessions, len(body)), func(b *testing.B) { closedLoop(b, sessions, body) })
		}
	}
}

func closedLoop(b *testing.B, sessions int, body string) {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, body) }))
	defer s.Close()
	p := New(Config{})
	defer p.Close()
	q, _ := http.NewRequestWithContext(b.Context(), http.MethodGet, s.URL, nil)
	var sent atomic.Int64
	var all sync.WaitGroup
	b.ReportAllocs()
	b.ResetTimer()
	before := cpuTime(b)
	for range sessions {
		all.Go(func() {
			for sent.Add(1) <= int64(b.N) {
				if _, _, err := p.Do(q, 1<<20); err != nil {
					b.Error(err)
					return
				}
			}
		})
	}
	all.Wait()
	b.ReportMetric(float64(cpuTime(b)-before)/float64(b.N), "cpu-ns/op")
}

func cpuTime(b *testing.B) time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		b.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
