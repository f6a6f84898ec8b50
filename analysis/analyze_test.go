package analysis

import (
	"encoding/json"
	"math"
	"math/rand/v2"
	"reflect"
	"runtime"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"nines/analysis/internal/downtime"
	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/bench"
	"nines/results"
	"nines/testbed/support/property"
)

const msec = time.Millisecond

func checkNamed(t *testing.T, s Summary, name string) Check {
	t.Helper()
	i := slices.IndexFunc(s.Checks, func(c Check) bool { return c.Name == name })
	if i < 0 {
		t.Fatalf("no check %q in %+v", name, s.Checks)
	}
	return s.Checks[i]
}

// A system is checked only against the guarantees that it claims.
func TestVerdict(t *testing.T) {
	stale := func(in *Input) { // a final read finds nothing
		in.Samples[len(in.Samples)-1].Result = bench.IdleValue
	}
	for _, c := range []struct {
		name          string
		change        func(*Input)
		want          Verdict
		valid         bool
		linear, stays Verdict
	}{
		{"ok", func(*Input) {}, VerdictOK, true, VerdictOK, VerdictOK},
		{"a lost write", stale, VerdictIllegal, false, VerdictIllegal, VerdictIllegal},
		{"local reads claim no linearizability", func(in *Input) { in.Facts.Guarantees.Reads = "local" }, VerdictOK, true, VerdictNA, VerdictOK},
		{"but durability", func(in *Input) { in.Facts.Guarantees.Reads = "local"; stale(in) }, VerdictIllegal, false, VerdictNA, VerdictIllegal},
		{"a lost write, if nodes had caught up", func(in *Input) {
			in.Facts.Guarantees.Reads, in.Facts.MayLag = "local", true
			stale(in)
		}, VerdictUnknown, true, VerdictNA, VerdictUnknown},
		{"who reads linearizably may not lag", func(in *Input) { in.Facts.MayLag = true; stale(in) }, VerdictIllegal, false, VerdictIllegal, VerdictIllegal},
		{"a lost write in a record with holes", func(in *Input) { in.Facts.Cut = true; stale(in) }, VerdictUnknown, true, VerdictUnknown, VerdictUnknown},
		{"claims nothing", func(in *Input) {
			stale(in)
			in.Facts.Guarantees = results.Guarantees{Reads: "none", Durability: "none"}
		}, VerdictNA, true, VerdictNA, VerdictNA},
		{"says nothing", func(in *Input) { in.Facts.Guarantees.Reads = "" }, VerdictUnknown, true, VerdictUnknown, VerdictOK},
		{"not read back", func(in *Input) { in.Samples = in.Samples[:len(in.Samples)-1] }, VerdictUnknown, true, VerdictOK, VerdictUnknown},
	} {
		t.Run(c.name, func(t *testing.T) {
			in := recordtest.StallTrial()
			c.change(&in)
			s := Analyze(in, Options{})
			if s.Verdict != c.want || s.Valid != c.valid || s.Checks[0].Verdict != c.linear || s.Checks[1].Verdict != c.stays {
				t.Errorf("verdict %s, valid %v, checks %+v; want %s, %v, %s, %s", s.Verdict, s.Valid, s.Checks, c.want, c.valid, c.linear, c.stays)
			}
		})
	}
}

// An operation counts toward the ratios if it was due in the measured period, and toward the rates if it
// completed in that period.
func TestRates(t *testing.T) {
	op := func(due, done time.Duration, o bench.Outcome) bench.Sample {
		return bench.Sample{Due: due, Sent: due, Done: done, Kind: bench.Read, Outcome: o, Class: bench.Main}
	}
	in := Input{Facts: recordtest.Facts(time.Second), Samples: []bench.Sample{
		op(-50*msec, 10*msec, bench.OK),            // due in the warm-up, completed in the period within the deadline
		op(-500*msec, 10*msec, bench.OK),           // due in the warm-up, completed in the period too late
		op(-50*msec, -10*msec, bench.OK),           // entirely in the warm-up
		op(0, 1*msec, bench.OK),                    // good
		op(10*msec, 110*msec, bench.OK),            // exactly meets the deadline
		op(10*msec, 110*msec+1, bench.OK),          // misses the deadline by 1 ns
		op(20*msec, 30*msec, bench.Rejected),       // rejected
		op(30*msec, 10*time.Second, bench.Unknown), // timed out
		op(time.Second-1, time.Second+1, bench.OK), // good, but completed after the end
		op(time.Second, time.Second+1, bench.OK),   // due after the end
	}}
	in.Samples = append(in.Samples, bench.Sample{Due: 40 * msec, Sent: bench.Never, Done: bench.Never, Kind: bench.Read, Outcome: bench.Dropped, Class: bench.Main})
	s := Analyze(in, Options{})
	if want := (Counts{Due: 7, OK: 4, Good: 3, Rejected: 1, Unknown: 1, Dropped: 1}); s.Counts != want {
		t.Errorf("counts %+v, want %+v", s.Counts, want)
	}
	if s.Throughput != 5 || s.Goodput != 3 {
		t.Errorf("throughput %v, goodput %v, want 5 and 3", s.Throughput, s.Goodput)
	}
	if s.SuccessRatio != 3.0/7 {
		t.Errorf("success ratio %v, want 3/7", s.SuccessRatio)
	}
	if s.Response.N != 7 || s.Service.N != 6 || s.Lag.N != 6 {
		t.Errorf("response, service and lag of %d, %d and %d operations, want 7, 6 and 6", s.Response.N, s.Service.N, s.Lag.N)
	}
}

// Samples arrive in the order in which sessions delivered them, which must not affect the result.
func TestOrderDoesNotMatter(t *testing.T) {
	in := recordtest.StallTrial()
	want := encoded(t, Analyze(in, Options{}))
	rand.New(rand.NewPCG(1, 2)).Shuffle(len(in.Samples), func(i, j int) { in.Samples[i], in.Samples[j] = in.Samples[j], in.Samples[i] })
	if got := encoded(t, Analyze(in, Options{})); got != want {
		t.Error("the summary depends on the order of the samples")
	}
}

// A history that runs k times slower has outages k times as long, and the same ratios.
func TestTimeScales(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		from := time.Duration(rapid.IntRange(1, 500).Draw(t, "from")) * msec
		stall := record.Period{From: from, To: from + time.Duration(rapid.IntRange(1, 400).Draw(t, "length"))*msec}
		in := recordtest.Probed(rapid.SampledFrom([]int{1, 2, 4}).Draw(t, "nodes"), time.Second, msec, stall) // these node counts divide the probe period evenly
		in.Samples = append(in.Samples, recordtest.Writes(bench.Main, 0, 0, 7*msec, 0, time.Second, msec, stall)...)
		k := time.Duration(rapid.IntRange(2, 9).Draw(t, "times"))
		in.Facts.Deadline = 10 * msec // so that it sets the shortest silence at every scale
		slow := in
		slow.Samples = slices.Clone(in.Samples)
		for i := range slow.Samples {
			s := &slow.Samples[i]
			s.Due, s.Sent, s.Done = k*s.Due, k*s.Sent, k*s.Done
		}
		f := &slow.Facts
		f.Duration, f.Deadline, f.Probe, f.Abandon = k*f.Duration, k*f.Deadline, k*f.Probe, k*f.Abandon
		a, b := Analyze(in, Options{}), Analyze(slow, Options{})
		scaled(t, "gaps", a.Gaps, b.Gaps, MS(k))
		scaled(t, "SLO outages", a.SLO, b.SLO, MS(k))
		if a.Counts != b.Counts || math.Abs(a.UserUptime-b.UserUptime) > 1e-12 {
			t.Fatalf("ratios differ: %+v, %+v", a.Counts, b.Counts)
		}
	})
}

func scaled(t *rapid.T, what string, a, b Outages, k MS) {
	if a.Count != b.Count || math.Abs(float64(k*a.Total-b.Total)) > 1e-6 || math.Abs(float64(k*a.Max-b.Max)) > 1e-6 {
		t.Fatalf("%s: %+v, and %v times as long: %+v", what, a, k, b)
	}
}

// A few operations that are days apart take little memory, also with a fault and a failure among them.
func TestSparseHistory(t *testing.T) {
	const day = 24 * time.Hour
	failed := recordtest.OperationAt(300_000_000, bench.Write, 2)
	failed.Outcome = bench.Rejected
	in := recordtest.Imported([]bench.Sample{recordtest.OperationAt(0, bench.Write, 1), failed, recordtest.OperationAt(500_000_000, bench.Read, 1)})
	in.Facts.Duration = 6 * day
	in.Faults = []bench.Interval{{Fault: "kill(n1)", Start: 3 * day, HealFrom: 4 * day, End: 4 * day}}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	s := Analyze(in, Options{})
	runtime.ReadMemStats(&after)
	if allocated := after.TotalAlloc - before.TotalAlloc; allocated > 100<<20 {
		t.Errorf("allocated %d MB", allocated>>20)
	}
	if s.BinMS != 100_000 || len(s.Timeline) != 5184 || s.Timeline[5000].Good != 1 || s.Verdict != VerdictOK {
		t.Errorf("%d bins of %v ms, verdict %s", len(s.Timeline), s.BinMS, s.Verdict)
	}
}

// Operations in flight at a fault last as long as the fault. With high network latency they are more
// than 1% of the operations due before it, but must not count toward that period.
func TestInFlightAtFault(t *testing.T) {
	in := Input{Facts: recordtest.Facts(20 * time.Second)}
	in.Facts.Deadline = time.Second
	in.Samples = recordtest.Writes(bench.Main, 0, 0, 2*msec, -time.Second, 20*time.Second, 200*msec)
	in.Faults = []bench.Interval{{Fault: "a", Start: 10 * time.Second, Injected: 10 * time.Second, HealFrom: 15 * time.Second, End: 15 * time.Second}}
	for i := range in.Samples {
		if s := &in.Samples[i]; s.Done > 10*time.Second && s.Due < 15*time.Second {
			s.Done = 15*time.Second + 200*msec
		}
	}
	s := Analyze(in, Options{})
	for _, l := range s.Latency {
		if l.Phase == "before" && (l.Response.P99 != 200 || l.Response.N != 4901) {
			t.Errorf("before the fault: %+v, want 200 ms", l.Response)
		}
	}
	if s.Steady.Response.P99 != 200 || s.Under[0].P99 != 200 {
		t.Errorf("before the fault: %+v, and %+v, want 200 ms", s.Steady.Response, s.Under[0])
	}
	for _, g := range s.Gates {
		if g.Name == "healthy baseline" && !g.Pass {
			t.Errorf("%+v", g)
		}
	}
}

// The baseline of an episode excludes the second before the system settled.
func TestBaselineStartsWhenSettled(t *testing.T) {
	in := recordtest.SettlingTrial(func(due time.Duration) time.Duration {
		if due < time.Second {
			return 400 * msec // misses the deadline
		}
		return 2 * msec
	})
	s := Analyze(in, Options{})
	if e := s.Episodes[0]; math.Abs(e.Baseline-1000) > 1 {
		t.Errorf("baseline %v op/s, want 1000: the first second counts", e.Baseline)
	}
	const underWay = 2 // operations in flight at the fault
	if q := s.Steady.Response; q.P99 > 3 || q.P50 < 1 || float64(q.N) != math.Round(5000-underWay-float64(s.Steady.From)) || q.Curve != nil {
		t.Errorf("response in the band from %v ms on: %+v", s.Steady.From, q)
	}
	if s.Response.P99 < 300 {
		t.Errorf("response of the whole period: %+v, want the first second in it", s.Response)
	}
}

func TestAFailedClientIsNotAnOutage(t *testing.T) {
	type ending struct {
		kind results.Failure
		text string
	}
	for failure, measured := range map[ending]bool{
		{"", "faults: n1 did not restart"}:                       true,
		{results.ClientFailed, "any text"}:                       false,
		{results.NotHealed, "a log says: the client has failed"}: true,
	} {
		in := recordtest.WithOutages(nil, recordtest.Sec(4, 20))
		for _, op := range in.Samples { // add a workload that fares like the probes
			op.Class = bench.Main
			in.Samples = append(in.Samples, op)
		}
		in.Facts.Failure = failure.text
		in.Facts.FailureKind = failure.kind
		s := Analyze(in, Options{})
		e := s.Episodes[0]
		for name, value := range map[string]float64{
			"downtime": float64(e.Out.Total), "write downtime": float64(e.OutWrites.Total), "first write": float64(e.Failover.Write.After),
			"all nodes serve": float64(e.Failover.All.After), "recovery": float64(e.Back95), "success ratio": s.SuccessRatio,
		} {
			if math.IsNaN(value) == measured {
				t.Errorf("%v: %s is %v", failure, name, value)
			}
		}
		if s.Valid || s.Gaps.Measured != measured || (e.Outcome.Ending != "") != measured {
			t.Errorf("%v: valid %v, gaps %+v, outcome %v", failure, s.Valid, s.Gaps, e.Outcome)
		}
		if _, err := json.Marshal(&s); err != nil {
			t.Errorf("%v: %v", failure, err)
		}
	}
}

// Virtual time does not model CPU time, so there is no CPU metric.
func TestNoCPUInVirtualTime(t *testing.T) {
	in := recordtest.Sharded(func(int, time.Duration) bool { return false })
	in.Facts.CPU = time.Second
	if s := Analyze(in, Options{}); !(s.PerOp.CPU > 0) {
		t.Errorf("CPU per operation %v in real time", s.PerOp.CPU)
	}
	in.Facts.Virtual = true
	s := Analyze(in, Options{})
	if !math.IsNaN(s.PerOp.CPU) {
		t.Errorf("CPU per operation %v in virtual time, want none", s.PerOp.CPU)
	}
}

// A violation by a transaction invalidates the trial, and its witness survives a JSON round trip.
func TestTransactionsInSummary(t *testing.T) {
	for _, c := range recordtest.TxnCases() {
		in := recordtest.TxnTrial()
		c.Change(&in)
		s := Analyze(in, Options{})
		if s.Valid != (c.Violates == "") {
			t.Errorf("%s: valid %v: %v", c.Name, s.Valid, s.Gates)
		}
		var back Summary
		if err := json.Unmarshal([]byte(encoded(t, s)), &back); err != nil || encoded(t, back) != encoded(t, s) {
			t.Errorf("%s as JSON: %v", c.Name, err)
		}
	}
}

// In a sharded system, two participants are in doubt about one transaction for half a second, and one
// participant about another transaction for a second.
func TestPartitioned(t *testing.T) {
	partitioned := func() Input {
		in := recordtest.StallTrial()
		in.Facts.Guarantees.Replicated, in.Facts.Guarantees.Partitioned = false, true
		doubt := func(at, took time.Duration, node string, id uint64, locks int) {
			in.Events = append(in.Events, bench.Event{At: at, Node: node, Kind: bench.EventInDoubt, Txn: id, Took: took, Locks: locks, Detail: "committed"})
		}
		doubt(5600*msec, 500*msec, "n1", 1<<40, 2)
		doubt(5600*msec, 500*msec, "n2", 1<<40, 1)
		doubt(6100*msec, time.Second, "n2", 1<<40+1, 1)
		doubt(3000*msec, 20*msec, "n2", 1<<40+2, 1) // before the fault
		return in
	}
	s := Analyze(partitioned(), Options{})
	if s.Verdict != VerdictOK {
		t.Errorf("%+v", s.Checks)
	}
	if want := (downtime.InDoubt{Txns: 3, Max: 1000, Total: 2020, Locks: 2520}); s.InDoubt != want {
		t.Errorf("in doubt %+v, want %+v", s.InDoubt, want)
	}
	if want := (downtime.InDoubt{Txns: 2, Max: 1000, Total: 2000, Locks: 2500}); s.Episodes[0].InDoubt != want {
		t.Errorf("in the episode %+v, want %+v", s.Episodes[0].InDoubt, want)
	}
	if s.InDoubt.Max != 1000 || s.InDoubt.Txns != 3 {
		t.Errorf("in the trial %+v", s.InDoubt)
	}
	other := Analyze(recordtest.StallTrial(), Options{})
	if !math.IsNaN(float64(other.InDoubt.Max)) {
		t.Errorf("a replicated system was in doubt: %+v", other.InDoubt)
	}
	for name, c := range map[string]struct {
		change func(*Input)
		bad    string
		want   Verdict
	}{
		"a lock is left":   {func(in *Input) { in.Facts.Statuses[1].Locks = 1 }, "settled", VerdictIllegal},
		"a node is down":   {func(in *Input) { in.Facts.Statuses[1].Up = false }, "settled", VerdictUnknown},
		"a node is silent": {func(in *Input) { in.Facts.Statuses = in.Facts.Statuses[:1] }, "settled", VerdictUnknown},
		"two fates":        {func(in *Input) { in.Events[2].Detail = "aborted" }, "atomic", VerdictIllegal},
	} {
		in := partitioned()
		c.change(&in)
		if s := Analyze(in, Options{}); checkNamed(t, s, c.bad).Verdict != c.want || s.Verdict != c.want {
			t.Errorf("%s: %+v", name, s.Checks)
		}
	}
}

// The packages are tested alone, so this test checks that their results reach the summary.
func TestSummaryHasEveryResult(t *testing.T) {
	in := recordtest.UncheckedTrial()
	in.Facts.Route = "haproxy"
	in.Facts.Tolerance = &results.Tolerance{}
	in.Facts.SLOBin, in.Facts.SLOTarget = time.Second, 0.99
	for i := range in.Samples {
		if s := &in.Samples[i]; s.Due >= 5*time.Second && s.Due < 6*time.Second {
			s.Outcome = bench.Unknown
		}
	}
	s := reflect.ValueOf(Analyze(in, Options{}))
	for _, name := range []string{
		"Throughput", "Goodput", "Response", "Service", "Lag", "Independent", "Latency", "Timeline", "Heat", "Steady",
		"Under", "PerOp", "SuccessRatio", "SuccessRange", "IntervalAvailability", "UserUptime", "Downtime", "DowntimeYear",
		"Windows", "Shares", "Alerts", "ByKind", "Gaps", "SLO", "ByNode", "Application", "Episodes", "Roles", "Tolerance",
	} {
		if s.FieldByName(name).IsZero() {
			t.Errorf("the summary has no %s", name)
		}
	}
}
