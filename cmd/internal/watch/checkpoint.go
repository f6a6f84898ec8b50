package watch

import (
	"compress/gzip"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"nines/bench"
	"nines/cmd/internal/credentials"
	"nines/cmd/internal/prober"
	"nines/results"
)

// A Parquet file cannot be read until it is complete. A running watch therefore keeps two more files in
// its results directory, from which [Recover] rebuilds the trial. They are removed when the watch ends.
const (
	sampleLogFile  = "watch-samples.gob.gz"
	checkpointFile = "watch-checkpoint.json"

	checkpointInterval = 2 * time.Second
)

// A sampleLog appends samples to a file whose every prefix can be read. It implements [bench.Recorder].
type sampleLog struct {
	file *os.File

	mu      sync.Mutex
	gzip    *gzip.Writer
	encoder *gob.Encoder
}

func createSampleLog(path string) (*sampleLog, error) {
	f, err := os.Create(path)
	if err != nil {
		return nil, err
	}
	z := gzip.NewWriter(f)
	return &sampleLog{file: f, gzip: z, encoder: gob.NewEncoder(z)}, nil
}

// Record implements [bench.Recorder].
func (l *sampleLog) Record(batch []bench.Sample) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.encoder.Encode(batch)
}

// sync makes the samples so far durable. It does not block Record during the fsync.
func (l *sampleLog) sync() error {
	l.mu.Lock()
	err := l.gzip.Flush()
	l.mu.Unlock()
	if err != nil {
		return err
	}
	return l.file.Sync()
}

// readSampleLog passes each complete batch in a sample log to do.
func readSampleLog(r io.Reader, do func([]bench.Sample) error) error {
	z, err := gzip.NewReader(r)
	if err != nil {
		return fmt.Errorf("%s: %w", sampleLogFile, err)
	}
	for decoder := gob.NewDecoder(z); ; {
		var batch []bench.Sample
		if decoder.Decode(&batch) != nil { // the log ends wherever the watch was killed
			return nil
		}
		if err := do(batch); err != nil {
			return err
		}
	}
}

// A checkpoint is everything about a running watch except the samples in its log.
type checkpoint struct {
	Schema  int              `json:"schema"`
	Facts   results.Facts    `json:"facts"`
	Faults  []bench.Interval `json:"faults"`
	Marks   []string         `json:"marks"` // the text of each of Faults
	Events  []bench.Event    `json:"events"`
	Outages []prober.Outage  `json:"outages"`
	For     time.Duration    `json:"for_ns"`
	Keys    string           `json:"keys,omitempty"` // the prefix of the keys that may remain in the cluster

	Unrecorded prober.Unrecorded `json:"unrecorded,omitempty"`
}

// A checkpointer saves the state of a running watch.
type checkpointer struct {
	session *session
	samples *sampleLog
	listed  int           // how many outages and marks are in [OutagesFile], or -1 before it is written
	urgent  chan struct{} // asks for a checkpoint before the next regular one
}

func (v *session) newCheckpointer() (*checkpointer, error) {
	samples, err := createSampleLog(v.run.Path(sampleLogFile))
	return &checkpointer{session: v, samples: samples, listed: -1, urgent: make(chan struct{}, 1)}, err
}

// attach logs the samples of a prober, and asks for a checkpoint whenever it announces an outage.
func (k *checkpointer) attach(c *prober.Config) {
	c.Recorder = bench.Tee(k.samples, c.Recorder)
	announce := c.OnBegin
	c.OnBegin = func(o prober.Outage) {
		select {
		case k.urgent <- struct{}{}:
		default:
		}
		announce(o)
	}
}

// save writes a checkpoint, after the samples that it covers, and keeps [OutagesFile] current.
func (k *checkpointer) save(w *prober.Prober) error {
	v := k.session
	got, unrecorded := w.Snapshot()
	c := checkpoint{Schema: results.Schema, Facts: v.facts(w, got), Outages: got.Outages, For: v.For, Unrecorded: unrecorded}
	c.Facts.Trial = v.trial
	c.Faults, c.Events = v.journal.relativeTo(w.Base)
	c.Marks = v.journal.marks()[:len(c.Faults)]
	if v.on.load != nil {
		c.Keys = v.keys
	}
	credentials.MaskRecord(v.secrets, &c.Facts, c.Faults, c.Events)
	if err := k.samples.sync(); err != nil {
		return err
	}
	if err := results.WriteJSON(v.run.Path(checkpointFile), &c); err != nil {
		return err
	}
	if n := len(c.Outages) + len(c.Marks); n != k.listed {
		k.listed = n
		return c.session(v.run).writeOutages(c.Outages)
	}
	return nil
}

// session returns the watch as it was at the checkpoint. It prints nothing.
func (c *checkpoint) session(run *results.Run) *session {
	v := &session{run: run, trial: c.Facts.Trial, base: c.Facts.Started, lines: io.Discard}
	for i, f := range c.Faults[:min(len(c.Faults), len(c.Marks))] {
		v.journal.markTexts = append(v.journal.markTexts, c.Marks[i])
		v.journal.markTimes = append(v.journal.markTimes, v.base.Add(f.Start))
	}
	return v
}

// removeCheckpoint removes the files that only an unfinished watch needs.
func removeCheckpoint(run *results.Run) error {
	return errors.Join(os.RemoveAll(run.Path(checkpointFile)), os.RemoveAll(run.Path(sampleLogFile)))
}
