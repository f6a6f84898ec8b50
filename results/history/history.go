package history

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"nines/bench"
	"nines/internal/table"
	"nines/internal/text"
	"nines/results"
	"nines/results/history/internal/requestlog"
)

// The formats of a history.
const (
	CSV     = "csv"
	EDN     = "edn"
	Parquet = "parquet"
)

// A History is a system's recorded operations and faults, in the form that package analysis takes.
type History struct {
	Facts   results.Facts
	Samples []bench.Sample
	Txns    []bench.TxnRecord
	Faults  []bench.Interval
}

// Options supply what a history file does not state. The zero value is valid.
type Options struct {
	Name     string           // the system's name; default: the file's name
	Deadline time.Duration    // the latency SLO; default: [DefaultDeadline]
	Bin      time.Duration    // time bucket for interval availability; default: [DefaultBin]
	Cutoff   time.Duration    // cutoff for user-uptime; default: see analysis.Options
	Period   time.Duration    // measured period; default: up to the last response or, with probes, the last request, rounded up to [DefaultBin]
	Initial  string           // a value, besides nil, that stands for an absent key
	Check    Check            // default: [Strict]
	Lease    time.Duration    // lock lease: a holder considers its lock expired after this time
	Watches  string           // for a history of watches, what their events guarantee: every-change, latest-value or none
	Faults   []bench.Interval // on the same clock as the file
	Columns  string           // for a CSV request log: the role of each column, as in "start=time,latency=took:ms,status=code"
	Nemesis  string           // for a Jepsen history: the operations that start and end faults, as in "stop-db=start-db", or "none"; default: inferred from their names
	Notes    []string         // added to the notes about the file

	// For a request log: the labels to analyze and to leave out, in which * stands for any text, and one of
	// the runs that were appended to the file, from 1. The default is all requests.
	Labels, ExcludeLabels []string
	Run                   int
	// MoreFiles are further files of the same request log, such as those of pgbench's other threads.
	MoreFiles []string
	// Reads and Writes are the methods or labels of a request log that read and that write, in which * stands for
	// any text. If both match a request, the narrower name decides, and without one its kind is a guess.
	Reads, Writes []string

	// From and To are the ends of the measured period, instead of Period. Each is a time since the start of the
	// file, such as "30s", or a timestamp with a time zone.
	From, To string
}

// A Problem is one error in a file. Text describes it, and File, Line and Col give its position.
type Problem = table.Problem

// Problems is a non-empty list of errors in a file.
type Problems = table.Problems

// Check is the consistency model against which a history is checked.
type Check string

// The consistency models.
const (
	Strict        Check = "strict"             // linearizable; transactions strict-serializable
	Serializable  Check = "serializable"       // linearizable; transactions serializable
	Snapshot      Check = "snapshot-isolation" // linearizable; transactions snapshot-isolated
	ReadCommitted Check = "read-committed"     // linearizable; transactions read committed
	Nothing       Check = "none"
)

// The defaults of [Options], which match a scenario's defaults.
const (
	DefaultDeadline = 100 * time.Millisecond
	DefaultBin      = 100 * time.Millisecond
	DefaultTarget   = 0.95
	defaultAbandon  = 10 * time.Second
)

// Read reads the history in a file, or from standard input if path is "-". It detects the format from
// the content. Invalid content is reported as [Problems] or a [*Problem].
func Read(path string, opts Options) (*History, error) {
	s, err := Open(path, opts)
	if err != nil {
		return nil, err
	}
	return s.load()
}

// Open is like [Read], but does not load the operations of a request log into memory.
func Open(path string, opts Options) (*Stream, error) {
	if why := jepsenNonHistories[filepath.Base(path)]; why != "" {
		return nil, &Problem{File: path, Text: why}
	}
	b := newBuilder(path, opts)
	if isParquet(path) {
		if opts.Nemesis != "" {
			return nil, errNoNemesis
		}
		if len(opts.MoreFiles) > 0 {
			return nil, errOneHistory(path)
		}
		b.format = Parquet
		if err := b.readParquet(); err != nil {
			return nil, err
		}
		return b.stream()
	}
	f, err := text.Open(path)
	if err != nil {
		return nil, fmt.Errorf("read history: %w", err)
	}
	defer f.Close()
	b.estimateCount = f.About
	return b.read(f, f.Size)
}

// jepsenNonHistories lists the Jepsen files that are easily mistaken for history.edn.
var jepsenNonHistories = map[string]string{
	"history.txt": "this is Jepsen's human-readable history: use the history.edn in the same directory",
	"jepsen.log":  "this is Jepsen's log: use the history.edn in the same directory",
	"test.jepsen": "this is Jepsen's binary store: use the history.edn in the same directory",
}

func isParquet(path string) bool {
	if path == text.Stdin {
		return false
	}
	f, err := os.Open(path)
	if err != nil {
		return false // the later attempt to open the file as text reports the error
	}
	defer f.Close()
	var head [4]byte
	_, err = io.ReadFull(f, head[:])
	return err == nil && string(head[:]) == "PAR1"
}

// stream builds a history that is held in memory.
func (b *builder) stream() (*Stream, error) {
	if b.opts.Reads != nil || b.opts.Writes != nil {
		return nil, &Problem{File: b.path, Text: "this is a history, which says which operations write: remove --reads and --writes"}
	}
	h, err := b.build()
	if err != nil {
		return nil, err
	}
	return &Stream{History: *h}, nil
}

func (b *builder) read(f io.Reader, size int64) (*Stream, error) {
	in := bufio.NewReaderSize(f, 1<<16)
	head, err := in.Peek(requestlog.HeadSize)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, fmt.Errorf("read history: %s: %w", b.path, err)
	}
	if bytes.Contains(head[:min(len(head), 512)], []byte("\t:invoke\t")) && head[0] != '{' {
		return nil, &Problem{File: b.path, Text: "this is Jepsen's human-readable output: use the history.edn in the same directory"}
	}
	if len(bytes.TrimSpace(head)) == 0 && err != nil && !slices.Contains([]string{"", ".csv"}, filepath.Ext(b.path)) {
		return nil, &Problem{File: b.path, Text: "the file is empty: want a history or a request log"}
	}
	switch log, err := b.logFormat(b.path, head); {
	case err != nil:
		return nil, err
	case b.opts.Nemesis != "" && (log != nil || formatOf(head) != EDN):
		return nil, errNoNemesis
	case log != nil:
		return b.readLog(in, log)
	case len(b.opts.MoreFiles) > 0:
		return nil, errOneHistory(b.path)
	case b.opts.Labels != nil || b.opts.ExcludeLabels != nil || b.opts.Run != 0:
		return nil, &Problem{File: b.path, Text: "this is not a known request log: remove --label, --exclude-label and --run, or name its columns with --columns"}
	}
	if b.format = formatOf(head); b.format == EDN {
		err = b.readEDN(in, size)
	} else {
		err = b.readCSV(in, size)
	}
	if err != nil {
		return nil, err
	}
	return b.stream()
}

// formatOf detects the format from the start of a file.
func formatOf(head []byte) string {
	begins := bytes.TrimLeft(head, " \t\r\n,")
	for len(begins) > 1 && begins[0] == '#' && begins[1] != '{' && begins[1] != '_' && !isLetter(begins[1]) { // a comment line above a CSV header
		_, rest, _ := bytes.Cut(begins, []byte("\n"))
		begins = bytes.TrimLeft(rest, " \t\r\n,")
	}
	if len(begins) > 0 && bytes.IndexByte([]byte("{[(;#"), begins[0]) >= 0 {
		return EDN
	}
	return CSV
}

func isLetter(c byte) bool { return c|0x20 >= 'a' && c|0x20 <= 'z' }

func (b *builder) readParquet() error {
	samples, err := results.ReadSamples(b.path)
	if err != nil {
		return err
	}
	for i := range samples {
		s := &samples[i]
		if s.Kind == bench.Transact {
			return &Problem{File: b.path, Text: "the file has transactions, whose micro-operations are in " + results.TxnsFile + ": pass the trial's directory instead"}
		}
		for s.Node != bench.NoNode && int(s.Node) >= len(b.nodes.list) {
			b.nodes.index(fmt.Appendf(nil, "n%d", len(b.nodes.list)+1))
		}
	}
	b.samples, b.hasDue, b.hasUser = samples, true, true
	return nil
}
