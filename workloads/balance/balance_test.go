package balance

import (
	"math"
	"testing"
	"testing/synctest"
	"time"

	"nines/bench"
	"nines/testbed/support/golden"
)

var three = []string{"n1", "n2", "n3"}

func TestParseAndPrint(t *testing.T) {
	for text, want := range map[string]string{
		"round-robin":                          "round-robin",
		" leader ":                             "leader",
		"random":                               "random",
		"pinned( n2 )":                         "pinned(n2)",
		"weighted(n1=3,n2 = 1)":                "weighted(n1=3, n2=1)",
		"weighted (n3=0, n1=007)":              "weighted(n3=0, n1=7)",
		"weighted(eu/a=4294967295)":            "weighted(eu/a=4294967295)",
		"two-choices":                          "two-choices",
		"least-loaded +retry":                  "least-loaded + retry",
		"random + hedge + retry":               "random + retry + hedge",
		"random + retry + avoid":               "random + avoid + retry",
		"random + avoid(for=2s, silent=500ms)": "random + avoid(for=2s)",
		"leader + retry(tries=3, backoff = 5ms,cap=1s, budget=10%, to=next)": "leader + retry",
		"random + retry(writes=all, budget=none, timeout=1000ms, tries=1)":   "random + retry(tries=1, timeout=1s, budget=none, writes=all)",
		"random + retry(timeout=none, writes=rejected)":                      "random + retry",
		"pinned(n2)+retry(to=same,budget=2.5%,tries=9)":                      "pinned(n2) + retry(tries=9, budget=2.5%, to=same)",
		"random + hedge(after=p99.9) + retry (cap=20ms)":                     "random + retry(cap=20ms) + hedge(after=p99.9)",
		"random + retry(backoff=8s, cap=8s)":                                 "random + retry(backoff=8s)",
		"random + retry(backoff=8s, cap=1s)":                                 "random + retry(backoff=8s, cap=1s)",
		"random + retry(backoff=1ms, cap=1ms)":                               "random + retry(cap=1ms)",
		"random + hedge(budget=100%, after=20ms)":                            "random + hedge(after=20ms, budget=100%)",
	} {
		p, err := Parse(text)
		if err != nil {
			t.Error(err)
		} else if p.String() != want {
			t.Errorf("%q prints as %q, want %q", text, p, want)
		}
	}
	if got := (Policy{}).String(); got != "round-robin" {
		t.Errorf("the zero policy is %s", got)
	}
}

func TestParseErrors(t *testing.T) {
	messages := golden.Open(t)
	for _, text := range []string{
		"",
		"roundrobin",
		"leader(n1)",
		"pinned",
		"pinned()",
		"pinned(n1, n2)",
		"pinned(n1",
		"weighted",
		"weighted(n1)",
		"weighted(n1=-1)",
		"weighted(n1=0, n2=0)",
		"weighted(n1=1, n1=2)",
		"weighted(n1=99999999999)",
		"weighted(n1=1, n2=1) then",
		"two-choices(2)",
		"random + ",
		"random + retries",
		"random + retry + retry",
		"random + retry(",
		"random + retry 3",
		"random + retry(3)",
		"random + retry(trys=3)",
		"random + retry(tries=0)",
		"random + retry(timeout=0s)",
		"random + retry(budget=off)",
		"random + retry(writes=some)",
		"random + retry(tries=2, tries=3)",
		"random + retry(cap=2h)",
		"random + retry(budget=0.2)",
		"random + retry(budget=NaN%)",
		"random + retry(to=other)",
		"random + hedge(after=0s)",
		"random + hedge(after=p100)",
		"random + avoid(silent=0s)",
		"retry",
	} {
		_, err := Parse(text)
		messages.Error(t, text, err)
	}
}

func TestDefaultCapNeverLowersTheBackoff(t *testing.T) {
	for settings, want := range map[string]time.Duration{ // the two pauses of three tries
		"backoff=8s":          16 * time.Second,
		"backoff=8s, cap=10s": 18 * time.Second,
		"backoff=800ms":       1800 * time.Millisecond,
		"cap=1ms":             2 * time.Millisecond,
	} {
		p, err := Parse("random + retry(" + settings + ")")
		if err != nil || p.Check() != nil || p.Longest() != want {
			t.Errorf("%s: pauses of up to %v, want %v: %v, %v", settings, p.Longest(), want, err, p.Check())
		}
	}
}

func TestOwner(t *testing.T) {
	p, err := Parse("owner")
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		policy Policy
		want   [4]int // the nodes picked for the keys 1, 1, 5 and 5
	}{
		"each key has one":           {p.Owned(func(key uint64) int { return int(key % 3) }), [4]int{1, 1, 2, 2}},
		"every node owns everything": {p, [4]int{0, 1, 2, 0}},
	} {
		b, err := c.policy.Balance(Config{Nodes: three, Seed: 1})
		if err != nil {
			t.Fatal(err)
		}
		var got [4]int
		picker := b.Picker(0)
		for i, key := range []uint64{1, 1, 5, 5} {
			got[i] = picker.Pick(&bench.Op{Kind: bench.Transact, Key: key})
		}
		if got != c.want {
			t.Errorf("%s: nodes %v, want %v", name, got, c.want)
		}
	}
}

func FuzzParse(f *testing.F) {
	for _, seed := range []string{"round-robin", "pinned(n2)", "weighted(n1=3, n2=1)", "leader", "weighted(=)", "pinned((", "random(",
		"two-choices + retry(tries=5, budget=50%) + hedge(after=p99.9)", "random + hedge(after=1h0m0.5s, budget=0.1%)", "leader + retry(timeout=1s, budget=none, writes=all)", "leader + retry(", "+", "random + retry(=)"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		p, err := Parse(text)
		if err != nil {
			return
		}
		again, err := Parse(p.String())
		if err != nil {
			t.Fatalf("%q prints as %q: %v", text, p, err)
		}
		if again.String() != p.String() {
			t.Fatalf("%q prints as %q, then as %q", text, p, again)
		}
	})
}

// counts returns how often picker i chose each node in 10,000 picks.
func counts(t *testing.T, policy string, i int, leads func() int) []int {
	t.Helper()
	p, err := Parse(policy)
	if err != nil {
		t.Fatal(err)
	}
	b, err := p.Balance(Config{Nodes: three, Seed: 1, Leads: leads})
	if err != nil {
		t.Fatal(err)
	}
	n, picker := make([]int, 3), b.Picker(i)
	for range 10_000 {
		n[picker.Pick(&bench.Op{})]++
	}
	return n
}

func TestShares(t *testing.T) {
	for policy, want := range map[string][]float64{
		"random":                     {1. / 3, 1. / 3, 1. / 3},
		"weighted(n3=1, n1=3)":       {0.75, 0, 0.25},
		"weighted(n2=4294967295)":    {0, 1, 0},
		"weighted(n1=1, n2=1, n3=8)": {0.1, 0.1, 0.8},
		"pinned(n3)":                 {0, 0, 1},
		"two-choices":                {1. / 3, 1. / 3, 1. / 3}, // the choice is uniform as long as no request is outstanding
		"least-loaded":               {1. / 3, 1. / 3, 1. / 3},
		"random + hedge":             {1. / 3, 1. / 3, 1. / 3},
	} {
		for node, n := range counts(t, policy, 0, nil) {
			p := want[node]
			if sd := math.Sqrt(p * (1 - p) / 10_000); math.Abs(float64(n)/10_000-p) > 4*sd {
				t.Errorf("%s: node %d was picked %d times in 10000, want %v", policy, node, n, p)
			}
		}
	}
}

func TestRoundRobinTakesTurns(t *testing.T) {
	both, err := Policy{}.Balance(Config{Nodes: three})
	if err != nil {
		t.Fatal(err)
	}
	a, b := both.Picker(0), both.Picker(4)
	for i := range 10 {
		if got := a.Pick(nil); got != i%3 {
			t.Errorf("pick %d of the first is %d", i, got)
		}
		if got := b.Pick(nil); got != (i+1)%3 {
			t.Errorf("pick %d of the fifth is %d", i, got)
		}
	}
}

func TestRandomFollowsFromTheSeed(t *testing.T) {
	a, b := counts(t, "random", 1, nil), counts(t, "random", 1, nil)
	other := counts(t, "random", 2, nil)
	if a[0] != b[0] || a[1] != b[1] {
		t.Errorf("the same seed gave %v and %v", a, b)
	}
	if a[0] == other[0] && a[1] == other[1] {
		t.Errorf("two sessions drew the same: %v", a)
	}
}

func TestPickersErrors(t *testing.T) {
	messages := golden.Open(t)
	p, _ := Parse("pinned(n4)")
	_, err := p.Balance(Config{Nodes: three})
	golden.Error(t, messages, "pinned to a missing node", err, "n1 n2 n3")
	p, _ = Parse("leader")
	if _, err := p.Balance(Config{Nodes: three}); err == nil {
		t.Error("leader without anyone who knows it is accepted")
	}
}

// inspected is a cluster whose nodes have a status.
type inspected map[string]bench.Status

func (c inspected) Status(node string) bench.Status { return c[node] }

func TestLeader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := inspected{}
		leads := Leader(c, three)
		b, err := Policy{kind: leader}.Balance(Config{Nodes: three, Leads: leads})
		if err != nil {
			t.Fatal(err)
		}
		p := b.Picker(0)
		expect := func(when string, want ...int) {
			t.Helper()
			for _, w := range want {
				if got := p.Pick(nil); got != w {
					t.Errorf("%s: picked %d, want %d", when, got, w)
				}
			}
		}
		expect("nobody leads", 0, 1, 2, 0)
		c["n2"] = bench.Status{Up: true, Leader: "n2", Term: 3}
		c["n1"] = bench.Status{Up: true, Leader: "n2", Term: 3}
		expect("the answer is still believed", 1, 2)
		time.Sleep(leaderCacheTTL)
		expect("n2 leads", 1, 1, 1)
		c["n3"] = bench.Status{Up: true, Leader: "n3", Term: 4}
		time.Sleep(leaderCacheTTL)
		expect("n2 has not heard that n3 leads in a later term", 2, 2)
		c["n3"] = bench.Status{}
		c["n2"] = bench.Status{}
		time.Sleep(leaderCacheTTL)
		expect("both are down", 0, 1, 2)
	})
}
