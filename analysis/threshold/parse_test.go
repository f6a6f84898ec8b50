package threshold

import (
	"errors"
	"strings"
	"testing"
	"time"

	"nines/results"
	"nines/testbed/support/golden"
)

func TestParse(t *testing.T) {
	for text, want := range map[string]string{
		"write_downtime<5s":          "write_downtime < 5s",
		"write_downtime_ms <= 1m30s": "write_downtime <= 90s",
		"latency_p99 < 250 us":       "latency_p99 < 0.25ms",
		"cpu_per_op < 1ms":           "cpu_per_op < 1000µs",
		"error_rate < 0.1%":          "error_rate < 0.1%",
		"error_rate = 0":             "error_rate = 0%",
		"lost_writes == 0":           "lost_writes = 0",
		"throughput >= 900/s":        "throughput >= 900op/s",
		"median( write_downtime(etcd , fault=kill(leader)) ) < 2s": "median(write_downtime(etcd, fault=kill(leader))) < 2s",
		"latency_p99 < baseline+10%":                               "latency_p99 < baseline + 10%",
		"throughput > 95% of baseline":                             "throughput > baseline - 5%",
		"write_downtime < baseline + 0.5s":                         "write_downtime < baseline + 500ms",
		"error_rate <= baseline + 0.5pp":                           "error_rate <= baseline + 0.5pp",
		"error_rate <= 110% of baseline":                           "error_rate <= 110% of baseline",
		"latency_p99(my-raft) < latency_p99(their-raft) - 1ms":     "latency_p99(my-raft) < latency_p99(their-raft) - 1ms",
		"median(outcome(a)) = recovered,  livelock":                "median(outcome(a)) = recovered or livelock",
		"gap_max(links({n1, n2})) < 1s":                            "gap_max(links({n1, n2})) < 1s",
		"success_ratio(nodes=5)>100% of success_ratio":             "success_ratio(nodes=5) > success_ratio",
		"outcome = recovered or unharmed":                          "outcome = recovered or unharmed",
	} {
		if c, err := Parse(text); err != nil || c.Canonical() != want {
			t.Errorf("%q: got %q, %v; want %q", text, c.Canonical(), err, want)
		}
	}
}

func TestParseRefuses(t *testing.T) {
	messages := golden.Open(t)
	for _, text := range []string{
		"",
		"success_ratio > 99.9",
		"success_ratio > 0.999",
		"write_downtime < 5",
		"write_downtime < 5%",
		"write_downtime <",
		"write_downtime < 5s or so",
		"write_downtime = 5s",
		"write_downtime => 5s",
		"write_downtime != 5s",
		"server_memory < 500",
		"lost_writes < 1%",
		"lost_writes < 0",
		"lost_writes = 0.5",
		"lost_writes >= 0",
		"success_ratio > 100%",
		"success_ratio >= 101%",
		"error_rate <= 100%",
		"error_rate < baseline + 1%",
		"throughput > baseline - 100%",
		"latency_p99 < +10%",
		"write_downtim < 5s",
		"max(write_downtime) < 5s",
		"median(verdict) = ok",
		"latency_p99 < throughput",
		"latency_p99(a) < latency_p99(a)",
		"latency_p99(a)(b) < 1s",
		"write availability > 99%",
		"gap_max < 5 eggs",
		"throughput > 5ms",
		"gap_max(a < 5s",
		"gap_max(a,) < 5s",
		"gap_max(nodes=) < 5s",
		"verdict < ok",
		"verdict = wrong",
		"outcome = recoverd",
		"gap_max < outcome",
		"gap_max < 0% of longest_slo_outage",
	} {
		_, err := Parse(text)
		messages.Error(t, text, err)
	}
}

func TestInverse(t *testing.T) {
	for text, want := range map[string]string{
		"gap_max > 500ms":         "gap_max <= 500ms",
		"lost_writes(redis) > 0":  "lost_writes(redis) <= 0",
		"success_ratio < 99.9%":   "success_ratio >= 99.9%",
		"verdict = illegal":       "verdict = ok",
		"outcome = livelock":      "outcome = recovered or unharmed",
		"gap_max < 5s":            "",
		"throughput > 100":        "",
		"verdict = ok":            "",
		"gap_max(a) > gap_max(b)": "",
	} {
		if c, err := Parse(text); err != nil || c.inverse() != want {
			t.Errorf("%q: got %q, %v; want %q", text, c.inverse(), err, want)
		}
	}
}

func TestCheck(t *testing.T) {
	messages := golden.Open(t)
	facts := results.Facts{System: "etcd", Probe: time.Millisecond, Rate: 200, Duration: 10 * time.Second}
	faulted := PlannedTrial{Facts: facts, Faults: []string{"each-of(kill(leader), pause(leader))"}, Injections: 1}
	unprobed := PlannedTrial{Facts: results.Facts{System: "etcd"}}
	watch := PlannedTrial{Facts: facts, Marks: true, ReadOnly: true}
	const (
		accepted = iota
		refused
		noMatch // refused with ErrNoMatch
	)
	for _, x := range []struct {
		text  string
		trial PlannedTrial
		want  int
	}{
		{"write_downtime(etcd, fault=pause(leader)) < 5s", faulted, accepted},
		{"write_downtime(etc) < 5s", faulted, noMatch},
		{"write_downtime(fault=kill) < 5s", faulted, noMatch},
		{"write_downtime(nodes=5) < 5s", faulted, noMatch},
		{"response_p99(fault=kill(leader)) < 5s", faulted, noMatch},
		{"lost_writes = 0", faulted, refused},
		{"throughput > 199", faulted, accepted},
		{"throughput > 1000", faulted, refused},
		{"latency_p99 < baseline + 5%", faulted, refused},
		{"write_downtime < 5s", unprobed, refused},
		{"detect < 5s", unprobed, refused},
		{"write_downtime < 6s", watch, refused},
		{"full_downtime(fault=anything) < 5s", watch, accepted},
	} {
		c, err := Parse(x.text)
		if err != nil {
			t.Fatal(err)
		}
		err = c.Check([]PlannedTrial{x.trial})
		if (err == nil) != (x.want == accepted) || errors.Is(err, ErrNoMatch) != (x.want == noMatch) {
			t.Errorf("%q: got %v", x.text, err)
		}
		if x.want != accepted {
			messages.Error(t, x.text, err)
		}
	}
}

// FuzzParse checks that whatever is accepted has a canonical form, and can be evaluated.
func FuzzParse(f *testing.F) {
	for _, seed := range []string{
		"write_downtime < 5s", "median(full_downtime(a, fault=kill(leader))) >= 1m1s", "verdict = ok", "outcome(a)=livelock or unharmed", "gaps 3",
		"gaps(a) < 50% of gaps(nodes=5)", "error_rate <= baseline + 0.1pp", "error_rate < 110% of baseline", "throughput > baseline - 5%", "gaps({) < 1",
		"full_downtime < baseline + max(10%, 1ms)", "error_rate < baseline - max(1pp, 5%)",
	} {
		f.Add(seed)
	}
	trials := repeated("a", 1000, 1100, 1200, 1300)
	f.Fuzz(func(t *testing.T, text string) {
		c, err := Parse(text)
		if err != nil {
			return
		}
		if again, err := Parse(c.Canonical()); err != nil || again.Canonical() != c.Canonical() {
			t.Fatalf("%q reads as %q, and that as %q, %v", text, c.Canonical(), again.Canonical(), err)
		}
		if len(c.results(trials, trials)) == 0 {
			t.Fatalf("%q has no result", text)
		}
	})
}

func TestHintForAHeadingHidesNoOutage(t *testing.T) {
	for _, heading := range []string{"downtime", "total downtime", "longest outage"} {
		_, err := Parse(heading + " < 5s")
		if err == nil || !strings.Contains(err.Error(), "write_downtime") || !strings.Contains(err.Error(), "partial_outage") {
			t.Errorf("%s: %v, want the metrics that see write outages and partial ones", heading, err)
		}
	}
}

func TestRepeats(t *testing.T) {
	for _, c := range []struct {
		text           string
		perTrial, want int
	}{
		{"median(gap_max) < 5s", 1, 6}, {"gap_max < 5s", 20, 6}, {"gap_max(a) < gap_max(b)", 1, 4}, {"verdict = ok", 1, 1},
		{"median(full_downtime) < 5s", 1, 6}, {"median(full_downtime) < 5s", 4, 2}, {"full_downtime < 5s", 0, 6}, {"outcome = recovered", 20, 1}, {"full_downtime(a) < full_downtime(b)", 3, 2},
	} {
		parsed, err := Parse(c.text)
		if got := parsed.Repeats(c.perTrial); err != nil || got != c.want {
			t.Errorf("%s with %d injections per trial takes %d trials, want %d: %v", c.text, c.perTrial, got, c.want, err)
		}
	}
}
