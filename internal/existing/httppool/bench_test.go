//go:build unix

package httppool

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
)

// BenchmarkRequest compares a [directConn] with the [http.ClientConn] that could replace it. It sends GET requests in
// a closed loop to a server in this process, as make peers does. The CPU time and the allocations include the
// server's. Unlike the rate, they depend little on what else the machine does.
func BenchmarkRequest(b *testing.B) {
	for _, sessions := range []int{1, 64} {
		b.Run(fmt.Sprintf("sessions=%d/client=direct", sessions), func(b *testing.B) { closedLoop(b, sessions, dial) })
		b.Run(fmt.Sprintf("sessions=%d/client=ClientConn", sessions), func(b *testing.B) { closedLoop(b, sessions, dialClientConn) })
	}
}

func closedLoop(b *testing.B, sessions int, connect func(context.Context, *url.URL, Config) (*conn, error)) {
	s := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer s.Close()
	q, _ := http.NewRequestWithContext(b.Context(), http.MethodGet, s.URL, nil)
	var sent atomic.Int64
	var all sync.WaitGroup
	b.ReportAllocs()
	b.ResetTimer()
	before := cpuTime(b)
	for range sessions {
		all.Go(func() {
			c, err := connect(b.Context(), q.URL, Config{})
			if err != nil {
				b.Error(err)
				return
			}
			defer c.close()
			for sent.Add(1) <= int64(b.N) {
				if result, err := c.exchange(q, true, func(*http.Response) error { return nil }); result != answered {
					b.Errorf("no response: %v", err)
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
