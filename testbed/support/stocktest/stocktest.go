// Package stocktest tests that an adapter costs what its library costs without it, on the same links and in virtual time.
package stocktest

import (
	"context"
	"math"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"nines/adapters/disk"
	"nines/adapters/host/inproc"
	"nines/adapters/link"
	"nines/adapters/replica"
	"nines/bench"
)

// The conditions that both sides share.
const (
	Leader    = "n2" // the central one of three regions
	Fsync     = time.Millisecond
	Heartbeat = 100 * time.Millisecond
	Election  = time.Second
	ValueSize = 100
)

const (
	tolerance = 0.05
	writes    = 1000
	rate      = 100 // writes per second, as for the scorecard's cost and latency
)

// Nodes returns the names of the nodes.
func Nodes() []string { return []string{"n1", Leader, "n3"} }

// An Adapter is a system, and how to run it.
type Adapter struct {
	Open      replica.Open
	EventLoop bool
}

type transferrer interface {
	bench.Cluster
	bench.Inspector
	bench.Coster
	TransferLeader(ctx context.Context, to string) error
}

func (a Adapter) start(cfg inproc.Config) (transferrer, error) {
	if a.EventLoop {
		return inproc.Queue(cfg, a.Open)
	}
	return inproc.Start(cfg, a.Open)
}

// A Stock starts the library as its authors document it, with a port for each of [Nodes], so that [Leader] will lead.
// The function that it returns commits one write there.
type Stock func(t *testing.T, ports []*link.Endpoint) (write func() error)

// Compare fails the test if the adapter's latency or number of messages differs from the library's by more than 5%.
func Compare(t *testing.T, adapter Adapter, library Stock) {
	for _, links := range []string{"lan", "3-region"} {
		t.Run(links, func(t *testing.T) {
			profile, err := link.ParseProfile(links)
			if err != nil {
				t.Fatal(err)
			}
			var got, want map[string]float64
			synctest.Test(t, func(t *testing.T) { got = startAdapter(t, profile, adapter).measure(t) })
			synctest.Test(t, func(t *testing.T) { want = startLibrary(t, profile, library).measure(t) })
			t.Logf("adapter %v, library %v", got, want)
			for metric := range want {
				if math.Abs(got[metric]-want[metric]) > tolerance*want[metric] {
					t.Errorf("%s: the adapter has %.4g, and the library %.4g", metric, got[metric], want[metric])
				}
			}
		})
	}
}

type cluster struct {
	write    func(number uint64) error
	messages func() uint64
}

func startAdapter(t *testing.T, profile link.Profile, a Adapter) cluster {
	c, err := a.start(inproc.Config{
		Nodes:  Nodes(),
		Links:  link.Config{Profile: profile},
		Disk:   disk.Config{SyncLatency: Fsync},
		Timing: replica.Timing{Heartbeat: Heartbeat, Election: Election},
		Batch:  replica.Batch{MaxBytes: 1 << 20, MaxEntries: 1024},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	time.Sleep(10 * Election)
	if c.Status(Leader).Leader != Leader {
		if err := c.TransferLeader(t.Context(), Leader); err != nil {
			t.Fatal(err)
		}
	}
	write := func(number uint64) error {
		client, err := c.Dial(t.Context(), Leader, number)
		if err != nil {
			return err
		}
		defer client.Close()
		_, err = client.Do(t.Context(), &bench.Op{Kind: bench.Write, Arg: number, Size: ValueSize})
		return err
	}
	return cluster{write, func() uint64 { return c.Cost().Messages }}
}

func startLibrary(t *testing.T, profile link.Profile, start Stock) cluster {
	fabric, err := link.New(link.Config{Nodes: Nodes(), Profile: profile})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(fabric.Close)
	var ports []*link.Endpoint
	for _, name := range Nodes() {
		port, err := fabric.Attach(name)
		if err != nil {
			t.Fatal(err)
		}
		ports = append(ports, port)
	}
	write := start(t, ports)
	messages := func() uint64 {
		n, _ := fabric.Cost()
		return n
	}
	return cluster{func(uint64) error { return write() }, messages}
}

// measure sends the same Poisson arrivals to any cluster.
func (c cluster) measure(t *testing.T) map[string]float64 {
	time.Sleep(5 * Election)
	before := c.messages()
	arrivals := rand.New(rand.NewPCG(1, 1))
	millis := make([]float64, writes)
	var running sync.WaitGroup
	for i := range millis {
		time.Sleep(time.Duration(arrivals.ExpFloat64() / rate * float64(time.Second)))
		running.Go(func() {
			began := time.Now()
			if err := c.write(uint64(i + 1)); err != nil {
				t.Error(err)
			}
			millis[i] = 1e3 * time.Since(began).Seconds()
		})
	}
	running.Wait()
	slices.Sort(millis)
	return map[string]float64{
		"p50 in ms":          millis[writes/2],
		"p90 in ms":          millis[writes*9/10],
		"messages per write": float64(c.messages()-before) / writes,
	}
}
