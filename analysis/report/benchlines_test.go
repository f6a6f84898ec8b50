package report

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/perf/benchfmt"

	"nines/analysis"
	"nines/analysis/internal/recordtest"
	"nines/analysis/internal/speed"
	"nines/results"
)

// TestBenchLines parses the lines for repeats of two systems with benchstat's reader.
func TestBenchLines(t *testing.T) {
	good, bad := analysis.Analyze(recordtest.StallTrial(), analysis.Options{}), analysis.Analyze(recordtest.StallTrial(), analysis.Options{})
	bad.Valid = false
	unverified := good
	unverified.Verdict = analysis.VerdictUnknown
	other := good
	other.Facts.System = "raft/lease"
	path := filepath.Join(t.TempDir(), results.BenchFile)
	if err := results.WriteBench(path, new(results.Manifest), BenchLines([]analysis.Summary{good, bad, good, unverified, other})); err != nil {
		t.Fatal(err)
	}
	f, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	var names []string
	for in := benchfmt.NewReader(f, path); in.Scan(); {
		r, ok := in.Result().(*benchfmt.Result)
		if !ok {
			t.Fatalf("%v", in.Result())
		}
		names = append(names, string(r.Name.Full()))
		if v, ok := r.Value("gap-max-ms"); !ok || v != 78 {
			t.Errorf("gap-max-ms %v of %v", v, r.Values)
		}
	}
	want := []string{"Run/system=x/nodes=2/workload=test/fault=stall", "Run/system=x/nodes=2/workload=test/fault=stall", "Run/system=raft-lease/nodes=2/workload=test/fault=stall"}
	if !slices.Equal(names, want) {
		t.Errorf("names %q, want %q: a trial that is not valid, or not verified, is no benchmark", names, want)
	}
}

func TestBenchLinesOmitOutagesIfOneWasUnfinished(t *testing.T) {
	ended, unrecovered := analysis.Analyze(recordtest.StallTrial(), analysis.Options{}), analysis.Analyze(recordtest.StallTrial(), analysis.Options{})
	unrecovered.Gaps.List[0].Censored, unrecovered.Verdict = true, analysis.VerdictUnknown
	lines := BenchLines([]analysis.Summary{ended, unrecovered})
	has := func(unit string) bool {
		return slices.ContainsFunc(lines[0].Values, func(m results.Measured) bool { return m.Unit == unit })
	}
	if len(lines) != 1 || has("gap-max-ms") || has("gap-total-ms") || !has("success-ratio") {
		t.Errorf("got %+v", lines)
	}
}

// Each matrix axis has its own key, so that benchstat can separate a system from its load.
func TestBenchNamesOfAMatrix(t *testing.T) {
	s := analysis.Analyze(recordtest.StallTrial(), analysis.Options{})
	s.Facts.System = "etcdraft,nodes=2,rate=500,fault=stall"
	s.Facts.Variant = []results.Variable{{Name: "nodes", Value: "2"}, {Name: "rate", Value: "500"}, {Name: "fault", Value: "stall"}}
	want := []results.Setting{{Key: "system", Value: "etcdraft"}, {Key: "nodes", Value: "2"}, {Key: "workload", Value: "test"}, {Key: "rate", Value: "500"}, {Key: "fault", Value: "stall"}}
	if got := BenchLines([]analysis.Summary{s})[0].Name; !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
}

// A percentile that is weak in one repeat of a cell is omitted from all its benchmark lines, so that
// they are not biased toward fast trials.
func TestWeakPercentileIsOmittedFromBenchLines(t *testing.T) {
	firm := analysis.Analyze(recordtest.StallTrial(), analysis.Options{})
	firm.Independent = nil
	weak := firm
	weak.Independent = []speed.Independent{{Of: "response", Q: 0.99, N: 20, Need: 368}, {Of: "service", Q: 0.999, N: 20, Need: 3688}, {Of: "response", Q: 0.5, N: 900, Need: 6}}
	void := weak
	void.Valid, void.Independent = false, []speed.Independent{{Of: "response", Q: 0.5, N: 1, Need: 6}}
	other := firm
	other.Facts.System = "y"
	for i, l := range BenchLines([]analysis.Summary{firm, weak, other, void}) {
		var units []string
		for _, v := range l.Values {
			units = append(units, v.Unit)
		}
		told := func(unit string) bool { return slices.Contains(units, unit) }
		if all := i == 2; told("p99-response-ms") != all || told("p999-service-ms") != all || !told("p50-response-ms") || !told("p99-service-ms") {
			t.Errorf("line %d, %v: %q", i, l.Name, units)
		}
	}
}

func TestBenchLinesOmitWhatWasNotMeasured(t *testing.T) {
	virtual := recordtest.StallTrial()
	virtual.Facts.Virtual = true
	for unit, in := range map[string]analysis.Input{
		"-response-ms": recordtest.Sharing(recordtest.FailoverTrial(3 * time.Second)),
		"-service-ms":  recordtest.Sharing(recordtest.FailoverTrial(3 * time.Second)),
		"cpu-us/op":    virtual,
		"ops/s":        virtual,
	} {
		for _, v := range BenchLines([]analysis.Summary{analysis.Analyze(in, analysis.Options{})})[0].Values {
			if v.Unit == unit || unit[0] == '-' && strings.HasSuffix(v.Unit, unit) {
				t.Errorf("bench.txt has %s", v.Unit)
			}
		}
	}
}
