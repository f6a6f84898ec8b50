package conventions

import (
	"bytes"
	"math"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"golang.org/x/perf/benchfmt"
	"golang.org/x/perf/benchmath"

	"nines/analysis"
	"nines/internal/testenv"
	"nines/results"
)

// A benchOutput is the parsed output of go test -bench.
type benchOutput struct {
	values map[string]map[string][]float64 // by system and unit, in the order of the repetitions
	better map[string]string               // by unit
}

func parseBenchmarks(t *testing.T, text string) benchOutput {
	t.Helper()
	out := benchOutput{map[string]map[string][]float64{}, map[string]string{}}
	for r := benchfmt.NewReader(strings.NewReader(text), "output"); r.Scan(); {
		switch record := r.Result().(type) {
		case *benchfmt.SyntaxError:
			t.Fatalf("%v in:\n%s", record, text)
		case *benchfmt.UnitMetadata:
			out.better[record.Unit] = record.Value
		case *benchfmt.Result:
			_, parts := record.Name.Parts()
			system := string(bytes.TrimPrefix(parts[0], []byte("/system=")))
			if out.values[system] == nil {
				out.values[system] = map[string][]float64{}
			}
			for _, v := range record.Values {
				out.values[system][v.Unit] = append(out.values[system][v.Unit], v.Value)
			}
		}
	}
	return out
}

// TestBenchmarks runs BenchmarkFailover and BenchmarkWorkload of package bench as a user would.
func TestBenchmarks(t *testing.T) {
	testenv.Integration(t)
	t.Parallel()
	ourPackages(t) // a change of the sources invalidates the cached result
	binary := filepath.Join(t.TempDir(), "bench.test")
	runCommand(t, root, nil, "go", "test", "-c", "-vet=off", "-ldflags=-s -w", "-o", binary, "./bench")
	benchmark := func(t *testing.T, overrides, pattern string, flags ...string) benchOutput {
		t.Helper()
		argv := append([]string{binary, "-test.run=^$", "-test.bench=" + pattern}, flags...)
		return parseBenchmarks(t, runCommand(t, filepath.Join(root, "bench"), []string{"NINES_SET=" + overrides}, argv...))
	}
	const downtime = "write-downtime-sec"

	t.Run("same values as nines run", func(t *testing.T) {
		nines := filepath.Join(t.TempDir(), "nines")
		runCommand(t, root, nil, "go", "build", "-buildvcs=false", "-ldflags=-s -w", "-o", nines, "./cmd/nines")
		failover := runScenario(t, nines, "failover-leader.yaml", "fault=kill(leader)", 4)
		want := map[string][]float64{}
		for _, s := range failover {
			e := &s.Episodes[0]
			want[downtime] = append(want[downtime], float64(max(e.OutWrites.Total, e.Out.Total))/1000) // a full outage stops writes too
			want["good-%"] = append(want["good-%"], 100*float64(e.Requests.Good)/float64(e.Requests.Due))
			want["failed-%"] = append(want["failed-%"], 100*float64(e.Requests.Due-e.Requests.OK)/float64(e.Requests.Due))
			want["lost-writes/op"] = append(want["lost-writes/op"], float64(e.Writes.Lost))
			want["p99-sec"] = append(want["p99-sec"], float64(s.Response.Successful.P99)/1000)
		}
		d := want[downtime]
		if slices.Min(d) == slices.Max(d) {
			t.Fatalf("the seeds cannot be told apart by their downtime: %v", d)
		}
		got := benchmark(t, "", "Failover/system=paxos$/fault=kill", "-test.count=4")
		wantValues(t, got, want)
		// Two iterations take two seeds, and report their median.
		got = benchmark(t, "", "Failover/system=paxos$/fault=kill", "-test.count=2", "-test.benchtime=2x")
		wantValues(t, got, map[string][]float64{downtime: {(d[0] + d[1]) / 2, (d[2] + d[3]) / 2}})

		want = map[string][]float64{}
		for _, s := range runScenario(t, nines, "workloads.yaml", "name=transfer-skewed", 2) {
			want["ops/s"] = append(want["ops/s"], s.Throughput)
			want["p50-sec"] = append(want["p50-sec"], float64(s.Response.P50)/1000)
			want["p99-sec"] = append(want["p99-sec"], float64(s.Response.P99)/1000)
		}
		wantValues(t, benchmark(t, "", "Workload/system=paxos$/workload=transfer", "-test.count=2"), want)
	})

	t.Run("a doubled election timeout is a regression of that system alone", func(t *testing.T) {
		const pattern = "Failover/system=(raft|paxos|omnipaxos)$/fault=kill"
		before := benchmark(t, "", pattern, "-test.count=6")
		after := benchmark(t, "paxos:timing.election=2s", pattern, "-test.count=6")
		for _, system := range []string{"raft", "paxos", "omnipaxos"} {
			old := benchmath.NewSample(before.values[system][downtime], &benchmath.DefaultThresholds)
			now := benchmath.NewSample(after.values[system][downtime], &benchmath.DefaultThresholds)
			c := benchmath.AssumeNothing.Compare(old, now) // the test that benchstat applies
			regressed := c.P < c.Alpha && now.Values[0] > old.Values[0]
			if c.N1 != 6 || system == "paxos" && !regressed || system != "paxos" && !slices.Equal(old.Values, now.Values) {
				t.Errorf("%s: downtime went from %v to %v (%v)", system, old.Values, now.Values, c)
			}
		}
	})
}

// runScenario runs a scenario of the benchmarks for paxos, and returns the trials of one matrix cell.
func runScenario(t *testing.T, nines, file, cell string, repeat int) (trials []analysis.Summary) {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "run")
	runCommand(t, root, nil, nines, "run", "bench/testdata/"+file, "--systems", "paxos", "--repeat", strconv.Itoa(repeat), "--out", dir)
	trials = make([]analysis.Summary, repeat)
	for i := range trials {
		if err := results.ReadTrialSummary(filepath.Join(dir, results.TrialsDir, "paxos,"+cell+"-"+strconv.Itoa(i+1)), &trials[i]); err != nil {
			t.Fatal(err)
		}
	}
	return trials
}

// wantValues compares the values of paxos, to the four digits that go test prints.
func wantValues(t *testing.T, got benchOutput, want map[string][]float64) {
	t.Helper()
	for unit, values := range want {
		if !slices.EqualFunc(got.values["paxos"][unit], values, func(a, b float64) bool { return math.Abs(a-b) <= b/1000 }) {
			t.Errorf("%s: the benchmark reports %v, and nines run %v", unit, got.values["paxos"][unit], values)
		}
		if better := got.better[unit]; better == "" || (better == "higher") != (unit == "ops/s" || unit == "good-%") {
			t.Errorf("%s: better=%s", unit, better)
		}
	}
}

// TestBenchmarkExample runs the benchmark from the guide in its own module, with its own copy of the
// system.
func TestBenchmarkExample(t *testing.T) {
	testenv.Integration(t)
	t.Parallel()
	found, err := quotes(read(t, "docs/guides/go-benchmarks.md"))
	if err != nil || len(found) != 1 {
		t.Fatalf("%d blocks of Go, %v", len(found), err)
	}
	dir := newExternalModule(t, read(t, "docs/example/mirror/mirror.go"), requireThisClone(t))
	write(t, filepath.Join(dir, "bench_test.go"), strings.Replace(found[0].code, `"nines/docs/example/mirror"`, `mirror "example.org/mine"`, 1))
	out := runCommand(t, dir, nil, "go", "test", "-mod=mod", "-vet=off", "-ldflags=-s -w", "-run=^$", "-bench=.", "-benchtime=1x", "-count=2")
	// The system has no failover, so it is down for as long as its leader: 3 s.
	got := parseBenchmarks(t, out).values["mirror"]
	if d := got["write-downtime-sec"]; len(d) != 2 || slices.Min(d) < 2.9 || slices.Max(d) > 3.5 || !slices.Equal(got["lost-writes/op"], []float64{0, 0}) {
		t.Errorf("it printed:\n%s", out)
	}
}
