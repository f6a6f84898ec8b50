package chaos

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"nines/bench"
	"nines/results/measure/faultrecord"
)

// fakeContenders pass the lock to the next contender one lease after a fault has hit its holder.
type fakeContenders struct {
	base  time.Time
	lease time.Duration

	mu        sync.Mutex
	handovers int
	vacant    time.Duration // until when there is no holder
	calls     []string
}

func (c *fakeContenders) Holder() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	if time.Since(c.base) < c.vacant {
		return ""
	}
	return fmt.Sprint("c", c.handovers+1)
}

func (c *fakeContenders) Crash(name string) func()   { return c.hit("crash", name) }
func (c *fakeContenders) Pause(name string) func()   { return c.hit("pause", name) }
func (c *fakeContenders) Isolate(name string) func() { return c.hit("isolate", name) }

func (c *fakeContenders) hit(how, name string) func() {
	c.mu.Lock()
	defer c.mu.Unlock()
	from := time.Since(c.base)
	c.handovers++
	c.vacant = from + c.lease
	return func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.calls = append(c.calls, fmt.Sprintf("%s %s %v-%v", how, name, from, time.Since(c.base)))
	}
}

func runWithContenders(t *testing.T, f *fake, lease time.Duration, steps ...Step) ([]bench.Interval, *fakeContenders) {
	t.Helper()
	c := &fakeContenders{base: f.base, lease: lease}
	list, err := Run(t.Context(), Config{
		Cluster: f, Base: f.base, Steps: steps, Duration: 60 * s, Seed: 1, Contenders: c,
		Health: alwaysHealthy{}, Serves: func(time.Duration, []string) bool { return true },
	})
	if err != nil {
		t.Fatal(err)
	}
	return list, c
}

// recordedCalls formats the parts of the holder as fakeContenders logs them.
func recordedCalls(list []bench.Interval) (calls []string) {
	how := map[bench.FaultEffect]string{bench.EffectStopped: "crash", bench.EffectPaused: "pause", bench.EffectCutOff: "isolate"}
	for i := range list {
		for _, p := range faultrecord.Parts(&list[i]) {
			if p.Contender != "" {
				calls = append(calls, fmt.Sprintf("%s %s %v-%v", how[p.ContenderEffect], p.Contender, p.From, p.To))
			}
		}
	}
	return calls
}

func TestHolderFaults(t *testing.T) {
	for _, c := range []struct{ fault, calls, nodes string }{
		{"crash(holder)", "crash c1 1s-5s", ""},
		{"kill(holder)", "crash c1 1s-5s", ""},
		{"pause(holder)", "pause c1 1s-5s", ""},
		{"isolate(holder)", "isolate c1 1s-5s", ""},
		{"partition(holder | rest)", "isolate c1 1s-5s", ""},
		{"partition(rest | holder)", "isolate c1 1s-5s", ""},
		{"kill(leader) + crash(holder)", "crash c1 1s-5s", "n1"},
		{"pause(holder) + isolate(holder)", "isolate c1 1s-5s, pause c1 1s-5s", ""},
		{`pause(holder) + mark("a long collection")`, "pause c1 1s-5s", ""},
		{"one-of(pause(holder), pause(holder) + isolate(n2))", "pause c1 1s-5s", "?"},
		{"pause(holder) for 3s, crash(holder)", "crash c2 4s-5s, pause c1 1s-4s", ""},
		{"pause(holder) for 1s, crash(holder)", "crash c2 3s-6s, pause c1 1s-2s", ""}, // the second waits for a holder
	} {
		bubble(t, 3, func(t *testing.T, f *fake) {
			list, contenders := runWithContenders(t, f, 2*s, Step{At: s, For: 4 * s, Fault: must(t, c.fault)})
			for what, calls := range map[string][]string{"made": contenders.calls, "recorded": recordedCalls(list)} {
				if got := strings.Join(slices.Sorted(slices.Values(calls)), ", "); got != c.calls {
					t.Errorf("%s: the calls %s are %q, want %q", c.fault, what, got, c.calls)
				}
			}
			v := list[0]
			if v.Error != "" || !strings.Contains(v.Evidence, "the holder c1 was ") {
				t.Errorf("%s: error %q, evidence %q", c.fault, v.Error, v.Evidence)
			}
			if c.nodes != "?" && (strings.Join(v.Nodes, " ") != c.nodes || strings.Join(v.Down, " ") != c.nodes || len(v.Cuts)+len(v.Sides) > 0) {
				t.Errorf("%s must touch only the nodes %q: %+v", c.fault, c.nodes, v)
			}
			if again := must(t, v.Fault); !reflect.DeepEqual(again, must(t, c.fault)) {
				t.Errorf("%s prints as %s, which is another fault", c.fault, v.Fault)
			}
		})
	}
}

func TestEachEpisodeHitsTheCurrentHolder(t *testing.T) {
	bubble(t, 3, func(t *testing.T, f *fake) {
		step := Step{At: s, For: 2 * s, Episodes: 2, Recover: 5 * s, Rest: s, Fault: must(t, "crash(holder)"), Stage: []Fault{must(t, "isolate(holder)")}}
		list, contenders := runWithContenders(t, f, s, step)
		recorded := slices.Sorted(slices.Values(recordedCalls(list)))
		slices.Sort(contenders.calls)
		if len(recorded) != 4 || !slices.Equal(recorded, contenders.calls) || !strings.HasPrefix(recorded[1], "crash c4") {
			t.Errorf("recorded %q, made %q: want c1 and c3 isolated, and c2 and c4 crashed", recorded, contenders.calls)
		}
	})
}

func TestHolderFaultWithoutAHolder(t *testing.T) {
	bubble(t, 3, func(t *testing.T, f *fake) {
		list, contenders := runWithContenders(t, f, 30*s,
			Step{At: s, For: s, Fault: must(t, "crash(holder)")}, Step{At: 3 * s, For: s, Fault: must(t, "pause(holder) + kill(n2)")})
		if v := list[1]; v.Error != "injection: no contender held the lock within 5s" || len(contenders.calls) != 1 || len(v.Nodes) > 0 {
			t.Errorf("calls %q, interval %+v", contenders.calls, v)
		}
	})
}

func TestHolderFaultWithoutContenders(t *testing.T) {
	bubble(t, 3, func(t *testing.T, f *fake) {
		if v := run(t, f, t.Context(), Step{At: s, For: s, Fault: must(t, "crash(holder)")})[0]; v.NA != errNoContenders.Error() {
			t.Errorf("n/a is %q", v.NA)
		}
	})
}

func TestUnsupportedFaultsOfTheHolder(t *testing.T) {
	const advice = "want crash(holder), pause(holder) or isolate(holder)"
	for fault, want := range map[string]string{
		"delay(holder, 5ms)":         "delay(holder) is not supported, because the holder is an instance of the application and no node: " + advice,
		"stop(holder)":               advice,
		"chained(holder)":            advice,
		"partition(holder)":          advice,
		"partition(holder | leader)": "partition(holder | leader) is not supported",
		"one-way(n1 -> holder)":      "one-way(n1 -> holder) is not supported",
		"crash(holder, etcd)":        "want crash(holder)",
		"crash({n1, holder})":        "crash(holder) + crash(n1)",
		"crash-holder()":             "unknown fault",
	} {
		if _, err := Parse(fault); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", fault, err, want)
		}
	}
}
