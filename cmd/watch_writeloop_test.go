//go:build unix

package cmd

import (
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

// A writeLoop measures outages independently of nines. It writes to each node every 20 ms without
// waiting for earlier writes, because etcd may never respond to a request that it received without a
// leader.
type writeLoop struct {
	mu    sync.Mutex
	acks  []ack
	took  []time.Duration // response times, sorted once the loop has ended
	late  time.Duration   // the largest send delay; stop adds a typical response time
	quit  chan struct{}
	ended sync.WaitGroup
	end   func() // calls stop once
}

// An ack is the time at which a node, numbered from 0, acknowledged a write.
type ack struct {
	at   time.Time
	node int
}

func (c *etcdCluster) startWriteLoop(t *testing.T) *writeLoop {
	l := &writeLoop{quit: make(chan struct{})}
	l.end = sync.OnceFunc(l.stop)
	t.Cleanup(l.end)
	for i, url := range c.urls {
		l.ended.Go(func() {
			for last := time.Now(); ; {
				l.noteLag(time.Since(last))
				last = time.Now()
				l.ended.Go(func() {
					sent := time.Now()
					if put(url, "loop", "x") == nil {
						l.mu.Lock()
						defer l.mu.Unlock()
						l.acks = append(l.acks, ack{time.Now(), i})
						l.took = append(l.took, time.Since(sent))
					}
				})
				select {
				case <-l.quit:
					return
				case <-time.After(writeInterval):
				}
			}
		})
	}
	return l
}

const (
	writeInterval = 20 * time.Millisecond
	minLoopGap    = 400 * time.Millisecond
)

// noteLag records how late a write was sent, given the time since the previous one.
func (l *writeLoop) noteLag(after time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.late = max(l.late, after-writeInterval)
}

// stop ends the loop and sorts its measurements.
func (l *writeLoop) stop() {
	close(l.quit)
	l.ended.Wait()
	slices.SortFunc(l.acks, func(a, b ack) int { return a.at.Compare(b.at) })
	if n := len(l.took); n > 0 { // use the 75th percentile, because slower writes may have waited for a leader
		slices.Sort(l.took)
		l.late += l.took[n*3/4]
	}
}

// gaps returns the periods without an acknowledgment from the given nodes (by default, from any node),
// omitting those below minLoopGap.
func (l *writeLoop) gaps(of ...int) (all []time.Duration) {
	var last time.Time
	for _, a := range l.acks {
		if len(of) > 0 && !slices.Contains(of, a.node) {
			continue
		}
		if d := a.at.Sub(last); d >= minLoopGap && !last.IsZero() {
			all = append(all, d)
		}
		last = a.at
	}
	return all
}

// wantAgreement checks that the loop saw a gap, and that the watch printed a write outage of the same length
// for each gap.
func (l *writeLoop) wantAgreement(t *testing.T, p *watchProcess) {
	t.Helper()
	lines := slices.DeleteFunc(p.lines(), func(o outageLine) bool { return !o.counted || !strings.HasSuffix(o.what, "writes") })
	var within time.Duration
	for _, o := range lines {
		within = max(within, o.within)
	}
	within += 50*time.Millisecond + l.late // the loop's own resolution
	if len(l.gaps()) == 0 {
		t.Errorf("the independent client saw no gap of %v, want one for the election", minLoopGap)
	}
	for _, gap := range l.gaps() {
		if !slices.ContainsFunc(lines, func(o outageLine) bool { return (o.length() - gap).Abs() <= within }) {
			t.Errorf("write outages %v, want one of %v ± %v, as the independent client saw", lines, gap, within)
		}
	}
}
