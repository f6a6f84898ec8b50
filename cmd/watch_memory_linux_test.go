package cmd

import (
	"cmp"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"nines/bench"
	"nines/cmd/internal/trialproc"
	"nines/results"
	"nines/results/measure/shard"
)

// BenchmarkLongWatch measures the peak resident memory of nines report for a watch of 24 hours at the default rate.
// HOURS sets another length, and LONG names a directory in which the recordings are kept.
func BenchmarkLongWatch(b *testing.B) {
	length, err := time.ParseDuration(cmp.Or(os.Getenv("HOURS"), "24") + "h")
	if err != nil {
		b.Fatal("HOURS: ", err)
	}
	if testing.Short() {
		length = time.Minute
	}
	for _, w := range []longWatch{
		{name: "one", nodes: []string{"n1"}, reads: "local"},
		{name: "three", nodes: []string{"n1", "n2", "n3"}, reads: "linearizable"},
		{name: "lost", nodes: []string{"n1", "n2", "n3"}, reads: "linearizable", once: true},
	} {
		b.Run(w.name, func(b *testing.B) {
			dir := filepath.Join(cmp.Or(os.Getenv("LONG"), b.TempDir()), w.name)
			trial, err := w.write(dir, length)
			if err != nil {
				b.Fatal(err)
			}
			for b.Loop() {
				_ = os.Remove(filepath.Join(trial, results.TrialSummaryFile)) // it would be reused
				report := exec.CommandContext(b.Context(), trialproc.Executable(), "report", dir)
				if out, err := report.CombinedOutput(); err != nil {
					b.Fatalf("%v: %s", err, out)
				}
				b.ReportMetric(float64(report.ProcessState.SysUsage().(*syscall.Rusage).Maxrss)*1024/1e6, "peak-MB")
				b.ReportMetric((report.ProcessState.UserTime() + report.ProcessState.SystemTime()).Seconds(), "CPU-s")
			}
		})
	}
}

// A longWatch is a generated watch of a correct store. In every hour, the store is down for 5 s. The last of
// those outages has an annotation.
type longWatch struct {
	name  string
	nodes []string
	reads string
	once  bool // as with --lost
}

const longWatchStep = 10 * time.Millisecond

func (w longWatch) write(dir string, length time.Duration) (trial string, err error) {
	f := results.Facts{
		Trial: "store", System: "store", Repeat: 1, Host: results.Endpoints, Nodes: w.nodes, Started: time.Unix(1e9, 0),
		Duration: length, Probe: longWatchStep * time.Duration(len(w.nodes)), Probing: true, Once: w.once, Uncounted: true,
		Offered: uint64(length / longWatchStep), Arrivals: "constant", Rate: 100, Workload: "probes",
		Kind: results.WatchKind, MinOutage: 100 * time.Millisecond, Deadline: 10 * time.Second, Abandon: 10 * time.Second,
		SLOTarget: 0.95, SLOBin: 100 * time.Millisecond, Guarantees: results.Guarantees{Reads: w.reads, Durability: "fsync"},
	}
	run, err := results.Create(dir, results.Manifest{Name: "watch store", Started: f.Started})
	if err != nil {
		return "", err
	}
	files, err := run.Begin(f.Trial, f.System, 1)
	if err != nil {
		return "", err
	}
	w.play(f.Offered, func(s bench.Sample) { _ = files.Samples.Record([]bench.Sample{s}) }) // Finish returns the error
	at := (length - 1).Truncate(time.Hour) + 29*time.Second
	return files.Finish(f, []bench.Interval{{Fault: "upgrade", Start: at, Injected: at, HealFrom: at, End: at, Evidence: "annotated"}}, nil)
}

// play records the probes, and then the final reads.
func (w longWatch) play(probes uint64, record func(bench.Sample)) {
	random := rand.New(rand.NewPCG(1, 2))
	nodes := uint64(len(w.nodes))
	probe := func(i uint64, due time.Duration) bench.Sample {
		node := i % nodes
		s := bench.Sample{
			Due: due, Class: bench.Main, Kind: bench.Read, Outcome: bench.OK, Tries: 1,
			Node: uint16(node), User: uint32(node), Session: 1 + i, Key: shard.ProbeKey(int(node)),
		}
		if w.once {
			s.Key += i / nodes / 2 * nodes
		}
		if i/nodes%2 == 0 {
			s.Kind = bench.Write
			s.Arg = 1<<32 + i
			s.Size = bench.MinValueSize
		}
		s.Sent = due + time.Duration(random.Int64N(1e6))
		s.Done = s.Sent + time.Millisecond + time.Duration(random.ExpFloat64()*1e6)
		if second := time.Duration(i) * longWatchStep % time.Hour / time.Second; second >= 30 && second < 35 {
			s.Outcome = bench.Rejected
		}
		return s
	}
	lastWrites := make([]bench.Sample, nodes)
	for i := range probes {
		s := probe(i, time.Duration(i)*longWatchStep)
		switch last := &lastWrites[s.Node]; {
		case s.Outcome != bench.OK:
		case s.Kind == bench.Write:
			*last = s
		case last.Key == s.Key:
			s.Result = last.Arg
		}
		record(s)
	}
	for i := range probes {
		s := probe(i, time.Duration(probes)*longWatchStep+time.Second+time.Duration(i)*10*time.Microsecond)
		if s.Kind == bench.Write && s.Outcome == bench.OK && (w.once || s.Arg == lastWrites[s.Node].Arg) {
			s.Class = bench.Final
			s.Kind = bench.Read
			s.Result = s.Arg
			s.Arg = 0
			record(s)
		}
	}
}
