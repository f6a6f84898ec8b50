package report

import (
	"slices"
	"strings"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/internal/render"
	"nines/analysis/internal/section"
	"nines/bench"
	"nines/results"
)

const transactionsTitle = "Transactions over the whole run"

// bankTrial returns 10 s of a sharded system at 100 transactions per second. Of every ten, two are aborted, one is
// refused and one times out. A participant is in doubt for 1.5 s during the first of two faults.
func bankTrial(system string) analysis.Input {
	in := analysis.Input{Facts: results.Facts{
		System: system, Trial: system + "-1", Nodes: []string{"n1", "n2"}, Duration: 10 * time.Second, Deadline: time.Second,
		Heartbeat: 100 * time.Millisecond, Txns: true, Object: bench.Accounts, Guarantees: results.Guarantees{Partitioned: true},
	}}
	for i := range 1000 {
		at := time.Duration(i) * 10 * time.Millisecond
		s := bench.Sample{Due: at, Sent: at, Done: at + time.Millisecond, Arg: uint64(i + 1), Kind: bench.Transact, Outcome: bench.Rejected, Class: bench.Main}
		switch i % 10 {
		case 0, 1:
			s.SetReason(bench.ReasonAborted)
		case 2:
			s.SetReason(bench.ReasonRefused)
		case 3:
			s.Outcome = bench.Unknown
		default:
			s.Outcome = bench.OK
		}
		in.Samples = append(in.Samples, s)
	}
	for i, node := range in.Facts.Nodes {
		from := time.Duration(2+4*i) * time.Second
		to := from + 2*time.Second
		in.Faults = append(in.Faults, bench.Interval{Step: i, Fault: "kill(" + node + ")", Nodes: []string{node}, Evidence: "killed",
			For: to - from, Start: from, Injected: from, HealFrom: to, End: to})
	}
	in.Events = []bench.Event{{At: 3500 * time.Millisecond, Node: "n2", Kind: bench.EventInDoubt, Took: 1500 * time.Millisecond, Locks: 1}}
	return in
}

// rowsOf returns the values of the summary's table with a title, a line for each row. It takes the trials as valid.
func rowsOf(title string, trials ...analysis.Input) string {
	var all []analysis.Summary
	for _, in := range trials {
		s := analysis.Analyze(in, analysis.Options{})
		all = append(all, analysis.Summary{
			Facts: s.Facts, Valid: true, Verdict: analysis.VerdictOK,
			Counts: s.Counts, Throughput: s.Throughput, InDoubt: s.InDoubt, Episodes: s.Episodes,
		})
	}
	tables := summarize(all).Tables
	at := slices.IndexFunc(tables, func(t section.Table) bool { return t.Title == title })
	if at < 0 {
		return ""
	}
	var lines []string
	for _, row := range render.Format(&tables[at]).Rows {
		var cells []string
		for _, c := range row {
			cells = append(cells, c.Main)
		}
		lines = append(lines, strings.Join(cells, " | "))
	}
	return strings.Join(lines, "\n")
}

func TestTransactionTable(t *testing.T) {
	for _, c := range []struct {
		name   string
		change func(*analysis.Input)
		want   string
	}{
		{"sharded", func(*analysis.Input) {}, "60.0 | 20% | 20% | 1.50 s"},
		{"never in doubt for a heartbeat", func(in *analysis.Input) { in.Events = nil }, "60.0 | 20% | 20% | under 100 ms"},
		{"in doubt at the end", func(in *analysis.Input) {
			in.Facts.Statuses = []results.Final{{Node: "n2", Up: true, InDoubt: 1}}
		}, "60.0 | 20% | 20% | ≥ 1.50 s"},
		{"replicated", func(in *analysis.Input) { in.Facts.Guarantees.Partitioned = false }, "60.0 | 20% | 20%"},
		{"recorded without reasons", func(in *analysis.Input) {
			for i := range in.Samples {
				in.Samples[i].Result = 0
			}
		}, "60.0 | 1.50 s"},
		{"not transactional", func(in *analysis.Input) { in.Facts.Object = bench.Counters }, ""},
	} {
		in := bankTrial("a")
		c.change(&in)
		if got := rowsOf(transactionsTitle, in); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

// The time in doubt is the longest of all trials, and does not apply to a replicated system.
func TestTimeInDoubtOfSeveralSystems(t *testing.T) {
	longer, replicated := bankTrial("a"), bankTrial("b")
	longer.Events[0].Took += 400 * time.Millisecond
	replicated.Facts.Guarantees.Partitioned = false
	trials := []analysis.Input{bankTrial("a"), bankTrial("a"), longer, replicated}
	for title, want := range map[string]string{
		transactionsTitle:                 "a | 60.0 | 20% | 20% | 1.90 s\nb | 60.0 | 20% | 20% | n/a",
		"Longest time in doubt, by fault": "kill(n1) for 2 s | 1.90 s\nkill(n2) for 2 s | under 100 ms",
	} {
		if got := rowsOf(title, trials...); got != want {
			t.Errorf("%s:\n%s\nwant:\n%s", title, got, want)
		}
	}
}

// Virtual trials with the same seed and different faults are not copies of each other.
func TestTimeInDoubtOfAMatrixOfFaults(t *testing.T) {
	var trials []analysis.Input
	for i, fault := range []string{"kill(n1)", "isolate(n1)"} {
		in := bankTrial("a,fault=" + fault)
		in.Facts.Virtual = true
		in.Facts.Variant = []results.Variable{{Name: "fault", Value: fault}}
		in.Events[0].Took += time.Duration(i) * 400 * time.Millisecond
		trials = append(trials, in)
	}
	if got, want := rowsOf(transactionsTitle, trials...), "60.0 | 20% | 20% | 1.90 s"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
