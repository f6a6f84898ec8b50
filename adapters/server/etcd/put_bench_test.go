package etcd_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"nines/adapters/server"
	"nines/adapters/server/etcd"
	"nines/bench"
	"nines/testbed/support/nodetest"
)

// etcdBenchmark is etcd's own load generator.
var etcdBenchmark = &server.Program{Name: "benchmark", Module: "go.etcd.io/etcd/v3/tools/benchmark", Usual: "v3.6.7"}

// The workload of each round.
const (
	putKeys  = 1000
	putSize  = 100
	putTotal = 20_000
)

// BenchmarkBesidePut drives one etcd cluster alternately with nines and with etcd's own "benchmark put".
// Both use the same number of clients and one connection per node. It reports the median writes per
// second over the rounds:
//
//	go test -run - -bench BesidePut -benchtime 7x ./adapters/server/etcd
func BenchmarkBesidePut(b *testing.B) {
	site := places(b)
	c := startAt(b, site)
	nodetest.Leader(b, c, c.Nodes(), "")
	if testing.Short() { // etcd's tool takes minutes to download and build
		b.ReportMetric(byNines(b, c, 64), "nines-writes/s")
		return
	}
	var all []string
	for _, p := range site.Places() {
		all = append(all, p.ClientAt(etcd.ClientPort))
	}
	path, err := etcdBenchmark.Find("", etcdBenchmark.Usual)
	if errors.Is(err, os.ErrNotExist) {
		if err = etcdBenchmark.Build(b.Context(), etcdBenchmark.Usual); err == nil {
			path, err = etcdBenchmark.Find("", etcdBenchmark.Usual)
		}
	}
	if err != nil {
		b.Skipf("etcd's benchmark tool is not available: %v", err)
	}
	for _, clients := range []int{64, 256} {
		b.Run(fmt.Sprintf("clients=%d", clients), func(b *testing.B) {
			by := []func(testing.TB, int) float64{
				func(b testing.TB, clients int) float64 { return byNines(b, c, clients) },
				func(b testing.TB, clients int) float64 { return byPut(b, path, strings.Join(all, ","), clients) },
			}
			rates := make([][]float64, len(by))
			for round := 0; b.Loop(); round++ {
				for i := range by {
					i = (i + round) % len(by) // alternate which load generator goes first
					rates[i] = append(rates[i], by[i](b, clients))
				}
			}
			for i, unit := range []string{"nines-writes/s", "put-writes/s"} {
				slices.Sort(rates[i])
				b.ReportMetric(rates[i][len(rates[i])/2], unit)
			}
			b.ReportMetric(0, "ns/op")
		})
	}
}

var perSecond = regexp.MustCompile(`Requests/sec:\s*([0-9.]+)`)

func byPut(b testing.TB, path, endpoints string, clients int) float64 {
	out, err := exec.Command(path, "--endpoints", endpoints, "--conns", "3", "--clients", strconv.Itoa(clients), "put",
		"--total", strconv.Itoa(putTotal), "--key-space-size", strconv.Itoa(putKeys), "--key-size", "21", "--val-size", strconv.Itoa(putSize)).CombinedOutput()
	m := perSecond.FindSubmatch(out)
	if err != nil || m == nil {
		b.Fatalf("benchmark put: %v: %s", err, out)
	}
	rate, err := strconv.ParseFloat(string(m[1]), 64)
	if err != nil {
		b.Fatal(err)
	}
	return rate
}

func byNines(b testing.TB, c *server.Cluster, clients int) float64 {
	var failed error
	began := time.Now()
	_, err := bench.Run(context.Background(), bench.Config{
		Cluster: c, Base: began, Recorder: failureRecorder{&failed},
		Closed: []bench.Closed{{
			Class: bench.Main, Sessions: clients, Until: bench.Never,
			Source: func(i int) bench.Source { return &puts{left: (putTotal + i) / clients} },
			Picker: func(i int) bench.Picker { return bench.Pinned(i % len(c.Nodes())) },
		}},
	})
	took := time.Since(began)
	if err := errors.Join(err, failed); err != nil {
		b.Fatal(err)
	}
	return putTotal / took.Seconds()
}

// puts writes to random keys.
type puts struct{ left int }

func (p *puts) Next(op *bench.Op) bool {
	p.left--
	*op = bench.Op{Kind: bench.Write, Key: rand.Uint64N(putKeys), Arg: 1, Size: putSize}
	return p.left >= 0
}

// failureRecorder detects failed writes.
type failureRecorder struct{ failed *error }

func (w failureRecorder) Record(batch []bench.Sample) error {
	for i := range batch {
		if batch[i].Outcome != bench.OK {
			*w.failed = fmt.Errorf("a write ended %v", batch[i].Outcome)
		}
	}
	return nil
}
