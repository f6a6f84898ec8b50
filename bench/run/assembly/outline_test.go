package assembly

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"nines/analysis"
	"nines/analysis/threshold"
	"nines/bench/explore"
	"nines/bench/scenario"
	"nines/workloads"
)

// thresholdsOn returns thresholds with a metric in each period, and on each side of a comparison. Their bounds are so
// far from any value that no measurement error matters. Those with the wrong unit do not parse.
func thresholdsOn(m threshold.Metric, fault string) (all []threshold.Threshold) {
	periods := []string{m.ID, m.ID + "(fault=" + fault + ")"}
	var texts []string
	for _, term := range periods {
		for _, far := range []string{"1000h", "1000000000", "1000000000B", "1000000MB", "1000000key-seconds", "0.001%"} {
			margin := strings.Replace(far, "0.001%", "200pp", 1)
			texts = append(texts, term+" < "+far, "median("+term+") < "+far, term+" < baseline + "+margin)
			for _, other := range otherPeriods(m) {
				texts = append(texts, term+" < "+other+" + "+margin, other+" < "+term+" + "+margin)
			}
		}
	}
	for _, text := range texts {
		if t, err := threshold.Parse(text); err == nil {
			all = append(all, t)
		}
	}
	return all
}

// otherPeriods returns metrics of the baseline, of a fault and of a whole trial.
func otherPeriods(m threshold.Metric) []string {
	all := []string{"baseline_latency_p50_ms", "fault_latency_p50_ms", "latency_p50_ms", "baseline_error_rate", "fault_error_rate", "error_rate", "baseline_requests"}
	return slices.DeleteFunc(all, func(id string) bool { return id == m.ID })
}

// Every threshold is either decided, or refused before the run. None is refused that would have been decided.
func TestEveryMetricIsDecidedOrRefused(t *testing.T) {
	t.Parallel()
	const kill = "kill(leader)"
	for name, c := range map[string]struct {
		system, fault, fields string
		probes                float64
		once                  bool
	}{
		"failover":       {system: "raft", fault: kill, probes: 20, once: true},
		"no probes":      {system: "raft", fault: kill},
		"no faults":      {system: "raft", probes: 20},
		"stale reads":    {system: "{system: paxos, reads: local}", fault: kill, probes: 20},
		"only reads":     {system: "raft", fault: kill, probes: 20, fields: "workload: {name: ycsb-c, keys: 10}"},
		"only writes":    {system: "raft", fault: kill, probes: 20, fields: "workload: {reads: 0, keys: 10}"},
		"one node down":  {system: "single", fault: "pause(n1)", probes: 20},
		"one Raft node":  {system: "raft", fault: "pause(n1)", probes: 20, fields: "nodes: 1"},
		"replacement":    {system: "etcdraft", fault: "replace(leader)", probes: 20},
		"one node":       {system: "single", probes: 20},
		"no leader":      {system: "paxos-classic", fault: "kill(n1)", probes: 20},
		"transactions":   {system: "raft", fault: kill, probes: 20, fields: transfers},
		"atomic commit":  {system: "2pc", fault: "kill(n1)", probes: 20, fields: transfers},
		"several groups": {system: "2pc-raft", fault: kill, probes: 20, fields: transfers},
	} {
		t.Run(name, func(t *testing.T) {
			fields := "duration: 10s\nload: {rate: 200, arrivals: constant}\n"
			if c.fault != "" {
				fields += fmt.Sprintf("faults: [{at: 5s, for: 2s, fault: '%s'}]\n", c.fault)
			}
			x := specOf(t, c.system, fields+c.fields)
			x.Scenario.Probes.Rate = c.probes
			x.Scenario.Probes.Once = c.once
			planned, trials := plannedAndRecorded(t, x)
			for _, m := range threshold.Metrics() {
				wantDecidedOrRefused(t, thresholdsOn(m, c.fault), planned, trials)
			}
		})
	}
}

func TestEveryWorkloadSaysWhichMetricsItHas(t *testing.T) {
	t.Parallel()
	names := []string{"ycsb-f, reads: 0", "register, reads: 0, cas: 1"}
	for _, w := range workloads.Catalog() {
		if w.Name != "messages" && w.Primitive == "" { // those need a real server
			names = append(names, w.Name)
		}
	}
	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			planned, trials := plannedAndRecorded(t, specOf(t, "single", "duration: 3s\nload: {rate: 200}\nworkload: {name: "+name+"}"))
			for _, id := range []string{"read_latency_p50_ms", "write_latency_p50_ms", "abort_rate", "commits_ops_s"} {
				wantDecidedOrRefused(t, thresholdsOn(threshold.Metric{ID: id}, ""), planned, trials)
			}
		})
	}
}

// plannedAndRecorded runs a trial, and repeats its plan and its summary as often as a comparison needs.
func plannedAndRecorded(t *testing.T, x *Spec) ([]threshold.PlannedTrial, []analysis.Summary) {
	const repeats = 4
	r := recordSpec(t, x)
	in := analysis.Input{Facts: r.Facts, Samples: r.samples, Txns: r.txns, Faults: r.Faults, Events: r.Events, Positions: r.Positions}
	trials := slices.Repeat([]analysis.Summary{analysis.Analyze(in, analysis.Options{})}, repeats)
	return explore.PlannedTrials(slices.Repeat([]Trial{x.Trial}, repeats), OutlineOf), trials
}

func wantDecidedOrRefused(t *testing.T, all []threshold.Threshold, planned []threshold.PlannedTrial, trials []analysis.Summary) {
	t.Helper()
	if len(all) == 0 {
		t.Error("a metric has no threshold: add its unit to thresholdsOn")
	}
	for _, bound := range all {
		refusal := bound.Check(planned)
		got := bound.Evaluate(trials, trials)[0]
		if strings.HasPrefix(got.Detail, "∞ against ∞") { // no plan can tell that requests will fail on both sides
			continue
		}
		if strings.Contains(got.Detail, "did not end by itself") { // nor that a system will need the healing
			continue
		}
		if decided := got.Status != threshold.Inconclusive; decided == (refusal != nil) {
			t.Errorf("%v: %+v; refusal: %v", bound, got, refusal)
			return
		}
	}
}

func TestMetricsOfServers(t *testing.T) {
	t.Parallel()
	const existing = "{host: endpoints, nodes: 1, systems: [{system: etcd, endpoints: 'http://127.0.0.1:2379'}]}"
	for text, accepted := range map[string][]string{
		"{systems: [raft]}":                          {"cpu_us_per_op", "syncs_per_op"},
		"{systems: [etcd]}":                          {"cpu_us_per_op", "server_memory"},
		"{systems: [{system: etcd, route: hosts}]}":  {"cpu_us_per_op", "server_memory", "longest_application_outage"},
		"{systems: [{system: redis, route: nodes}]}": {"cpu_us_per_op", "server_memory", "stale_reads"},
		"{systems: [pg2pc], workload: {name: bank}}": {"cpu_us_per_op", "server_memory", "in_doubt_max"},
		existing: {"connect_downtime", "stale_reads", "in_doubt_max"},
	} {
		s, err := scenario.Parse("my.yaml", []byte(text), CatalogOfAnyMachine())
		if err != nil {
			t.Fatal(err)
		}
		for _, name := range []string{"cpu_us_per_op", "syncs_per_op", "server_memory", "longest_application_outage", "stale_reads", "in_doubt_max", "connect_downtime"} {
			bound, err := threshold.Parse(name + " = 0")
			if err != nil {
				t.Fatal(err)
			}
			want := slices.Contains(accepted, name)
			if err := bound.Check(explore.PlannedTrials(List(s), OutlineOf)); (err == nil) != want {
				t.Errorf("%s: %s is measured: %t, but the check returns %v", text, name, want, err)
			}
		}
	}
}
