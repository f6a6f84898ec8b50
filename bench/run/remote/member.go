package remote

import (
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"math"
	"sync"
	"sync/atomic"
	"time"

	"nines/bench"
	"nines/results/spill"
)

// A member is the trial's connection to one agent.
type member struct {
	pool     *Pool
	name     string
	number   uint8 // 1-based number of the agent
	stream   io.ReadWriteCloser
	requests chan request
	lastSeen atomic.Int64  // time of the last response, on the trial's clock
	ready    chan struct{} // closed when the agent is ready
	done     atomic.Bool   // no more responses will arrive
	err      error         // set if the agent failed; err and report are final once the member is sent on Pool.left
	report   Report

	mu    sync.Mutex
	clock clock
	base  time.Duration // the base time on the trial's clock
	began time.Duration // the base time on the agent's clock
	to    bench.Recorder
	txns  bench.TxnRecorder

	samples []bench.Sample // reused buffer
}

func newMember(c *Pool, i int, s io.ReadWriteCloser) *member {
	m := &member{pool: c, number: uint8(i + 1), stream: s, requests: make(chan request, 100), ready: make(chan struct{})}
	m.lastSeen.Store(int64(c.now()))
	return m
}

// send queues a request. It never blocks, because the agent may be waiting for us to read. If the queue
// is full, the agent is stuck, and idleTimeout will detect that.
func (m *member) send(o request) {
	select {
	case m.requests <- o:
	default:
	}
}

// writeLoop sends the queued requests. It ignores write errors, because readLoop detects a broken
// stream.
func (m *member) writeLoop() {
	out := gob.NewEncoder(m.stream)
	for {
		select {
		case o := <-m.requests:
			if o.Verb == verbTime {
				o.At = m.pool.now()
			}
			_ = out.Encode(&o)
		case <-m.pool.quit:
			return
		}
	}
}

// requestTime starts a series of consecutive time requests.
func (m *member) requestTime(times int, last bool) {
	m.send(request{Verb: verbTime, Left: times - 1, Last: last})
}

// syncLoop samples the agent's clock periodically.
func (m *member) syncLoop() {
	tick := time.NewTicker(syncInterval)
	defer tick.Stop()
	for !m.done.Load() {
		select {
		case <-tick.C:
			m.requestTime(probesPerSync, false)
		case <-m.pool.quit:
			return
		}
	}
}

// begin sends the agent its base time.
func (m *member) begin(base time.Time, to bench.Recorder, txns bench.TxnRecorder) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.base, m.to, m.txns = base.Sub(m.pool.epoch), to, txns
	m.began = m.base - m.clock.offsetAt(m.clock.last.at) // before the load starts, the clock offset is a constant
	m.lastSeen.Store(int64(m.pool.now()))
	m.send(request{Verb: verbBegin, At: m.began})
}

// readLoop handles the agent's responses until the last one or an error.
func (m *member) readLoop() {
	defer func() {
		m.done.Store(true)
		m.pool.left <- m
	}()
	responses := gob.NewDecoder(m.stream)
	for over := false; !over && m.err == nil; {
		var a response
		if err := responses.Decode(&a); err != nil {
			m.err = m.lost(err)
			return
		}
		now := m.pool.now()
		m.lastSeen.Store(math.MaxInt64) // suspend the idle timeout while we process the response
		over, m.err = m.handle(&a, now)
		m.lastSeen.Store(int64(m.pool.now()))
	}
}

// lost returns the error for an agent whose stream ended early.
func (m *member) lost(err error) error {
	if why := m.stream.Close(); why != nil {
		err = why
	} else if errors.Is(err, io.EOF) {
		err = errors.New("it exited before finishing its load")
	}
	return fmt.Errorf("%s was lost: %w", m.name, err)
}

// handle processes a response and reports whether it was the last.
func (m *member) handle(a *response, now time.Duration) (last bool, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	switch a.Verb {
	case verbReady:
		m.report.Ahead = a.At - time.Duration(m.pool.epoch.UnixNano())
		m.requestTime(probesPerSync, false)
	case verbTime:
		return m.handleTime(a, now), nil
	case verbSamples:
		return false, m.record(a)
	case verbDone:
		m.report.Text = a.Report
		m.clock.discardBest() // the final reading must follow the last sample
		m.requestTime(2*probesPerSync, true)
	case verbError:
		return true, a.Failure.Mark(fmt.Errorf("%s: %s", m.name, a.Why))
	}
	return false, nil
}

// handleTime processes a time response.
func (m *member) handleTime(a *response, now time.Duration) (last bool) {
	first := m.clock.offsets == nil
	m.clock.read(a.Asked.At, a.At, now)
	if a.Asked.Left > 0 {
		m.requestTime(a.Asked.Left, a.Asked.Last)
		return false
	}
	m.clock.commit(a.At, a.Asked.Last)
	if first {
		m.report.Ahead -= m.clock.offsetAt(0)
		close(m.ready)
	}
	m.report.Error, m.report.Gained = m.clock.maxError, m.clock.gained()
	return a.Asked.Last
}

// record converts the agent's samples to the trial's clock and records them.
func (m *member) record(a *response) (err error) {
	if m.samples, err = spill.Decode(m.samples[:0], a.Samples); err != nil {
		return fmt.Errorf("%s: %w", m.name, err)
	}
	for _, r := range a.Txns {
		if err := m.txns.RecordTxn(r); err != nil {
			return err
		}
	}
	for i := range m.samples {
		s := &m.samples[i]
		s.Agent = m.number
		s.Due, s.Sent, s.Done = m.toTrialClock(s.Due), m.toTrialClock(s.Sent), m.toTrialClock(s.Done)
		if s.Class != bench.Attempt {
			m.report.Operations++
		}
	}
	return m.to.Record(m.samples)
}

// toTrialClock converts a sample's timestamp to the trial's clock.
func (m *member) toTrialClock(at time.Duration) time.Duration {
	if at == bench.Never {
		return at
	}
	at += m.began
	return at + m.clock.offsetAt(at) - m.base
}
