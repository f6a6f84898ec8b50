package raft_test

import (
	"math"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"nines/adapters/host/inproc"
	"nines/adapters/link"
	"nines/adapters/protocol/raft"
	"nines/adapters/replica"
	"nines/bench"
	"nines/testbed/support/golden"
)

const ms = time.Millisecond

// tolerance is how far a timeout may be outside its range.
const tolerance = 100 * time.Microsecond

// signallingLink signals whenever its node sends a message.
type signallingLink struct {
	replica.Port
	sent chan<- struct{}
}

func (l signallingLink) Send(to string, payload any, size int) {
	l.Port.Send(to, payload, size)
	select {
	case l.sent <- struct{}{}:
	default:
	}
}

// firstTimeouts returns the first two election timeouts of a node whose two peers are down.
func firstTimeouts(t *testing.T, election raft.Range, seed uint64) (first, second time.Duration) {
	synctest.Test(t, func(t *testing.T) {
		sent := make(chan struct{}, 1)
		openNode := open(t, raft.Config{Reads: raft.ReadIndex, Election: election})
		c, err := inproc.Start(inproc.Config{
			Nodes: []string{"n1", "n2", "n3"}, Seed: seed,
			Timing: replica.Timing{Heartbeat: 100 * ms, Election: time.Second},
		}, func(env replica.Env) (replica.Replica, error) {
			env.Link = signallingLink{env.Link, sent}
			return openNode(env)
		})
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		for _, n := range []string{"n2", "n3"} {
			if err := c.Kill(n); err != nil {
				t.Fatal(err)
			}
		}
		began := time.Now()
		until := func(term uint64) time.Duration {
			for c.Status("n1").Term < term {
				select {
				case <-sent: // a node requests votes as soon as it begins a term
				case <-time.After(time.Minute):
					t.Fatalf("term %d did not begin", term)
				}
			}
			return time.Since(began)
		}
		first = until(1)
		second = until(2) - first
	})
	return first, second
}

// Each election timeout is drawn uniformly from the whole range, with sub-millisecond resolution.
func TestElectionTimeouts(t *testing.T) {
	for _, r := range []raft.Range{{Least: 150 * ms, Most: 300 * ms}, {Least: 150 * ms, Most: 152 * ms}, {Least: 150 * ms, Most: 150 * ms}, {}} {
		least, most := r.Least, r.Most
		if r == (raft.Range{}) {
			least, most = time.Second, 2*time.Second
		}
		var all []time.Duration
		for seed := range uint64(50) {
			first, second := firstTimeouts(t, r, seed)
			all = append(all, first, second)
		}
		if lo, hi := slices.Min(all), slices.Max(all); lo < least-tolerance || hi > most+tolerance {
			t.Errorf("%v: the timeouts range from %v to %v", r, lo, hi)
		}
		// Kolmogorov-Smirnov test against the uniform distribution, at a significance level of 1 in
		// 10,000.
		slices.Sort(all)
		width, distance := float64(most-least), 0.0
		for i, d := range all {
			if width > 0 {
				distance = max(distance, math.Abs(float64(d-least)/width-float64(i)/float64(len(all))))
			}
		}
		if distance > 2.23/math.Sqrt(float64(len(all))) {
			t.Errorf("%v: not uniform: the Kolmogorov-Smirnov distance is %.2f: %v", r, distance, all)
		}
	}
}

// If all nodes have the same timeout, and messages take longer than the offsets between their timers,
// every election is a split vote.
func TestEqualTimeoutsSplitVotes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const rtt = 40 * ms
		links, err := link.Table([][]time.Duration{{0, rtt, rtt}, {rtt, 0, rtt}, {rtt, rtt, 0}})
		if err != nil {
			t.Fatal(err)
		}
		c, err := inproc.Start(inproc.Config{
			Nodes: []string{"n1", "n2", "n3"}, Links: link.Config{Profile: links}, Seed: 1,
			Timing: replica.Timing{Heartbeat: 100 * ms, Election: time.Second},
		}, open(t, raft.Config{Reads: raft.ReadIndex, Election: raft.Range{Least: 150 * ms, Most: 150 * ms}}))
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		time.Sleep(time.Minute)
		if s := c.Status("n1"); bench.Leads(c, c.Nodes()) >= 0 || s.Term < 390 || s.Term > 400 {
			t.Errorf("after a minute: %+v", s)
		}
	})
}

func TestConfigValidate(t *testing.T) {
	open(t, raft.DefaultConfig())
	open(t, raft.Config{Reads: raft.ReadLocal, Election: raft.Range{Least: ms, Most: ms}})

	messages := golden.Open(t)
	for name, cfg := range map[string]raft.Config{
		"no read mode":    {},
		"reversed range":  {Reads: raft.ReadIndex, Election: raft.Range{Least: 2 * ms, Most: ms}},
		"range from zero": {Reads: raft.ReadIndex, Election: raft.Range{Most: ms}},
	} {
		_, err := raft.Open(cfg)
		messages.Error(t, name, err)
	}
	_, err := inproc.Start(inproc.Config{
		Nodes: []string{"n1"}, Timing: replica.Timing{Heartbeat: 100 * ms, Election: time.Second},
	}, open(t, raft.Config{Reads: raft.ReadIndex, Election: raft.Range{Least: 100 * ms, Most: 200 * ms}}))
	messages.Error(t, "range from one heartbeat", err)
}
