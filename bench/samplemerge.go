package bench

import (
	"context"
	"sync"
	"time"

	"nines/internal/sleep"
)

const flushInterval = 100 * time.Millisecond

// A MergingRecorder passes on the batches of the load, and between them the samples that other clients add. It also keeps the
// first failure of those clients. The zero value buffers samples until Start.
type MergingRecorder struct {
	// Set by Start.
	cancel   context.CancelFunc
	flushing sync.WaitGroup
	offset   time.Duration

	recording sync.Mutex
	to        Recorder

	buffering sync.Mutex
	samples   []Sample
	failure   error
}

// Start begins to record. offset is added to the times of the clients' samples, for clients that started before the base
// instant was known. The caller must call Stop.
func (r *MergingRecorder) Start(to Recorder, offset time.Duration) {
	var ctx context.Context
	ctx, r.cancel = context.WithCancel(context.Background())
	r.to = to
	r.offset = offset
	r.flushing.Go(func() {
		for sleep.For(ctx, flushInterval) {
			r.Flush()
		}
	})
}

// Stop records the last samples, and returns [MergingRecorder.Err]. It may be called again.
func (r *MergingRecorder) Stop() error {
	r.cancel()
	r.flushing.Wait()
	r.Flush()
	return r.Err()
}

// Record implements [Recorder] for the load.
func (r *MergingRecorder) Record(batch []Sample) error {
	r.recording.Lock()
	defer r.recording.Unlock()
	return r.to.Record(batch)
}

// Add buffers a client's sample. It never waits for the history to be written.
func (r *MergingRecorder) Add(s Sample) {
	r.buffering.Lock()
	defer r.buffering.Unlock()
	r.samples = append(r.samples, s)
}

// Flush records the buffered samples now. Start must have been called.
func (r *MergingRecorder) Flush() {
	r.buffering.Lock()
	batch := r.samples
	r.samples = nil
	r.buffering.Unlock()
	if len(batch) == 0 {
		return
	}
	for i := range batch {
		s := &batch[i]
		s.Due += r.offset
		s.Sent += r.offset
		s.Done += r.offset
	}
	r.Fail(r.Record(batch))
}

// Fail notes the error of a client, which may be nil.
func (r *MergingRecorder) Fail(err error) {
	r.buffering.Lock()
	defer r.buffering.Unlock()
	if r.failure == nil {
		r.failure = err
	}
}

// Err returns the first error of a client, or of recording a client's samples.
func (r *MergingRecorder) Err() error {
	r.buffering.Lock()
	defer r.buffering.Unlock()
	return r.failure
}
