package remote

import (
	"context"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"nines/bench"
	"nines/results"
	"nines/results/spill"
)

// A Session gives an agent's [Work] its schedule and its recorders.
type Session struct {
	Base    time.Time            // when the measured period begins
	Ends    <-chan time.Duration // delivers the length of the measured period once, before it ends
	Samples bench.Recorder
	Txns    bench.TxnRecorder
}

// Work generates an agent's share of a load. The report is returned to the trial in Report.Text.
type Work func(ctx context.Context, s Session) (report []byte, err error)

// Serve runs an agent. It reads requests from in until EOF. prepare is called with the task and returns
// the Work that performs it.
func Serve(ctx context.Context, in io.Reader, out io.Writer, prepare func(ctx context.Context, task []byte) (Work, error)) error {
	epoch := time.Now()
	return serve(ctx, in, &responseWriter{epoch: epoch, now: func() time.Duration { return time.Since(epoch) }, out: gob.NewEncoder(out)}, prepare)
}

func serve(ctx context.Context, in io.Reader, out *responseWriter, prepare func(context.Context, []byte) (Work, error)) error {
	s := &server{responseWriter: out, begin: make(chan time.Duration, 1), ends: make(chan time.Duration, 1)}
	ctx, cancel := context.WithCancel(ctx)
	var working sync.WaitGroup
	defer working.Wait()
	defer cancel()
	for requests := gob.NewDecoder(in); ; {
		var o request
		if err := requests.Decode(&o); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return fmt.Errorf("read a request: %w", err)
		}
		switch o.Verb {
		case verbTask:
			working.Go(func() { s.work(ctx, o.Task, prepare) })
		case verbTime:
			s.send(response{Verb: verbTime, Asked: o})
		case verbBegin:
			s.begin <- o.At
		case verbEnd:
			s.ends <- o.At
		}
	}
}

type server struct {
	*responseWriter
	begin, ends chan time.Duration
}

// work runs the task and reports its result.
func (s *server) work(ctx context.Context, task []byte, prepare func(context.Context, []byte) (Work, error)) {
	do, err := prepare(ctx, task)
	if err != nil {
		s.send(response{Verb: verbError, Why: err.Error(), Failure: results.FailureOf(err)})
		return
	}
	s.send(response{Verb: verbReady, At: time.Duration(s.epoch.UnixNano())})
	select {
	case at := <-s.begin:
		report, err := do(ctx, Session{Base: s.epoch.Add(at), Ends: s.ends, Samples: s.responseWriter, Txns: s.responseWriter})
		if err != nil {
			s.send(response{Verb: verbError, Why: err.Error(), Failure: results.FailureOf(err)})
			return
		}
		s.send(response{Verb: verbDone, Report: report})
	case <-ctx.Done():
	}
}

// A responseWriter sends an agent's responses. It implements [bench.Recorder] and [bench.TxnRecorder].
type responseWriter struct {
	epoch time.Time            // origin of the agent's clock
	now   func() time.Duration // reads the agent's clock

	mu      sync.Mutex
	out     *gob.Encoder
	samples []byte            // reused buffer
	txns    []bench.TxnRecord // not yet sent
}

// send sends a response. It ignores write errors, because a broken stream also ends the agent's input.
func (m *responseWriter) send(a response) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if a.Verb == verbTime {
		a.At = m.now() // read under the lock, so it is later than all samples already sent
	}
	_ = m.out.Encode(&a)
}

// Record implements [bench.Recorder]. It sends the samples together with the transactions that RecordTxn
// has buffered for them.
func (m *responseWriter) Record(batch []bench.Sample) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.samples = spill.Encode(m.samples[:0], batch)
	if err := m.out.Encode(&response{Verb: verbSamples, Samples: m.samples, Txns: m.txns}); err != nil {
		return fmt.Errorf("send samples: %w", err)
	}
	clear(m.txns)
	m.txns = m.txns[:0]
	return nil
}

// RecordTxn implements [bench.TxnRecorder].
func (m *responseWriter) RecordTxn(r bench.TxnRecord) error {
	if r.Reply != nil { // copy it, because the caller may reuse its slices
		own := bench.TxnReply{Found: append([]bench.Found(nil), r.Reply.Found...)}
		for i := range own.Found {
			own.Found[i].List = append([]uint64(nil), own.Found[i].List...)
		}
		r.Reply = &own
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.txns = append(m.txns, r)
	return nil
}
