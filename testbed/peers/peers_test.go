package main

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/analysis/linear"
	"nines/bench"
	"nines/workloads"
)

// All clusters must do the same work: a compare-and-swap must see the preceding write.
func TestClustersAreLinearizable(t *testing.T) {
	for name, start := range map[string]func(dir string) (*cluster, error){
		"paxos":      func(dir string) (*cluster, error) { return startOurs("paxos", dir) },
		"raft":       startRaft,
		"dragonboat": startDragonboat,
	} {
		t.Run(name, func(t *testing.T) {
			c, err := start(t.TempDir())
			if err != nil {
				t.Fatal(err)
			}
			w, err := workloads.New("register", workloads.Config{Reads: new(float64), CAS: 0.9, Keys: 3})
			if err != nil {
				t.Fatal(err)
			}
			var h bench.History
			_, err = bench.Run(t.Context(), bench.Config{
				Cluster: c, Base: time.Now(), Recorder: &h,
				Closed: []bench.Closed{{
					Class: bench.Main, Sessions: 8, Until: bench.Never,
					Source: func(int) bench.Source { return &limited{w.Source(), 50} },
					Picker: func(int) bench.Picker { return bench.Pinned(c.leader) },
				}},
			})
			if err != nil {
				t.Fatal(err)
			}
			if err := c.Close(); err != nil {
				t.Error(err)
			}
			swapped := slices.ContainsFunc(h, func(s bench.Sample) bool { return s.Kind == bench.CAS && s.Outcome == bench.OK && s.Result == s.Expect })
			if r := linear.Check(context.Background(), h, linear.Options{}); r.Verdict != linear.OK || !swapped {
				t.Errorf("%d operations, swapped: %t, %v: %s", len(h), swapped, r.Verdict, r.Why)
			}
		})
	}
}

// limited is a source that ends after a number of operations, however long they take.
type limited struct {
	bench.Source
	left int
}

func (l *limited) Next(op *bench.Op) bool {
	l.left--
	return l.left >= 0 && l.Source.Next(op)
}

// Both load generators must do the same work: each operation that they count reaches the server.
func TestHTTPRequestsReachTheServer(t *testing.T) {
	const d = time.Second // a busy machine still completes a request in this time
	for name, loop := range map[string]func(*httpTarget, int, time.Duration) (float64, error){
		"nines run":   httpClient(applicationClient).closedLoop,
		"nines watch": httpClient(watchClient).closedLoop,
		"vegeta":      (*httpTarget).vegetaClosedLoop,
	} {
		target := newHTTPTarget()
		rate, err := loop(target, 4, d)
		target.Close()
		if served := float64(target.served.Load()); err != nil || rate == 0 || rate*d.Seconds() > served {
			t.Errorf("%s: %.0f op/s for %v, but the server saw %.0f requests (%v)", name, rate, d, served, err)
		}
	}
}

// Both checkers must detect a violation planted in the histories that they are timed on.
func TestCheckersFindViolations(t *testing.T) {
	h := registers(1000, 16, 3)
	if err := byZones(h); err != nil {
		t.Error(err)
	}
	if err := bySearch(accesses(h)); err != nil {
		t.Error(err)
	}
	last := slices.IndexFunc(h[500:], func(s bench.Sample) bool { return s.Kind == bench.Read }) + 500
	h[last].Result = bench.IdleValue // plant a stale read that returns the never-written value
	if byZones(h) == nil {
		t.Error("nines accepts a stale read")
	}
	if bySearch(accesses(h)) == nil {
		t.Error("porcupine accepts a stale read")
	}
}

func TestComparison(t *testing.T) {
	var order []string
	enter := func(name string, values ...float64) candidate {
		return candidate{name, func() ([]float64, error) {
			order = append(order, name)
			v := values[0]
			values = values[1:]
			return []float64{v, v / 1000}, nil
		}}
	}
	c := comparison{
		metrics: []metric{{what: "op/s"}, {what: "s", lowerIsBetter: true}},
		ours:    []candidate{enter("a", 2000, 4000, 123_456)},
		theirs:  []candidate{enter("b", 1000, 1000, 61_728)},
	}
	rows, err := c.run(3)
	if err != nil {
		t.Fatal(err)
	}
	if got := strings.Join(order, ""); got != "ababab" {
		t.Errorf("they worked in the order %s", got)
	}
	var out strings.Builder
	if err := table(&out, rows); err != nil {
		t.Fatal(err)
	}
	want := `| what | ours    | theirs  | ratio            | n |
| ---- | ------- | ------- | ---------------- | - |
| op/s | a 4,000 | b 1,000 | 2.0 (2.0–4.0)    | 3 |
| s    | a 4.00  | b 1.00  | 0.50 (0.25–0.50) | 3 |
`
	if got := out.String(); got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}
