package trial_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"nines/analysis"
	"nines/bench"
	"nines/bench/trial"
	"nines/internal/testenv"
	"nines/results"
	"nines/workloads"
)

// These tests run stores and brokers whose true losses are known through the read-back and the analysis.

// A storeKind describes a fake store with three replicas.
type storeKind struct {
	led        bool // n1 applies every write first; otherwise the client's node does
	deposed    bool // a store with a leader has none after the load
	scannable  bool // its replicas can be read one by one
	positioned bool // all replicas report the same log position, whatever they have applied
	anyReplica bool // a read goes to a random replica, unless the session is the leader's
	lag        time.Duration
	damaged    bool // n3 drops every tenth write
	loses      int  // how many probe writes no replica keeps
}

const (
	storeLoad = 3 * time.Second
	never     = time.Hour
)

type version struct {
	value   uint64
	visible time.Time
}

type store struct {
	storeKind
	mu       sync.Mutex
	random   *rand.Rand
	base     time.Time
	replicas [3]map[uint64][]version
	writes   int
	lost     int
}

func (*store) Nodes() []string { return three }
func (*store) Close() error    { return nil }

func (s *store) Status(string) bench.Status {
	s.mu.Lock()
	defer s.mu.Unlock()
	status := bench.Status{Up: true}
	if s.led && !(s.deposed && !s.base.IsZero() && time.Since(s.base) >= storeLoad) {
		status.Leader, status.Term = "n1", 1
	}
	if s.positioned {
		status.Applied, status.Committed = 7, 7
	}
	return status
}

func (s *store) Dial(_ context.Context, node string, _ uint64) (bench.Client, error) {
	return storeSession{s, slices.Index(three, node), s.anyReplica}, nil
}

func (s *store) DialLeader(_ context.Context, node string, _ uint64) (bench.Client, error) {
	return storeSession{s, slices.Index(three, node), false}, nil
}

func (s *store) ScanReplica(_ context.Context, node string, visit func(string, []byte)) error {
	if !s.scannable {
		return errors.ErrUnsupported
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	at := slices.Index(three, node)
	for key := range s.replicas[at] {
		if value := s.read(at, key); value != bench.IdleValue {
			visit(fmt.Sprintf("%016x", key), fmt.Append(nil, value))
		}
	}
	return nil
}

func (s *store) read(replica int, key uint64) uint64 {
	for _, v := range slices.Backward(s.replicas[replica][key]) {
		if !v.visible.After(time.Now()) {
			return v.value
		}
	}
	return bench.IdleValue
}

func (s *store) write(first int, op *bench.Op) {
	s.writes++
	_, overwrites := s.replicas[0][op.Key]
	if loading := s.base.IsZero(); !loading && !overwrites && time.Since(s.base) > storeLoad/2 && s.lost < s.loses {
		s.lost++
		return
	}
	for i, data := range s.replicas {
		v := version{op.Arg, time.Now()}
		if i != first && !s.base.IsZero() {
			v.visible = v.visible.Add(s.lag)
		}
		if !s.damaged || i != 2 || s.writes%10 != 0 {
			data[op.Key] = append(data[op.Key], v)
		}
	}
}

type storeSession struct {
	*store
	node       int
	anyReplica bool
}

func (s storeSession) Do(_ context.Context, op *bench.Op) (r bench.Reply, err error) {
	time.Sleep(time.Millisecond)
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case op.Kind == bench.Write && s.led:
		s.write(0, op)
	case op.Kind == bench.Write:
		s.write(s.node, op)
	case s.anyReplica:
		r.Value = s.read(s.random.IntN(3), op.Key)
	default:
		r.Value = s.read(s.node, op.Key)
	}
	return r, nil
}

func runStore(t *testing.T, kind storeKind, random *rand.Rand) finished {
	s := &store{storeKind: kind, random: random, replicas: [3]map[uint64][]version{{}, {}, {}}}
	return run(t, func(t *testing.T) trial.Config {
		w, err := workloads.New("ycsb-a", workloads.Config{Keys: 20, Seed: random.Uint64()})
		if err != nil {
			t.Fatal(err)
		}
		c := ready(t, "raft", three, nil, step(t, `mark("fault")`, time.Second, time.Second))
		g := results.Guarantees{Reads: "local", Replicated: true, Leaderless: !kind.led}
		c.Facts.Guarantees = g.WithDurability(results.DurableOnPowerLoss, false)
		c.Facts.Duration = storeLoad
		c.Facts.Once = true
		c.Start = func(context.Context, func(time.Time, bench.Event)) (bench.Cluster, error) { return s, nil }
		c.Began = func(_ bench.Cluster, base time.Time) {
			s.mu.Lock()
			defer s.mu.Unlock()
			s.base = base
		}
		c.Sources = trial.Sources{
			Main: func(int) bench.Source { return w.Source() }, Probe: w.ProbeOnce, Preload: w.Preload,
			Final: func(n int) func(int) bench.Source { return w.Final(n, len(three)) },
		}
		return c
	})
}

func oneOf[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

func checkOf(f *finished, name string) analysis.Check {
	return f.Checks[slices.IndexFunc(f.Checks, func(c analysis.Check) bool { return c.Name == name })]
}

// wantLosses checks that the count is the true one if there can be evidence, and otherwise a bound on it.
func wantLosses(t *testing.T, f *finished, lost int, provable bool) {
	t.Helper()
	w, durable := f.Writes, checkOf(f, "durable")
	if w.Acknowledged == 0 || f.Result.Facts.Failure != "" {
		t.Fatalf("%+v, failure %q", w, f.Result.Facts.Failure)
	}
	switch {
	case provable && (w.Lost != lost || w.Unread > 0):
		t.Errorf("got %+v, want exactly %d lost: %s", w, lost, durable.Why)
	case !provable && (w.Lost > 0 || w.LostUpper < lost):
		t.Errorf("got %+v, want a bound from 0 to at least %d: %s", w, lost, durable.Why)
	}
	if (durable.Verdict == analysis.VerdictIllegal) != (w.Lost > 0) || w.Unread > 0 && durable.Verdict != analysis.VerdictUnknown {
		t.Errorf("with %+v, the durability check is %s: %s", w, durable.Verdict, durable.Why)
	}
	if down := f.Episodes[0].OutWrites.Total; w.Lost == 0 && down > 0 {
		t.Errorf("write downtime is %v ms, although every write succeeded", down)
	}
}

func TestLostWritesNeedEvidence(t *testing.T) {
	for seed := range testenv.SeedRange(40, 150) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			random := rand.New(rand.NewPCG(seed, 0))
			either := func() bool { return random.IntN(2) == 0 }
			kind := storeKind{
				led: either(), scannable: either(), damaged: random.IntN(3) == 0,
				lag:   oneOf(random, 0, 200*time.Millisecond, 5*time.Second, never),
				loses: oneOf(random, 0, 1+random.IntN(100)),
			}
			if kind.led {
				kind.positioned = either()
				kind.anyReplica = either()
				kind.deposed = random.IntN(4) == 0
			}
			t.Logf("%+v", kind)
			f := runStore(t, kind, random)
			converges := kind.lag != never && !kind.damaged
			wantLosses(t, &f, kind.loses, kind.led && !kind.deposed || !kind.led && converges)
			compared := kind.scannable || !kind.led
			if c := checkOf(&f, "agreement"); (c.Anomaly != "") != (compared && !converges) {
				t.Errorf("the comparison of the replicas is %s: %s", c.Verdict, c.Why)
			}
		})
	}
}

func TestLostMessagesNeedEvidence(t *testing.T) {
	for seed := range testenv.SeedRange(12, 40) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			random := rand.New(rand.NewPCG(seed, 0))
			var (
				from    = 1500 + random.IntN(1000) // the number of the first message that is lost or late
				lost    = oneOf(random, 0, 1+random.IntN(200))
				late    = oneOf(random, 0, 1+random.IntN(200), 1+random.IntN(200))
				delay   = oneOf(random, 3*time.Second, 25*time.Second, time.Minute, 75*time.Second, never)
				heldErr = oneOf(random, nil, nil, nil, nil, errors.ErrUnsupported, errors.New("timeout"))
			)
			t.Logf("%d lost, %d late by %v, error %v", lost, late, delay, heldErr)
			f := runBroker(t, &broker{heldErr: heldErr, defect: func(b *broker, id uint64, n int, _ time.Duration) error {
				switch n -= from; {
				case n >= 0 && n < lost:
					return nil
				case n >= lost && n < lost+late:
					return b.addAfter(delay, id)
				}
				return b.add(id)
			}}, true)
			arrives := late == 0 || delay != never
			if heldErr != nil {
				arrives = lost == 0 && (late == 0 || delay <= 25*time.Second)
			}
			wantLosses(t, &f, lost, arrives)
		})
	}
}
