package results

import (
	"io"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"golang.org/x/perf/benchfmt"

	"nines/testbed/support/golden"
)

// TestBench parses the file with benchstat's own reader.
func TestBench(t *testing.T) {
	path := filepath.Join(t.TempDir(), BenchFile)
	err := WriteBench(path, &Manifest{Machine: Machine{CPU: "a CPU @ 3 GHz"}}, []BenchLine{{
		Name:   []Setting{{"system", "etcdraft"}, {"nodes", "3"}, {"empty", ""}, {"fault", "partition(leader | rest), every 10 s-4"}},
		Values: []Measured{{1234.5, "ops/s"}, {math.Inf(1), "p99-response-ms"}, {math.NaN(), "p50-response-ms"}, {0, "gap-max-ms"}},
	}})
	if err != nil {
		t.Fatal(err)
	}
	f, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	in := benchfmt.NewReader(f, path)
	var got []*benchfmt.Result
	for in.Scan() {
		switch r := in.Result().(type) {
		case *benchfmt.Result:
			got = append(got, r.Clone())
		case *benchfmt.SyntaxError:
			t.Error(r)
		}
	}
	if in.Err() != nil || len(got) != 1 {
		t.Fatalf("%d results: %v", len(got), in.Err())
	}
	r := got[0]
	if name := string(r.Name.Full()); name != "Run/system=etcdraft/nodes=3/fault=partition-leader-rest-every-10-s_4" || r.Iters != 1 {
		t.Errorf("name %q, %d iterations", name, r.Iters)
	}
	if _, parts := r.Name.Parts(); len(parts) != 3 {
		t.Errorf("%d parts of the name: %q", len(parts), parts)
	}
	if v, ok := r.Value("ops/s"); !ok || v != 1234.5 || len(r.Values) != 2 {
		t.Errorf("values %v", r.Values)
	}
	if r.GetConfig("cpu") != "a CPU @ 3 GHz" || r.GetConfig("goos") == "" || r.GetConfig("pkg") != "nines" {
		t.Errorf("configuration %v", r.Config)
	}
}

// Different settings get different benchmark names, and plain words are unchanged.
func TestBenchNames(t *testing.T) {
	for _, c := range []struct{ key, value, want string }{
		{"system", "raft-2", "raft-2"}, {"system", "raft_2", "raft_2"}, {"system", "a--b", "a--b"},
		{"fault", "kill(leader)", "kill-leader"}, {"fault", "one-way(leader -> rest)", "one-way-leader-rest"},
		{"fault", "skew(n1, -5ms)", "skew-n1-minus-5ms"}, {"fault", "skew(n1, 5ms)", "skew-n1-5ms"},
		{"faults[0].for", "3s", "3s"},
	} {
		if got := benchWord(c.value); got != c.want {
			t.Errorf("%s: %s, want %s", c.value, got, c.want)
		}
	}
	lines := []BenchLine{{Name: []Setting{{"links", "a/b"}, {"faults[0].n", "1"}}}, {Name: []Setting{{"links", "a b"}}}, {Name: []Setting{{"links", "ab-7"}}}}
	words := benchWords(lines)
	for i, want := range []string{"BenchmarkRun/links=a%2Fb/faults-0-.n=1 1", "BenchmarkRun/links=a%20b 1", "BenchmarkRun/links=ab_7 1"} {
		if got := lines[i].text(words); got != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
}

func TestLatency(t *testing.T) {
	messages := golden.Open(t)
	path := filepath.Join(t.TempDir(), LatencyFile)
	base := time.Date(2026, 1, 2, 3, 4, 5, 678e6, time.UTC)
	var reads, writes []Timed
	for i := range 3000 { // 1 ms, 2 ms, … over 3 s, latest first
		reads = append(reads, Timed{Due: time.Duration(2999-i) * time.Millisecond, Response: time.Duration(i+1) * time.Millisecond})
	}
	writes = append(writes, Timed{Due: 0, Response: 0}, Timed{Due: 1, Response: 2 * time.Hour})
	kinds := []Tagged{{"read", reads, 7}, {"write", writes, 0}, {"cas", nil, 1}}
	if err := WriteFile(path, func(w io.Writer) error { return WriteLatency(w, base, kinds) }); err != nil {
		t.Fatal(err)
	}
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"#[StartTime: 1767323045 (seconds since epoch)", "Tag=read,1767323045.000000,1.000000,", "Tag=read,1767323047.000000,1.000000,",
	} {
		if !strings.Contains(string(b), want) {
			t.Errorf("no %q in\n%.600s", want, b)
		}
	}
	order := strings.Join(regexp.MustCompile(`Tag=\w+,\d+`).FindAllString(string(b), -1), " ")
	if want := "Tag=read,1767323045 Tag=write,1767323045 Tag=read,1767323046 Tag=read,1767323047"; order != want {
		t.Errorf("the intervals are %s, want %s", order, want)
	}
	for tag, counts := range map[string]string{"read": "7 0", "write": "0 1", "cas": "1 0"} {
		comment := regexp.MustCompile(`\[` + tag + `: .*`).Find(b)
		golden.Check(t, messages, tag, string(comment), counts)
	}
	sums, err := ReadLatency(path, strings.NewReader(string(b)))
	if err != nil {
		t.Fatal(err)
	}
	h := sums["read"]
	if h == nil || h.TotalCount() != 3000 || sums["write"].TotalCount() != 1 || len(sums) != 2 {
		t.Fatalf("read back %v", sums)
	}
	if p99, want := time.Duration(h.ValueAtQuantile(99)), 2970*time.Millisecond; math.Abs(p99.Seconds()/want.Seconds()-1) > 0.001 {
		t.Errorf("p99 %v, want %v to 0.1 %%", p99, want)
	}
	if _, err := ReadLatency(path, strings.NewReader("1.0,1.0,1.0,HISTFAAAnonsense\n")); err == nil {
		t.Error("read nonsense")
	}
}
