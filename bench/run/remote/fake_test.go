package remote

import (
	"context"
	"encoding/gob"
	"errors"
	"io"
	"math/rand/v2"
	"os"
	"sync"
	"testing"
	"time"

	"nines/bench"
)

// A stream is the trial's connection to a fake agent.
type stream struct {
	io.Reader
	io.Writer
	ends []io.Closer
}

func (w *stream) Close() error {
	for _, e := range w.ends {
		_ = e.Close()
	}
	return nil
}

// delayedStream returns both ends of a stream with latency. Writes do not block, because virtual time
// would not advance while the writer holds a lock.
func delayedStream(run *sync.WaitGroup, there, back func() time.Duration) (trial *stream, in io.ReadCloser, out io.WriteCloser) {
	carry := func(takes func() time.Duration) (*io.PipeReader, *io.PipeWriter) {
		r1, w1 := io.Pipe()
		r2, w2 := io.Pipe()
		under := make(chan packet, 1<<12)
		run.Go(func() {
			defer close(under)
			defer r1.Close()
			for {
				b := make([]byte, 1<<12)
				n, err := r1.Read(b)
				if err != nil {
					return
				}
				under <- packet{b[:n], time.Now().Add(takes())}
			}
		})
		run.Go(func() {
			defer w2.Close()
			for p := range under {
				time.Sleep(time.Until(p.at))
				_, _ = w2.Write(p.bytes) // unread data is dropped
			}
		})
		return r2, w1
	}
	in1, out1 := carry(there)
	in2, out2 := carry(back)
	return &stream{in2, out1, []io.Closer{in2, out1}}, in1, out2
}

// pipeStream returns both ends of a stream over OS pipes.
func pipeStream(t testing.TB) (trial *stream, in io.ReadCloser, out io.WriteCloser) {
	in1, out1, err1 := os.Pipe()
	in2, out2, err2 := os.Pipe()
	if err := errors.Join(err1, err2); err != nil {
		t.Fatal(err)
	}
	return &stream{in2, out1, []io.Closer{in2, out1}}, in1, out2
}

// A packet is data in flight and its arrival time.
type packet struct {
	bytes []byte
	at    time.Time
}

// A fakeAgent has a skewed clock and runs a given work function.
type fakeAgent struct {
	skew     skew
	outbound func() time.Duration // delays of requests and responses; nil means a real pipe
	back     func() time.Duration
	work     func(ctx context.Context, now func() time.Duration, s Session) error // now is relative to the base time, on the agent's clock
	fails    error
}

// startPool starts a pool of fake agents, which stop when the test ends.
func startPool(t testing.TB, all []fakeAgent) (*Pool, error) {
	t.Helper()
	var run sync.WaitGroup
	t.Cleanup(run.Wait)
	epoch := time.Now()
	var streams []io.ReadWriteCloser
	for _, a := range all {
		s, in, out := pipeStream(t)
		if a.outbound != nil {
			s, in, out = delayedStream(&run, a.outbound, a.back)
		}
		streams = append(streams, s)
		now := func() time.Duration { return a.skew.shows(time.Since(epoch)) }
		m := &responseWriter{epoch: epoch, now: now, out: gob.NewEncoder(out)}
		run.Go(func() {
			defer out.Close()
			defer in.Close()
			err := serve(context.Background(), in, m, func(_ context.Context, task []byte) (Work, error) {
				if string(task) != "do it" {
					return nil, errors.New("no task")
				}
				return func(ctx context.Context, s Session) ([]byte, error) {
					base := s.Base.Sub(epoch)
					return []byte("did it"), a.work(ctx, func() time.Duration { return now() - base }, s)
				}, a.fails
			})
			if err != nil && !errors.Is(err, io.ErrUnexpectedEOF) {
				t.Error(err)
			}
		})
	}
	c, err := Start(t.Context(), streams, func(int) []byte { return []byte("do it") })
	if err == nil {
		t.Cleanup(c.Dismiss)
	}
	return c, err
}

// between returns a generator of random durations in a range.
func between(r *rand.Rand, least, most time.Duration) func() time.Duration {
	var mu sync.Mutex
	return func() time.Duration {
		mu.Lock()
		defer mu.Unlock()
		return least + time.Duration(r.Int64N(int64(most-least)))
	}
}

// A register is a linearizable register.
type register struct {
	mu     sync.Mutex
	value  uint64
	writes uint64
}

// do performs one operation and timestamps it with now.
func (r *register) do(now func() time.Duration, write bool, takes func() time.Duration) bench.Sample {
	s := bench.Sample{Kind: bench.Read, Outcome: bench.OK, Class: bench.Main, Key: 1, Tries: 1, Due: now()}
	s.Sent = s.Due
	time.Sleep(takes())
	r.mu.Lock()
	if write {
		r.writes++
		s.Kind, s.Arg, r.value = bench.Write, r.writes, r.writes
	} else {
		s.Result = r.value
	}
	r.mu.Unlock()
	time.Sleep(takes())
	s.Done = now()
	return s
}

// record keeps samples and transactions, from any goroutine.
type record struct {
	mu      sync.Mutex
	samples []bench.Sample
	txns    []bench.TxnRecord
}

func (r *record) Record(batch []bench.Sample) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.samples = append(r.samples, batch...)
	return nil
}

func (r *record) RecordTxn(t bench.TxnRecord) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.txns = append(r.txns, t)
	return nil
}
