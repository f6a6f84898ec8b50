package analysis

import (
	"cmp"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"sort"
	"strconv"
	"testing"
	"time"

	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/bench"
	"nines/internal/testenv"
	"nines/results"
)

// millionOps is a trial of a million operations and probes over 400 s, with a
// stalling fault every 20 s.
func millionOps() Input {
	end := max(20*time.Second, testenv.Size(400*time.Second))
	in := Input{Facts: recordtest.Facts(end)}
	in.Facts.Nodes = []string{"n1", "n2", "n3"}
	in.Facts.Arrivals = "poisson"
	var stalls []record.Period
	for at := 10 * time.Second; at < end; at += 20 * time.Second {
		stalls = append(stalls, record.Period{From: at, To: at + 1300*msec})
		in.Faults = append(in.Faults, bench.Interval{Step: 1, Fault: "kill(leader)", Start: at, Injected: at, HealFrom: at + 4*time.Second, End: at + 5*time.Second, Evidence: "gone"})
	}
	answer := func(sent time.Duration) time.Duration {
		if i := int(sent / (20 * time.Second)); sent >= 0 && i < len(stalls) {
			return recordtest.DoneAt(sent, msec, stalls[i])
		}
		return sent + msec
	}
	r := rand.New(rand.NewPCG(1, 2))
	version := map[uint64]uint64{}
	add := func(due time.Duration, class bench.Class, node int, user uint32, key uint64) {
		id := uint64(len(in.Samples) + 1)
		s := bench.Sample{Due: due, Sent: due, Session: id, Key: key, User: user, Size: 100, Node: uint16(node), Kind: bench.Write, Arg: id, Outcome: bench.OK, Class: class}
		s.Done = answer(due) + time.Duration(r.IntN(int(msec)))
		version[key] = id
		in.Samples = append(in.Samples, s)
	}
	for _, due := range recordtest.Poisson(2200, 1, end) {
		add(due, bench.Main, r.IntN(3), r.Uint32N(1000), r.Uint64N(10_000))
	}
	in.Facts.Offered = uint64(len(in.Samples))
	for i := range 3 {
		for due := recordtest.ProbePeriod * time.Duration(i) / 3; due < end; due += recordtest.ProbePeriod {
			add(due, bench.Probe, i, 0, 1<<32+uint64(i))
		}
	}
	return in
}

func BenchmarkAnalyze1M(b *testing.B) {
	in := millionOps()
	b.ReportAllocs()
	for b.Loop() {
		if s := Analyze(in, Options{}); len(s.Episodes) != len(in.Faults) {
			b.Fatal(s.Episodes)
		}
	}
	b.ReportMetric(float64(len(in.Samples)), "samples")
}

// BenchmarkTrial1M measures the path from a trial's files to summary.json and latency.hlog. It reports
// the peak memory that the process obtained from the OS.
func BenchmarkTrial1M(b *testing.B) {
	in := millionOps()
	dir := recordtest.Store(b, in)
	in = Input{}
	runtime.GC()
	b.ReportAllocs()
	for b.Loop() {
		if _, err := Trial(dir, Options{}); err != nil {
			b.Fatal(err)
		}
	}
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	b.ReportMetric(float64(m.Sys)/1e6, "peak-MB")
}

// BenchmarkLongTrial measures the analysis of a trial of several hours. OPERATIONS sets its size:
// 73,000,000 is an hour at 20,000 op/s, and takes two minutes to write. LONG names a directory in which
// the run is kept for reuse. peak-MB is the peak memory that the process obtained from the OS.
func BenchmarkLongTrial(b *testing.B) {
	n, err := strconv.Atoi(cmp.Or(os.Getenv("OPERATIONS"), "100000"))
	if err != nil {
		b.Fatal("OPERATIONS: ", err)
	}
	dir := os.Getenv("LONG")
	if dir == "" {
		dir = filepath.Join(b.TempDir(), "run")
	}
	trial := filepath.Join(dir, "trials", "x-1")
	if _, err := os.Stat(trial); err != nil {
		writeLong(b, dir, n)
	}
	b.ResetTimer()
	for b.Loop() {
		s, err := Trial(trial, Options{})
		if err != nil || s.Checks[0].Verdict != VerdictOK || s.Checks[1].Verdict != VerdictOK {
			b.Fatalf("%v: %+v", err, s.Checks)
		}
	}
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	b.ReportMetric(float64(m.Sys)/1e6, "peak-MB")
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/float64(n), "ns/operation")
}

// writeLong writes a run with one legal trial, whose 1000 keys follow a zipfian distribution with
// exponent 0.99.
func writeLong(b *testing.B, dir string, n int) {
	const keys = 1000
	var upTo [keys]float64 // cumulative weights of the keys
	sum := 0.0
	for i := range upTo {
		sum += math.Pow(float64(i+1), -0.99)
		upTo[i] = sum
	}
	run, err := results.Create(dir, results.Manifest{Name: "long"})
	if err != nil {
		b.Fatal(err)
	}
	f := recordtest.Facts(time.Duration(n) * recordtest.Pace)
	f.Nodes, f.Offered = []string{"n1", "n2", "n3"}, uint64(n)
	trial, err := run.Begin(f.Trial, f.System, f.Repeat)
	if err != nil {
		b.Fatal(err)
	}
	var batch []bench.Sample
	record := func() {
		if err := trial.Samples.Record(batch); err != nil {
			b.Fatal(err)
		}
		batch = batch[:0]
	}
	recordtest.Play(n, keys, false, func(r *rand.Rand) uint64 { return uint64(sort.SearchFloat64s(upTo[:], r.Float64()*sum)) }, func(s bench.Sample) {
		if batch = append(batch, s); len(batch) == 1000 {
			record()
		}
	})
	record()
	if _, err := trial.Finish(f, nil, nil); err != nil {
		b.Fatal(err)
	}
}
