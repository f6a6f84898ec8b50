package bench_test

import (
	"errors"
	"math"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"nines/bench"
	"nines/internal/suggest"
	"nines/testbed/support/property"
)

func TestProgress(t *testing.T) {
	var p bench.Progress
	sample := func(class bench.Class, o bench.Outcome, response time.Duration) bench.Sample {
		return bench.Sample{Class: class, Outcome: o, Due: time.Second, Done: time.Second + response}
	}
	var batch []bench.Sample
	for i := range 100 {
		batch = append(batch, sample(bench.Main, bench.OK, time.Duration(i+1)*time.Millisecond))
	}
	batch = append(batch, sample(bench.Probe, bench.OK, time.Hour), sample(bench.Main, bench.Rejected, 0), sample(bench.Main, bench.Unknown, 0), sample(bench.Main, bench.Dropped, 0))
	if err := p.Record(batch); err != nil {
		t.Fatal(err)
	}
	n := p.Now()
	if n.Due != 103 || n.OK != 100 || n.Failed != 2 || n.Dropped != 1 {
		t.Errorf("%+v", n)
	}
	near := func(got, want time.Duration) bool { return math.Abs(float64(got-want)) <= float64(want)/16 }
	if !near(n.P50, 50*time.Millisecond) || !near(n.P99, 99*time.Millisecond) {
		t.Errorf("p50 %v and p99 %v of 1 … 100 ms", n.P50, n.P99)
	}
	if n := p.Now(); n.OK != 100 || n.P50 != 0 || n.P99 != 0 {
		t.Errorf("the latency since the last call: %+v", n)
	}
}

// The midpoint of a latency's bucket is within 1/16 of the latency.
func TestBuckets(t *testing.T) {
	midpoint := func(d time.Duration) time.Duration { // the median of one sample
		var p bench.Progress
		if err := p.Record([]bench.Sample{{Class: bench.Main, Outcome: bench.OK, Done: d}}); err != nil {
			panic(err)
		}
		return p.Now().P50
	}
	property.Check(t, func(t *rapid.T) {
		d := time.Duration(rapid.Int64Range(0, math.MaxInt64).Draw(t, "ns") >> rapid.IntRange(0, 62).Draw(t, "shift"))
		if m := midpoint(d); math.Abs(float64(m-d)) > float64(d)/16+0.5 {
			t.Fatalf("%d ns is in a bucket whose midpoint is %d ns", d, m)
		}
	})
	if last, first := midpoint(math.MaxInt64), midpoint(-1); last < math.MaxInt64-math.MaxInt64/16 || first != 0 {
		t.Errorf("the longest latency counts as %d ns, and a negative one as %d ns", last, first)
	}
}

func TestTee(t *testing.T) {
	var got []string
	fails := errors.New("fails")
	to := func(name string, err error) bench.Recorder {
		return recorderFunc(func([]bench.Sample) error { got = append(got, name); return err })
	}
	if err := bench.Tee(to("a", nil), to("b", nil)).Record(nil); err != nil || strings.Join(got, "") != "ab" {
		t.Errorf("%v, %v", got, err)
	}
	got = nil
	if err := bench.Tee(to("a", fails), to("b", nil)).Record(nil); err != fails || strings.Join(got, "") != "a" {
		t.Errorf("%v, %v", got, err)
	}
}

func TestNearest(t *testing.T) {
	known := []string{"ycsb-a", "ycsb-b", "register", "round-robin"}
	for name, want := range map[string]string{
		"ycsb-c": "ycsb-a", "YCSB-B": "ycsb-b", "regsiter": "register", "roundrobin": "round-robin",
		"": "", "x": "", "tpcc": "", "registers": "register",
	} {
		if got := suggest.Nearest(name, known); got != want {
			t.Errorf("nearest to %q is %q, want %q", name, got, want)
		}
	}
}
