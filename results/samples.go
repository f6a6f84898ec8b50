package results

import (
	"cmp"
	"path/filepath"
	"sync"
	"time"

	"nines/bench"
	"nines/results/spill"
)

// row is one row of samples.parquet. It uses only basic column types (INT64, UINT32, dictionary-encoded
// UTF-8), so that any Parquet reader can open the file. Times are relative to the trial's base instant,
// and null if the event never happened.
type row struct {
	Due     int64  `parquet:"due_ns"`
	Sent    *int64 `parquet:"sent_ns,optional"`
	Done    *int64 `parquet:"done_ns,optional"`
	Session uint64 `parquet:"session"`
	User    uint32 `parquet:"user"`
	Node    uint32 `parquet:"node"`
	Class   string `parquet:"class,dict"`
	Kind    string `parquet:"kind,dict"`
	Outcome string `parquet:"outcome,dict"`
	Key     uint64 `parquet:"key"`
	Arg     uint64 `parquet:"arg"`
	Expect  uint64 `parquet:"expect"`
	Result  uint64 `parquet:"result"`
	Size    uint32 `parquet:"size"`
	Tries   uint32 `parquet:"tries"`
	Hedges  uint32 `parquet:"hedges"`
	Agent   uint32 `parquet:"agent"`
	Queued  int64  `parquet:"queued_ns"`
}

const aboutSamples = "One row per operation. due_ns (scheduled send time), sent_ns and done_ns are nanoseconds since the start of the " +
	"measured period (sent_ns and done_ns are null if the operation was dropped). node is an index into the nodes in " +
	"trial.json. class: main, probe, preload or final. kind: read, write, cas or txn. outcome: ok, rejected, unknown " +
	"or dropped. arg is the id of the value written, expect the value that a cas replaces, result the value found (if " +
	"ok); the arg of a txn is its id in txns.parquet. tries is the number of requests sent, including retries and " +
	"hedges; hedges is how many of them were sent while another was in flight; node is the node that served the operation, " +
	"or was tried last. agent is the load agent that sent it, from 1, or 0 for the trial's own process. " +
	"queued_ns is how long the operation waited, before it was sent, for its node to complete earlier ones."

// A SampleWriter streams samples into a samples.parquet in bounded memory. The file appears at its path
// when the writer is closed, and never after an error.
type SampleWriter struct {
	// mu lets a watchdog close the file while the trial's load engine is still running. It is never held
	// across a sleep.
	mu       sync.Mutex
	out      *columnFile[row]
	deferred *spill.File // the samples that Close will compress; nil without DeferCompression

	rows       [rowsPerBatch]row
	sent, done [rowsPerBatch]int64 // backing storage for the pointers in rows
}

var _ bench.Recorder = (*SampleWriter)(nil)

// CreateSamples starts a samples file.
func CreateSamples(path string) (*SampleWriter, error) {
	out, err := createColumns[row](path, aboutSamples)
	if err != nil {
		return nil, err
	}
	return &SampleWriter{out: out}, nil
}

// DeferCompression makes the writer keep further samples in a temporary file, at about 30 bytes each, and
// compress them in Close. Recording then takes about a tenth of the CPU time.
func (w *SampleWriter) DeferCompression() (err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.deferred == nil && w.out.err == nil {
		w.deferred, err = spill.Create(filepath.Dir(w.out.file.path), 1)
	}
	return err
}

// Record appends samples. After an error, it only returns that error.
func (w *SampleWriter) Record(batch []bench.Sample) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.out.err != nil {
		return w.out.err
	}
	if w.deferred == nil {
		return w.compress(batch)
	}
	for i := range batch {
		if err := w.deferred.Add(0, &batch[i]); err != nil {
			w.out.err = writeError(w.out.file.path, err)
			break
		}
	}
	return w.out.err
}

func (w *SampleWriter) compress(batch []bench.Sample) error {
	for len(batch) > 0 && w.out.err == nil {
		n := min(len(batch), rowsPerBatch)
		for i := range batch[:n] {
			w.fill(i, &batch[i])
		}
		w.out.write(w.rows[:n]) // an error is kept in w.out.err
		batch = batch[n:]
	}
	return w.out.err
}

func (w *SampleWriter) fill(i int, s *bench.Sample) {
	w.sent[i], w.done[i] = int64(s.Sent), int64(s.Done)
	w.rows[i] = row{
		Due: int64(s.Due), Sent: orNull(&w.sent[i]), Done: orNull(&w.done[i]),
		Session: s.Session, User: s.User, Node: uint32(s.Node),
		Class: s.Class.String(), Kind: s.Kind.String(), Outcome: s.Outcome.String(),
		Key: s.Key, Arg: s.Arg, Expect: s.Expect, Result: s.Result, Size: s.Size,
		Tries: uint32(s.Tries), Hedges: uint32(s.Hedges), Agent: uint32(s.Agent), Queued: int64(s.Queued),
	}
}

func orNull(t *int64) *int64 {
	if time.Duration(*t) == bench.Never {
		return nil
	}
	return t
}

// Close completes the file and moves it into place, or removes it after an error. A second call does
// nothing.
func (w *SampleWriter) Close() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.deferred != nil {
		err := w.deferred.Each(0, w.compress)
		w.out.err = cmp.Or(w.out.err, err)
	}
	w.removeDeferred()
	return w.out.close()
}

func (w *SampleWriter) removeDeferred() {
	if w.deferred != nil {
		_ = w.deferred.Close() // its samples have been read, or are not wanted
		w.deferred = nil
	}
}

// discard removes the unfinished file.
func (w *SampleWriter) discard() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.removeDeferred()
	w.out.discard()
}
