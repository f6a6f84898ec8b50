package cmd

import (
	"strings"
	"sync"
	"testing"

	"nines/analysis"
	"nines/analysis/report"
	"nines/bench"
	"nines/bench/run/assembly"
	"nines/cmd/internal/console"
	"nines/testbed/support/clitest"
)

// simulateTrial runs a trial in virtual time in this process, and analyzes it without writing its history.
func simulateTrial(t *testing.T, p assembly.Trial) (analysis.Summary, []bench.Interval) {
	t.Helper()
	x, err := assembly.Specify(p)
	if err != nil {
		t.Fatal(err)
	}
	cfg, logs, err := x.Config(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	var (
		samples clitest.Samples
		txns    txnList
	)
	cfg.Recorder = &samples
	if cfg.Facts.Txns {
		cfg.Txns = &txns
	}
	r := inBubble(t, cfg)
	if err := logs.Close(); err != nil {
		t.Error(err)
	}
	if r.Facts.Failure != "" {
		t.Fatalf("%s failed: %s", p.Name, r.Facts.Failure)
	}
	in := analysis.Input{Facts: r.Facts, Samples: samples.List, Txns: txns.records, Faults: r.Faults, Events: r.Events}
	return analysis.Analyze(in, analysis.Options{}), r.Faults
}

// A txnList is a recorder that keeps all transactions in memory.
type txnList struct {
	mu      sync.Mutex
	records []bench.TxnRecord
}

func (l *txnList) RecordTxn(r bench.TxnRecord) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.records = append(l.records, r)
	return nil
}

// summaryText returns the summary that a run of these trials prints.
func summaryText(t *testing.T, trials ...analysis.Summary) string {
	t.Helper()
	var text strings.Builder
	if err := report.Ending(&text, trials, console.ReportView(&text)); err != nil {
		t.Fatal(err)
	}
	return text.String()
}
