//go:build linux

package sandbox

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"os/exec"
	"slices"
	"sync"
	"testing"
	"time"

	"nines/analysis"
	"nines/bench"
	"nines/bench/trial"
	"nines/chaos"
	"nines/internal/testenv"
	"nines/results"
	"nines/testbed/support/noise"
	"nines/workloads"
	"nines/workloads/balance"
)

// store is a minimal server: the first node holds all values, and the others forward to it.
func store(args []string) error {
	l, err := net.Listen("tcp4", ":7000")
	if err != nil {
		return err
	}
	var mu sync.Mutex
	values := make(map[uint64]uint64)
	serve := func(c net.Conn) {
		defer c.Close()
		if len(args) > 0 {
			first, err := net.Dial("tcp4", args[0])
			if err != nil {
				return
			}
			defer first.Close()
			go io.Copy(first, c)
			_, _ = io.Copy(c, first)
			return
		}
		var r request
		for binary.Read(c, binary.BigEndian, &r) == nil {
			mu.Lock()
			found := values[r.Key]
			if r.Write {
				values[r.Key], found = r.Arg, 0
			}
			mu.Unlock()
			if binary.Write(c, binary.BigEndian, found) != nil {
				return
			}
		}
	}
	for {
		c, err := l.Accept()
		if err != nil {
			return err
		}
		go serve(c)
	}
}

type request struct {
	Write    bool
	Key, Arg uint64
}

// stores is a cluster of store servers.
type stores struct {
	*Site
	nodes []string
	cmds  []*exec.Cmd
}

func (c *stores) Nodes() []string { return c.nodes }

func (c *stores) Close() error {
	for _, cmd := range c.cmds {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	}
	return nil
}

func (c *stores) Dial(ctx context.Context, node string, _ uint64) (bench.Client, error) {
	at := c.Places()[slices.Index(c.nodes, node)]
	conn, err := new(net.Dialer).DialContext(ctx, "tcp4", at.ClientAt("7000"))
	if err != nil {
		return nil, fmt.Errorf("%w: %w", bench.ErrRejected, err)
	}
	return &storeClient{conn}, nil
}

type storeClient struct{ net.Conn }

func (c *storeClient) Do(ctx context.Context, op *bench.Op) (reply bench.Reply, err error) {
	defer context.AfterFunc(ctx, func() { _ = c.Close() })()
	if err := binary.Write(c, binary.BigEndian, request{op.Kind == bench.Write, op.Key, op.Arg}); err != nil {
		return reply, err
	}
	return reply, binary.Read(c, binary.BigEndian, &reply.Value)
}

// pauseAll is a fault that pauses all nodes together and measures the pause.
type pauseAll struct {
	*Site
	least, most time.Duration // bounds on the length of the pause
	began, all  time.Time     // when the first node was signaled, and when all had stopped
	resumed     time.Time     // when the first node was about to resume
}

func (f *pauseAll) String() string    { return "pause(all)" }
func (f *pauseAll) Needs() chaos.Caps { return 0 }
func (f *pauseAll) Nodes() []string   { return nil }
func (f *pauseAll) Evidence() string  { return "all were paused" }

func (f *pauseAll) Inject(context.Context, chaos.Target) (chaos.Injected, error) {
	f.began = time.Now()
	err := f.each(f.Pause)
	f.all = time.Now()
	return f, err
}

func (f *pauseAll) Heal(context.Context) error {
	f.resumed = time.Now()
	f.least = f.resumed.Sub(f.all)
	err := f.each(f.Resume)
	f.most = time.Since(f.began)
	return err
}

// each calls do for all nodes concurrently.
func (f *pauseAll) each(do func(string) error) error {
	var all sync.WaitGroup
	errs := make([]error, len(f.Places()))
	for i, p := range f.Places() {
		all.Go(func() { errs[i] = do(p.Name) })
	}
	all.Wait()
	return errors.Join(errs...)
}

// recorder keeps the samples of a trial.
type recorder struct {
	sync.Mutex
	samples []bench.Sample
}

func (r *recorder) Record(batch []bench.Sample) error {
	r.Lock()
	defer r.Unlock()
	r.samples = append(r.samples, batch...)
	return nil
}

const probePeriod = 10 * time.Millisecond

// When all nodes are paused together, the trial reports the outage that the timestamps of its probes show.
// A busy machine can move those timestamps, but cannot make a paused node respond.
func TestOutageMatchesProbes(t *testing.T) {
	f := &pauseAll{Site: open(t, 3)}
	sum, samples := pausedTrial(t, f, 3*time.Second, 6*time.Second)
	paused, resumed := f.all.Sub(sum.Facts.Started), f.resumed.Sub(sum.Facts.Started)
	step := probePeriod / 3
	last, lastSent, next := -step, -step, sum.Facts.Duration // the successes around the moment of resumption
	end := next                                              // any success ends an outage, also one of the workload
	for _, s := range samples {
		if s.Outcome == bench.OK && s.Done >= resumed {
			end = min(end, s.Done)
		}
		switch {
		case s.Class != bench.Probe || s.Outcome != bench.OK:
		case s.Done >= resumed:
			next = min(next, s.Done)
		case s.Sent > paused:
			t.Errorf("a probe succeeded from %v to %v, want none during the pause from %v to %v", s.Sent, s.Done, paused, resumed)
		default:
			last, lastSent = max(last, s.Done), max(lastSent, s.Sent)
		}
	}
	// The gap threshold comes from the baseline, so only a gap that is longer than the baseline must count.
	if baseline := f.began.Sub(sum.Facts.Started); end-last <= baseline {
		t.Logf("the machine stalled for so long that the gap from %v to %v need not count after a baseline of %v", last, end, baseline)
		return
	}
	if !slices.ContainsFunc(sum.Gaps.List, func(o analysis.Outage) bool {
		latestStart := last + step + probePeriod + duration(o.Lag) // an outage starts with a probe, which may be sent late
		return duration(o.Start) <= latestStart && duration(o.Start+o.Length) >= end-time.Millisecond &&
			duration(o.Lower) <= next-lastSent && duration(o.Upper) >= resumed-paused
	}) {
		t.Errorf("the outages are %+v, want one from %v to %v for the pause from %v to %v", sum.Gaps, last+step, end, paused, resumed)
	}
}

// The harness adds less than one probe period to an outage: when all nodes are paused together, the
// measured outage matches the pause.
func TestAccuracyOutageMatchesPause(t *testing.T) {
	testenv.Accuracy(t)
	f := &pauseAll{Site: open(t, 3)}
	sum, _ := pausedTrial(t, f, 200*time.Millisecond, 1800*time.Millisecond)
	least, most := f.least-probePeriod, f.most+probePeriod
	if list := sum.Gaps.List; len(list) != 1 || duration(list[0].Length) < least || duration(list[0].Length) > most {
		t.Errorf("the outages are %+v, want one of %v to %v", sum.Gaps, least, most)
	}
}

func duration(ms analysis.MS) time.Duration {
	return time.Duration(float64(ms) * float64(time.Millisecond))
}

// pausedTrial runs a short trial that injects the fault once, after a baseline of 1.2 s.
func pausedTrial(t *testing.T, f *pauseAll, pause, lasts time.Duration) (analysis.Summary, []bench.Sample) {
	t.Helper()
	const seed = 1
	s := f.Site
	w, err := workloads.New("ycsb-a", workloads.Config{Keys: 20, Seed: seed})
	if err != nil {
		t.Fatal(err)
	}
	var rec recorder
	result, err := trial.Run(t.Context(), trial.Config{
		Facts: results.Facts{
			Trial: "paused", System: "store", Seed: seed, Duration: lasts, Deadline: 100 * time.Millisecond, Abandon: 10 * time.Second,
			Probe: probePeriod, Arrivals: "poisson", Rate: 100, Workload: w.Name(), SLOTarget: 0.99, SLOBin: 100 * time.Millisecond,
			Guarantees: results.Guarantees{Reads: "linearizable"},
		},
		Start: func(context.Context, func(time.Time, bench.Event)) (bench.Cluster, error) {
			c := &stores{Site: s}
			var first []string
			for _, p := range s.Places() {
				c.nodes = append(c.nodes, p.Name)
				c.cmds = append(c.cmds, startOn(t, s, p.Name, append([]string{self, "store"}, first...)...))
				first = []string{s.Places()[0].PeerAt("7000")}
				waitForListener(t, p.ClientAt("7000"))
			}
			return c, nil
		},
		Load: trial.Load{
			Arrivals: func(from, until time.Duration) bench.Arrivals {
				return bench.Poisson(100, from, until, rand.New(rand.NewPCG(seed, 1)))
			},
			MaxInFlight: 1000,
			Balance: func(bench.Cluster, func() uint64) (trial.Balancer, error) {
				return balance.Policy{}.Balance(balance.Config{Nodes: world(len(s.Places())).Nodes, Seed: seed})
			},
		},
		Sources: trial.Sources{
			Main: func(int) bench.Source { return w.Source() }, Probe: w.Probe, Preload: w.Preload,
			Final: func(n int) func(int) bench.Source { return w.Final(n, len(s.Places())) },
		},
		Faults: []chaos.Step{{At: 1200 * time.Millisecond, For: pause, Fault: f}},
		Settle: waitTimeout, Recorder: &rec,
	})
	if err != nil {
		t.Fatal(err)
	}
	sum := analysis.Analyze(analysis.Input{Facts: result.Facts, Samples: rec.samples, Faults: result.Faults, Events: result.Events}, analysis.Options{})
	noise.Only(t, &sum, analysis.GateEnough) // too short for a p99
	return sum, rec.samples
}
