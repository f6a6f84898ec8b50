package assembly

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"nines/analysis"
	"nines/bench"
	"nines/bench/scenario"
	"nines/results/history"
	"nines/workloads"
)

// impatient is a load whose attempts time out while a delay is active, although they take effect.
const impatient = `
duration: 2s
load: {rate: 100, abandon: 1s, policy: "round-robin + retry(tries=4, timeout=50ms, budget=none, writes=all)"}
faults: [{at: 500ms, for: 400ms, fault: "delay(all, 30ms)"}, {at: 1200ms, for: 300ms, fault: kill(node 1)}]
`

func (r *recording) input() analysis.Input {
	return analysis.Input{Facts: r.Facts, Samples: r.samples, Txns: r.txns, Faults: r.Faults, Events: r.Events}
}

// withoutAttempts is the history that a load generator would record if it hid the repeated attempts.
func withoutAttempts(in analysis.Input) analysis.Input {
	in.Samples = slices.DeleteFunc(slices.Clone(in.Samples), func(s bench.Sample) bool { return s.Class == bench.Attempt })
	return in
}

func requireLegal(t *testing.T, what string, in analysis.Input) analysis.Summary {
	t.Helper()
	s := analysis.Analyze(in, analysis.Options{})
	if s.Verdict != analysis.VerdictOK {
		t.Fatalf("%s: the verdict is %s: %+v", what, s.Verdict, s.Checks)
	}
	return s
}

func TestRetriedWritesAreLegal(t *testing.T) {
	for _, w := range workloads.Catalog() {
		if w.Object == bench.Messages || w.Primitive != "" {
			continue
		}
		t.Run(w.Name, func(t *testing.T) {
			t.Parallel()
			size := "keys: 5"
			if w.Accounts > 0 {
				size = "accounts: 10"
			}
			r := recordRepeatedly(t, 2, "paxos", fmt.Sprintf("workload: {name: %s, %s}%s", w.Name, size, impatient))
			s := requireLegal(t, "as recorded", r.input())
			if s.Counts.Due != r.Facts.Offered {
				t.Errorf("%d requests are counted, and %d were offered", s.Counts.Due, r.Facts.Offered)
			}
			var tries, attempts uint64
			for _, x := range r.samples {
				if x.Class == bench.Main && x.Due >= 0 {
					tries += uint64(x.Tries)
				}
			}
			for _, b := range s.Timeline {
				attempts += uint64(b.Attempts)
			}
			if attempts != tries || tries < s.Counts.Due+50 {
				t.Errorf("the timeline has %d attempts, and the %d requests have %d tries", attempts, s.Counts.Due, tries)
			}
			for _, format := range []string{"csv", "edn"} {
				if in, ok := reimported(t, r, format); ok {
					if again := requireLegal(t, format, in); again.Counts.Due > s.Counts.Due {
						t.Errorf("%s: %d requests, want at most %d", format, again.Counts.Due, s.Counts.Due)
					}
				}
			}
		})
	}
}

// reimported exports a history and reads it again. CSV has no transactions.
func reimported(t *testing.T, r *recording, format string) (in analysis.Input, ok bool) {
	t.Helper()
	h := &history.History{Facts: r.Facts, Samples: r.samples, Txns: r.txns, Faults: r.Faults}
	var text bytes.Buffer
	var err error
	switch {
	case format == "edn":
		_, err = history.WriteEDN(&text, h)
	case r.Facts.Txns:
		return in, false
	default:
		err = history.WriteCSV(&text, h)
	}
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "history."+format)
	if err := os.WriteFile(path, text.Bytes(), 0o600); err != nil {
		t.Fatal(err)
	}
	if h, err = history.Read(path, history.Options{Lease: r.Facts.Lease, Period: r.Facts.Duration}); err != nil {
		t.Fatal(err)
	}
	return analysis.Input{Facts: h.Facts, Samples: h.Samples, Txns: h.Txns, Faults: h.Faults}, true
}

// The attempts that clients gave up do take effect, so the checkers need them.
func TestAbandonedAttemptsTakeEffect(t *testing.T) {
	for _, workload := range []string{"counter", "list", "queue"} {
		r := record(t, "paxos", "workload: {name: "+workload+"}"+impatient)
		if s := analysis.Analyze(withoutAttempts(r.input()), analysis.Options{}); s.Verdict != analysis.VerdictIllegal {
			t.Errorf("%s: without its attempts, the history is %s", workload, s.Verdict)
		}
	}
}

func TestRetriedWritesHideNoViolation(t *testing.T) {
	const fields = `
duration: 4s
workload: {name: %s}
load: {rate: 200, abandon: 1s, policy: "round-robin + retry(tries=4, timeout=50ms, budget=none, writes=all)"}
faults: [{at: 500ms, for: 1s, fault: %s}]
`
	for _, c := range []struct{ system, workload, fault string }{
		{"broken-quorum", "ycsb-a", "isolate(leader)"},
		{"broken-reads-counter", "counter", "isolate(follower)"},
		{"broken-order", "append", "'delay(all, 20ms ± 20ms)'"},
		{"broken-reads", "register", "isolate(follower)"},
	} {
		x := fmt.Sprintf(fields, c.workload, c.fault)
		requireLegal(t, "paxos", record(t, "paxos", x).input())
		r := record(t, c.system, x)
		retried := slices.ContainsFunc(r.samples, func(s bench.Sample) bool {
			return s.Class == bench.Attempt && s.Kind != bench.Read && s.Outcome == bench.Unknown
		})
		if s := analysis.Analyze(r.input(), analysis.Options{}); s.Verdict != analysis.VerdictIllegal || !retried {
			t.Errorf("%+v: the verdict is %s, and writes were retried: %v", c, s.Verdict, retried)
		}
	}
}

func TestNoStormOnAnExistingCluster(t *testing.T) {
	const text = "name: x\nhost: endpoints\nsystems: [{system: etcd, endpoints: 'http://127.0.0.1:1'}]\nnodes: 1\nload: {rate: 10, policy: 'random + %s'}"
	for retry, refused := range map[string]bool{
		"retry(tries=100, budget=100%)":  false,
		"retry(timeout=1s, writes=all)":  false,
		"retry(timeout=1s, budget=none)": true,
	} {
		_, err := scenario.Parse("x.yaml", fmt.Appendf(nil, text, retry), sharedCatalog())
		if refused != (err != nil) || refused && !strings.Contains(err.Error(), "retry storm") {
			t.Errorf("%s: %v", retry, err)
		}
	}
}
