package main

import (
	"fmt"
	"math"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"nines/cmd/nines/internal/clitest"
	"nines/cmd/nines/internal/exit"
	"nines/results"
)

func recording(name string) string { return filepath.Join("testdata", "requestlogs", name) }

// TestRecordedOutages reads logs that k6 1.2.3 and vegeta 12 recorded at about 20 requests per second. For
// 3 s the server refused connections, responded with 503, or held every request.
func TestRecordedOutages(t *testing.T) {
	for name, resolution := range map[string]float64{
		"k6-open-refuse.csv.gz": 1100, "k6-open-stall.csv.gz": 1100, "k6-closed-stall.csv.gz": 1100,
		"k6-open-503.json.gz": 60, "k6-closed-refuse.json.gz": 110, "k6-closed-stall.json.gz": 190,
		"vegeta-refuse.csv.gz": 60, "vegeta-stall.csv.gz": 65, "vegeta-503.json.gz": 60,
	} {
		got := analyzed(t, exit.OK, recording(name), "--threshold", "gap_max < 4.1s")
		length, stated := got["gap_max_ms"].(float64), got["resolution_ms"].(float64)
		if got["gaps"] != 1.0 || math.Abs(length-3000) > stated || stated > resolution || len(got["unobserved"].([]any)) > 0 || got["verdict"] != "n/a" {
			t.Errorf("%s: %v outages, %v ± %v ms, verdict %v", name, got["gaps"], length, stated, got["verdict"])
		}
		if whole := strings.Contains(got["stderr"].(string), "whole seconds"); whole != (resolution > 1000) {
			t.Errorf("%s: %s", name, got["stderr"])
		}
	}
	log := recording("vegeta-refuse.csv.gz")
	analyzed(t, exit.Breached, log, "--threshold", "gap_max < 2s")
	analyzed(t, exit.OK, log, "--threshold", "error_rate <= 37.5%", "--threshold", "latency_p50 < 5ms")
	analyzed(t, exit.Breached, log, "--threshold", "error_rate < 37%")
	if errs := analyzed(t, exit.Usage, recording("vegeta.bin"))["stderr"].(string); !strings.Contains(errs, "vegeta encode") {
		t.Errorf("vegeta's binary output: %s", errs)
	}
}

// everyTenth formats a row for each tenth of a second in 7 s. Rows from 2 to 5 s use the format during,
// and are left out if that is empty.
func everyTenth(header, usual, during string) string {
	text := header + "\n"
	for ms := 0; ms < 7000; ms += 100 {
		format := usual
		if ms >= 2000 && ms < 5000 {
			format = during
		}
		if format != "" {
			text += fmt.Sprintf(format+"\n", ms, ms+2)
		}
	}
	return text
}

const historyHeader = "session,node,kind,key,arg,result,outcome,sent_ms,done_ms"

func TestOutageWithoutProbes(t *testing.T) {
	const ok = "1,n1,read,k,,,ok,%d,%d"
	failing := historyFile(t, everyTenth(historyHeader, ok, "1,n1,read,k,,,fail,%d,%d"))
	if got := analyzed(t, exit.OK, failing); got["gap_max_ms"] != 3000.0 || got["resolution_ms"] != 102.0 {
		t.Errorf("failures: %v ± %v", got["gap_max_ms"], got["resolution_ms"])
	}
	faults := historyFile(t, "fault,start_ms,end_ms\nkill(n1),1950,5500\n")
	analyzed(t, exit.OK, failing, "--faults", faults, "--threshold", "out < 3.2s")
	analyzed(t, exit.Invalid, failing, "--faults", faults, "--threshold", "out < 3.05s") // within the resolution
	analyzed(t, exit.Breached, failing, "--faults", faults, "--threshold", "out < 2.8s")

	got := analyzed(t, exit.OK, historyFile(t, everyTenth(historyHeader, ok, "")))
	if got["gaps"] != 0.0 || len(got["unobserved"].([]any)) != 1 || !strings.Contains(fmt.Sprint(got["warnings"]), "unobserved") {
		t.Errorf("a pause: %v outages, unobserved %v, warnings %v", got["gaps"], got["unobserved"], got["warnings"])
	}

	omitting := []string{historyFile(t, everyTenth("from_ms,to_ms", "%d,%d", "")), "--columns", "start=from_ms,end=to_ms"}
	got = analyzed(t, exit.Invalid, append(omitting, "--threshold", "error_rate < 1%", "--out", filepath.Join(t.TempDir(), "out"))...)
	if math.Abs(got["gap_max_ms"].(float64)-3000) > 100 || got["success_ratio"] != nil {
		t.Errorf("omitted failures: an outage of %v ms, success ratio %v", got["gap_max_ms"], got["success_ratio"])
	}
}

func TestLogReport(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "out")
	analyzed(t, exit.OK, recording("k6-open-refuse.csv.gz"), "--out", dir)
	page, err := os.ReadFile(filepath.Join(dir, results.ReportFile))
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"2.5 s (2026-12-25 22:54:16 UTC)", "whole seconds", "coordinated omission", "a request log has no keys or values"} {
		if !strings.Contains(string(page), want) {
			t.Errorf("the report lacks %q", want)
		}
	}
}

// TestCommandsReadEachOther passes what each command writes to every command that takes it.
func TestCommandsReadEachOther(t *testing.T) {
	clitest.Slow(t)
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer server.Close()
	csv := historyFile(t, everyTenth(historyHeader, "1,n1,read,k,,,ok,%d,%d", "1,n1,read,k,,,fail,%d,%d"))
	faults := historyFile(t, "fault,start_ms,end_ms\nkill(leader),1950,5500\n")
	edn := historyFile(t, jepsen(jepsenOp{"txn", "[[:append 1 2]]", "[[:append 1 2]]"}, jepsenOp{"txn", "[[:r 1 nil]]", "[[:r 1 [2]]]"}))
	out := func(args ...string) func(string) []string {
		return func(dir string) []string { return append(args, "--out", dir) }
	}
	for name, writer := range map[string]func(dir string) []string{
		"run":         func(dir string) []string { return shortRunArgs(dir, "--systems", "null") },
		"watch":       out("watch", "--http", server.URL, "--for", "500ms"),
		"analyze CSV": out("analyze", csv, "--faults", faults),
		"analyze EDN": out("analyze", edn),
		"analyze log": out("analyze", recording("k6-open-stall.csv.gz")),
	} {
		// An imported history this short is invalid, and one trial is too few to compare. Both are results,
		// and not failures to read.
		reads := func(args ...string) {
			t.Helper()
			if _, errs, code := nines(t, args...); code != exit.OK && code != exit.Invalid {
				t.Errorf("%s: nines %v: exit code %d: %s", name, args, code, errs)
			}
		}
		path := func(name string) string { return filepath.Join(t.TempDir(), name) }
		a, copied := path("a"), path("copy")
		if strings.HasPrefix(name, "analyze") {
			reads(writer(a)...)
		} else {
			_, errs, code := nines(t, writer(a)...)
			clitest.WantCompleted(t, a, code, errs)
		}
		reads("report", a, "-q")
		reads("analyze", a, "--out", copied)
		reads("report", copied, "-q")
		reads("compare", a, copied, "--out", path("comparison.html"))
		for _, format := range []string{"csv", "edn"} {
			exported, imported := path("exported"), path("imported")
			reads("export", a, "--format", format, "--out", exported)
			reads("analyze", exported, "--check", "none", "--out", imported)
			if strings.HasPrefix(name, "analyze") { // a trial's export is imported under another system name, so it cannot be compared
				reads("compare", a, imported)
			}
		}
		if name == "analyze CSV" {
			reads("project", a)
		}
	}
	if _, errs, code := nines(t, "compare", csv, edn); code != exit.Usage || !strings.Contains(errs, "nines analyze "+csv+" --out") {
		t.Errorf("compare of two files: exit code %d: %s", code, errs)
	}
}
