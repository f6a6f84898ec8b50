package bench

import "time"

// Sessions write samples into chunks. Full chunks go to one collector goroutine, which passes them to
// the recorder and recycles them, so the steady state does not allocate.

const (
	// chunkSize samples take 12 kB: small enough to stay in a core's cache, and large enough to amortize
	// the cost of submitting a chunk.
	chunkSize = 128
	// chunksInFlight limits how far the recorder may fall behind before sessions block: about one second
	// at 100,000 op/s.
	chunksInFlight = 1024
	// chunkSpan is the longest span of due times in a chunk. It keeps the progress display current at
	// low rates.
	chunkSpan = 100 * time.Millisecond
)

type chunk struct {
	samples [chunkSize]Sample
	n       int
}

// A sampleBuffer fills one chunk after another. It is not safe for concurrent use.
type sampleBuffer struct{ chunk *chunk }

// add records a sample. If that completes a chunk, the caller must submit it.
func (b *sampleBuffer) add(r *run, s *Sample) (full *chunk) {
	if b.chunk == nil {
		b.chunk = r.newChunk()
	}
	c := b.chunk
	c.samples[c.n] = *s
	c.n++
	if c.n < chunkSize && s.Due-c.samples[0].Due <= chunkSpan {
		return nil
	}
	b.chunk = nil
	return c
}

// take returns the incomplete chunk, or nil.
func (b *sampleBuffer) take() *chunk {
	c := b.chunk
	b.chunk = nil
	return c
}

// newChunk returns an empty chunk.
func (r *run) newChunk() *chunk {
	select {
	case c := <-r.spare:
		return c
	default:
		return new(chunk)
	}
}

// submit passes c to the collector, unless it is nil.
func (r *run) submit(c *chunk) {
	switch {
	case c == nil:
	case r.timeline != nil:
		r.record(c)
	default:
		r.full <- c
	}
}

// collect records chunks until r.full is closed.
func (r *run) collect() {
	for c := range r.full {
		r.record(c)
	}
}

// record passes a chunk to the recorder and recycles it. After an error it discards chunks, so that
// sessions can still finish.
func (r *run) record(c *chunk) {
	if !r.recorderFailed {
		if err := r.recorder.Record(c.samples[:c.n]); err != nil {
			r.recorderFailed = true
			r.fail(err)
		}
	}
	c.n = 0
	select {
	case r.spare <- c:
	default:
	}
}
