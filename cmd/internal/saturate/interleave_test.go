package saturate

import (
	"errors"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"nines/analysis"
	"nines/analysis/rounds"
	"nines/analysis/saturation"
	"nines/bench/run/assembly"
	"nines/testbed/support/clitest"
)

// As in a scorecard, each system has its own directory. The machine is so noisy that only time ends the rounds.
func TestInterleavedDirectories(t *testing.T) {
	clitest.Slow(t)
	const each = 5 * time.Second
	errBroken := errors.New("broken")
	random := rand.New(rand.NewPCG(1, 0))
	order := map[string]string{}
	try := func(p assembly.Trial) (analysis.Summary, error) {
		if p.System.Name == "etcdraft" {
			return analysis.Summary{}, errBroken
		}
		time.Sleep(each)
		order[p.Variant[0].Name] += p.System.Name[:1]
		return queue(2000 + 1000*random.Float64())(p), nil
	}
	var searches []*Search
	for _, system := range []string{"etcdraft", "paxos", "raft"} {
		h, _ := searchOf(t, "{systems: ["+system+"], duration: 3s, probes: {rate: 0}}")
		simulate(h, try)
		searches = append(searches, h)
	}
	synctest.Test(t, func(t *testing.T) { Interleave(t.Context(), searches[0].show, searches...) })

	if !errors.Is(searches[0].err, errBroken) {
		t.Errorf("the broken system has the error %v", searches[0].err)
	}
	for _, h := range searches[1:] {
		found := saturation.Of(h.all, h.params).Systems
		if took := time.Duration(len(h.all)) * each; h.err != nil || len(found) != 1 || !found[0].Knee.Found() || took > h.params.TimeLimit {
			t.Errorf("after %v: %v, %+v", took, h.err, found)
		}
	}
	if order[rounds.Variable] != "prrprpprprrprpprprrp" || !strings.HasPrefix(order[saturation.Rate], "prrprppr") {
		t.Errorf("the order is %v", order)
	}
	c := rounds.OfSearch(slices.Concat(searches[1].all, searches[2].all))
	if c.Reference != "paxos" || c.Systems[1].Result != rounds.Tie || c.Baseline == nil || order[rounds.BaselineVariable] != "sss" {
		t.Errorf("%+v after %v", c, order)
	}
}

// The trials are simulated, so nothing is contacted.
func TestRoundsOfAnExistingCluster(t *testing.T) {
	for maxRate, want := range map[float64]bool{500: false, 5000: true} {
		h, _ := searchOf(t, "{systems: [{system: etcd, endpoints: '127.0.0.1:1'}], nodes: 1, host: endpoints, load: {rate: 10}, probes: {rate: 0}}")
		h.params.MaxRate = maxRate
		h.params.Trials = 1
		simulate(h, func(p assembly.Trial) (analysis.Summary, error) { return queue(2000)(p), nil })
		err := runSearch(t.Context(), h)
		if c := rounds.OfSearch(h.all); err != nil || (c != nil) != want || c != nil && c.Baseline != nil {
			t.Errorf("--max-rate %v: %v, %+v", maxRate, err, c)
		}
	}
}

func TestCommonSessions(t *testing.T) {
	system := func(few, many float64) *systemSearch {
		closed := []saturation.Closed{{Sessions: 64, Throughput: few}, {Sessions: 512, Throughput: many}}
		return &systemSearch{Found: saturation.System{Closed: closed, Peak: max(few, many)}}
	}
	for want, systems := range map[int][]*systemSearch{
		512: {system(100, 95), system(50, 100)},
		64:  {system(7000, 10000), system(100, 10)},
		0:   nil,
	} {
		if got := commonSessions(systems); got != want {
			t.Errorf("got %d sessions, want %d", got, want)
		}
	}
}

// In the rounds, raft is 20% slower than paxos. Its first trial with the most sessions suggests that it can catch up.
func TestPeakThatMakesATieIsMeasuredAgain(t *testing.T) {
	for want, repeated := range map[rounds.Result]float64{rounds.Tie: 2400, rounds.Slower: 1600} {
		h, _ := searchOf(t, "{systems: [paxos, raft], duration: 3s, probes: {rate: 0}}")
		var order []string
		simulate(h, func(p assembly.Trial) (analysis.Summary, error) {
			point := p.Variant[0]
			if point.Name == rounds.PeakVariable {
				order = append(order, p.System.Name+" "+point.Value)
			}
			capacity := 1600.0
			switch most := p.Scenario.Load.Sessions == h.params.MaxSessions; {
			case p.System.Name == "paxos" && most:
				capacity = 500
			case p.System.Name == "paxos":
				capacity = 2000
			case most && point.Name == rounds.PeakVariable:
				capacity = repeated
			case most:
				capacity = 2400
			}
			return queue(capacity)(p), nil
		})
		h.params.Trials = 1
		if err := runSearch(t.Context(), h); err != nil {
			t.Fatal(err)
		}
		if raft := rounds.OfSearch(h.all).Systems[1]; raft.Result != want || raft.PeakTrials != 3 {
			t.Errorf("want %s, got %+v", want, raft)
		}
		if !slices.Equal(order, []string{"raft 512", "raft 64", "raft 64", "raft 512"}) {
			t.Errorf("the peaks were repeated in the trials %q", order)
		}
	}
}
