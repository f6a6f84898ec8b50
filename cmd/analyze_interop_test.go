package cmd

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/exit"
	"nines/results/history"
	"nines/testbed/support/clitest"
)

// TestCommandsReadEachOther passes what each command writes to every command that takes it. It does not run in
// parallel, because the analysis of a log changes the garbage collector's setting for the whole process.
func TestCommandsReadEachOther(t *testing.T) {
	if testing.Short() {
		t.Skip("too slow for -short: renders HTML reports")
	}
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer server.Close()
	inputs := t.TempDir()
	csv, faults, edn := filepath.Join(inputs, "history.csv"), filepath.Join(inputs, "faults.csv"), filepath.Join(inputs, "history.edn")
	write(t, csv, historyWithOutage())
	write(t, faults, "fault,start_ms,end_ms\nkill(leader),1950,5500\n")
	write(t, edn, `{:type :invoke, :process 0, :f :txn, :value [[:append 1 2]], :time 0}
{:type :ok, :process 0, :f :txn, :value [[:append 1 2]], :time 1000000}
{:type :invoke, :process 1, :f :txn, :value [[:r 1 nil]], :time 2000000}
{:type :ok, :process 1, :f :txn, :value [[:r 1 [2]]], :time 3000000}
`)
	for name, args := range map[string][]string{
		"run":   shortRunArgs(filepath.Join(t.TempDir(), "a"), "--systems", "null"),
		"watch": {"watch", "--http", server.URL, "--for", "500ms", "--out", filepath.Join(t.TempDir(), "a")},
	} {
		t.Run(name, func(t *testing.T) {
			dir := args[slices.Index(args, "--out")+1]
			_, errs, code := nines(t, args...)
			clitest.WantCompleted(t, dir, code, errs)
			for _, exported := range readWithEachCommand(t, dir) {
				wantReadable(t, "analyze", exported, "--check", "none") // under another system name, so it cannot be compared
			}
		})
	}
	for name, args := range map[string][]string{
		"CSV": {csv, "--faults", faults},
		"EDN": {edn},
		"log": {"internal/analyze/testdata/requestlogs/k6-open-stall.csv.gz"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := filepath.Join(t.TempDir(), "a")
			wantReadable(t, append([]string{"analyze", "--out", dir}, args...)...)
			for _, exported := range readWithEachCommand(t, dir) {
				imported := filepath.Join(t.TempDir(), "imported")
				wantReadable(t, "analyze", exported, "--check", "none", "--out", imported)
				wantReadable(t, "compare", dir, imported)
			}
			if name == "CSV" {
				wantReadable(t, "project", dir, "--years", "100")
			}
		})
	}
}

// historyWithOutage returns 7 s of reads, which fail from 2 to 5 s.
func historyWithOutage() string {
	var csv strings.Builder
	csv.WriteString("session,node,kind,key,arg,result,outcome,sent_ms,done_ms\n")
	for ms := 0; ms < 7000; ms += 100 {
		outcome := "ok"
		if ms >= 2000 && ms < 5000 {
			outcome = "fail"
		}
		fmt.Fprintf(&csv, "1,n1,read,k,,,%s,%d,%d\n", outcome, ms, ms+2)
	}
	return csv.String()
}

// readWithEachCommand reports, copies, compares and exports a results directory. It returns the exported files.
func readWithEachCommand(t *testing.T, dir string) (exported []string) {
	t.Helper()
	copied := filepath.Join(t.TempDir(), "copy")
	wantReadable(t, "report", dir, "-q")
	wantReadable(t, "analyze", dir, "--out", copied)
	wantReadable(t, "compare", dir, copied, "--out", filepath.Join(t.TempDir(), "comparison.html"))
	for _, format := range []string{history.CSV, history.EDN} {
		file := filepath.Join(t.TempDir(), "exported")
		wantReadable(t, "export", dir, "--format", format, "--out", file)
		exported = append(exported, file)
	}
	return exported
}

// wantReadable runs a command that must accept its input. An imported history this short is invalid, and one
// trial is too few to compare. Both are results, and not failures to read.
func wantReadable(t *testing.T, args ...string) {
	t.Helper()
	if _, errs, code := nines(t, args...); code != exit.OK && code != exit.Invalid {
		t.Errorf("nines %v: exit code %d: %s", args, code, errs)
	}
}
