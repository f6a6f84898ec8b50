package threshold

import (
	"fmt"
	"regexp"
	"strconv"
	"testing"
	"time"

	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/results"
	"nines/results/measure/shard"
)

// leastShare is the least fraction of a rate limit that a watch gives its probes.
const leastShare = 0.64

func checkWatch(t *testing.T, nodes int, rate float64, least, bound time.Duration) error {
	t.Helper()
	c, err := Parse(fmt.Sprint("any_outage_max <= ", bound))
	if err != nil {
		t.Fatal(err)
	}
	period := time.Duration(float64(nodes) * float64(time.Second) / (leastShare * rate))
	f := results.Facts{Nodes: make([]string, nodes), Probe: period, RateLimit: rate, Kind: results.WatchKind, MinOutage: least}
	return c.checkResolution([]PlannedTrial{{Facts: f}})
}

func TestWholeRateDecidesTheLowestBound(t *testing.T) {
	for nodes, intervals := range map[int]float64{1: 4, 2: 9, 3: 14, 5: 24} {
		for _, rate := range []float64{0.5, 1, 4, 10, 20, 25} {
			bound := time.Duration(intervals * float64(time.Second) / rate)
			if err := checkWatch(t, nodes, rate, 100*time.Millisecond, bound); err != nil {
				t.Errorf("%d nodes, rate %v, bound %v: %v", nodes, rate, bound, err)
			}
			if checkWatch(t, nodes, rate, 100*time.Millisecond, bound-time.Millisecond) == nil {
				t.Errorf("%d nodes, rate %v: a bound below %v is accepted", nodes, rate, bound)
			}
		}
	}
}

func TestAdviceOnResolutionWorks(t *testing.T) {
	advice := regexp.MustCompile(`to (\S+), or use(?: --rate (\S+))?(?: --least (\S+))?$`)
	for nodes := 1; nodes <= 7; nodes++ {
		for _, given := range []float64{0.3, 3, 10, 70, 900} {
			for bound := 10 * time.Millisecond; bound < 2*time.Second; bound += 70 * time.Millisecond {
				rate, least := given, 100*time.Millisecond
				refusal := checkWatch(t, nodes, rate, least, bound)
				if refusal == nil {
					continue
				}
				words := advice.FindStringSubmatch(refusal.Error())
				raised, _ := time.ParseDuration(words[1])
				if err := checkWatch(t, nodes, rate, least, raised); err != nil || raised == 0 {
					t.Errorf("%v; with that bound: %v", refusal, err)
				}
				if words[2] != "" {
					rate, _ = strconv.ParseFloat(words[2], 64)
				}
				if words[3] != "" {
					least, _ = time.ParseDuration(words[3])
				}
				if err := checkWatch(t, nodes, rate, least, bound); err != nil {
					t.Errorf("%v; with those flags: %v", refusal, err)
				}
			}
		}
	}
}

// The bound is below the floor of the probes. It holds for a healthy service, and for no outage that exceeds it.
func TestBoundBelowTheFloorOfALimitedWatch(t *testing.T) {
	watch := func(down ...record.Period) record.Input {
		in := recordtest.Cluster{Shards: 1, Routed: true, Duration: 10 * time.Second, Down: map[int][]record.Period{0: down}}.Input()
		in.Facts.Kind = results.WatchKind
		in.Facts.MinOutage = time.Millisecond
		in.Facts.RateLimit = probeRate(&in.Facts) / leastShare
		return in
	}
	healthy := watch()
	period := shard.Schedule(&healthy.Facts).Kind().Period
	bound := time.Duration(2 * leastShare * float64(period))
	all := func(s Status) map[string]Status {
		want := make(map[string]Status)
		for _, form := range []string{"any_outage_max <= ", "any_outage_total <= ", "write_downtime < ", "median(write_downtime) < "} {
			want[form+bound.String()] = s
		}
		return want
	}
	wantStatuses(t, analyzed(healthy), all(Pass))
	for from := 5 * time.Second; from < 5*time.Second+period; from += period / 7 {
		trials := analyzed(watch(record.Period{From: from, To: from + bound + 1}))
		for text := range all(Pass) {
			if r := evaluate(t, text, trials, nil); r.Status == Pass {
				t.Errorf("%s passes with a longer outage at %v: %s", text, from, r.Detail)
			}
		}
	}
	wantStatuses(t, analyzed(watch(recordtest.Sec(5, 6))), all(Fail))
	healthy.Facts.RateLimit = 0
	wantStatuses(t, analyzed(healthy), all(Inconclusive))
}
