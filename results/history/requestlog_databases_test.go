package history

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"nines/analysis"
	"nines/bench"
	"nines/testbed/support/golden"
)

// pgbenchRow formats a transaction that ends at a Unix time in ms.
func pgbenchRow(client, number int, latency any, script, end int) string {
	return fmt.Sprintf("%d %d %v %d %d %d\n", client, number, latency, script, end/1000, end%1000*1000)
}

// visitNumber numbers the visits from 0.
func visitNumber(at int) int { return (at - logStart) / 250 }

// writeGaps returns the outages of the writes, and whether there were any writes.
func writeGaps(s analysis.Summary) (analysis.Outages, bool) {
	for _, k := range s.ByKind {
		if k.Kind == bench.Write.String() {
			return k.Gaps, true
		}
	}
	return analysis.Outages{}, false
}

func TestPgbenchFields(t *testing.T) {
	const us = time.Microsecond
	h := mustParse(t, "0 1 600 0 1800000000 608 100 0\n1 1 skipped 0 1800000000 1008 0 0\r\n"+
		"0 2 deadlock 0 1800000000 2008 0 3\n0 3 5 0 1800000001 8 7\n0 4 900 0 1800000001 1", Options{})
	want := []bench.Sample{
		{Due: 0, Sent: 100 * us, Done: 600 * us, Outcome: bench.OK},
		{Due: 1000 * us, Sent: bench.Never, Done: bench.Never, Outcome: bench.Dropped},
		{Due: 2000 * us, Sent: 2000 * us, Done: 2000 * us, Outcome: bench.Unknown},
		{Due: time.Second - 5*us, Sent: time.Second, Done: time.Second, Outcome: bench.OK},
	}
	if len(h.Samples) != len(want) || !h.Facts.OmitsFailures() {
		t.Fatalf("%d samples of %+v", len(h.Samples), h.Facts.Elsewhere.Log)
	}
	base := h.Samples[0].Due
	for i, w := range want {
		s := h.Samples[i]
		timed := w.Outcome == bench.Dropped || s.Sent-base == w.Sent && s.Done-base == w.Done
		if s.Due-base != w.Due || !timed || s.Outcome != w.Outcome || s.Kind != bench.Write {
			t.Errorf("row %d: %+v", i+1, s)
		}
	}
	golden.Open(t).Check(t, "notes", notesText(h))
}

func TestPgbenchFailedRows(t *testing.T) {
	for _, word := range []string{"failed", "serialization", "deadlock"} {
		text := eachVisit(func(at int, ok bool) string {
			if ok {
				return pgbenchRow(0, visitNumber(at), 10_000, 0, at+10)
			}
			return pgbenchRow(0, visitNumber(at), word, 0, at+10)
		})
		wantVisits(t, text, Options{})
		wantVisits(t, text, Options{Columns: "end=5,latency=3:us"})
		s, _ := analyzeLog(t, strings.ReplaceAll(text, " ", ","), Options{Columns: "end=5,latency=3:us"})
		if c := s.Counts; c.Due != visits || c.Due-c.OK != failedVisits {
			t.Errorf("%s as CSV: %+v", word, c)
		}
	}
}

// pgbench exits when the service fails, so the outage is the time until the next run.
func TestPgbenchRunsInALoop(t *testing.T) {
	number := 0
	text := eachVisit(func(at int, ok bool) string {
		if number++; !ok {
			number = 0
			return ""
		}
		return pgbenchRow(0, number, 10_000, 0, at+10)
	})
	s, notes := analyzeLog(t, text, Options{})
	if !hasOutage(s.Gaps) || !strings.Contains(notes, "2 runs") {
		t.Errorf("outages %+v, with the notes\n%s", s.Gaps, notes)
	}
	if s, _ := analyzeLog(t, text, Options{Run: 2}); s.Counts.Due != 12 || s.Gaps.Count != 0 {
		t.Errorf("the second run: %+v, outages %+v", s.Counts, s.Gaps)
	}
}

func TestPgbenchScriptsThatMayOnlyRead(t *testing.T) {
	text := eachVisit(func(at int, ok bool) string {
		rows := pgbenchRow(0, visitNumber(at), 1000, 0, at+1)
		if ok {
			return rows + pgbenchRow(1, visitNumber(at), 10_000, 1, at+10)
		}
		return rows + pgbenchRow(1, visitNumber(at), "failed", 1, at+10)
	})
	s, _ := analyzeLog(t, text, Options{})
	if gaps, ok := writeGaps(s); ok {
		t.Errorf("both scripts count as writes, with the outages %+v", gaps)
	}
	s, _ = analyzeLog(t, text, Options{Labels: []string{"script 1"}})
	if gaps, _ := writeGaps(s); !hasOutage(gaps) {
		t.Errorf("write outages of script 1: %+v", gaps)
	}
}

func TestLogInSeveralFiles(t *testing.T) {
	messages := golden.Open(t)
	t.Chdir(t.TempDir())
	thread := func(client int) string {
		return eachVisit(func(at int, _ bool) string { return pgbenchRow(client, visitNumber(at), 900, 0, at+client) })
	}
	for name, text := range map[string]string{
		"log.47": thread(0), "log.47.1": thread(1), "log.47.2": "", "vegeta": logSamples[2].text,
		"broken": "0 1 5 0 1770000000 1\n" + strings.Repeat("0 x\n", 20), "history": "{:process 0}",
	} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	h, err := Read("log.47", Options{MoreFiles: []string{"log.47.1", "log.47.2"}})
	if err != nil || len(h.Samples) != 2*visits || strings.Contains(notesText(h), "log.47") || strings.Contains(notesText(h), "runs") {
		t.Fatalf("all threads: %v, %+v", err, h)
	}
	if h, err = Read("log.47.1", Options{}); err != nil || !strings.Contains(notesText(h), "log.47.2") {
		t.Fatalf("one thread: %v, %+v", err, h)
	}
	for _, other := range []string{"vegeta", "broken", "log.47"} {
		_, err := Read("log.47", Options{MoreFiles: []string{other}})
		if err == nil || !strings.HasPrefix(err.Error(), other+":") {
			t.Errorf("with %s: %v", other, err)
		}
	}
	_, err = Read("history", Options{MoreFiles: []string{"log.47"}})
	messages.Error(t, "a history", err)
}

// ycsbLog returns a run that begins shift ms late. Its reads always succeed, and so does the summary row.
func ycsbLog(java bool, failure string, shift int) string {
	block := func(name string, wanted func(at int, ok bool) bool) (text string) {
		if java {
			text = name + " latency raw data: op, timestamp(ms), latency(us)\n"
		}
		return text + eachVisit(func(at int, ok bool) string {
			switch {
			case !wanted(at, ok):
				return ""
			case java:
				return fmt.Sprintf("%s,%d,2000\n", name, shift+at+2)
			}
			return fmt.Sprintf("%s,%d000,2000\n", name, shift+at)
		})
	}
	always := func(int, bool) bool { return true }
	failing := func(_ int, ok bool) bool { return !ok }
	text := block("SCAN", always) + block("UPDATE", func(_ int, ok bool) bool { return ok }) + block(failure, failing)
	if !java {
		return "operation,timestamp_us,latency_us\n" + text + block("TOTAL", always) + block("READ_MODIFY_WRITE", always)
	}
	text += block("CLEANUP", func(at int, _ bool) bool { return visitNumber(at) == visits-1 })
	return text + block("READ-MODIFY-WRITE", always) + block("Intended-UPDATE", always) + block("Intended-"+failure, failing) + block("VERIFY", always)
}

func TestYCSBWriteOutage(t *testing.T) {
	java, golang := ycsbLog(true, "UPDATE-FAILED", 0), ycsbLog(false, "UPDATE_ERROR", 0)
	_, rows, _ := strings.Cut(golang, "\n")
	for name, c := range map[string]struct{ text, columns string }{
		"YCSB":                {java, ""},
		"a status":            {ycsbLog(true, "UPDATE-SERVICE_UNAVAILABLE", 0), ""},
		"standard output":     {"Raw data measurement: will output to stdout.\n[OVERALL], RunTime(ms), 12000\n" + java + "[SCAN], Max, 2000\n", ""},
		"a spreadsheet":       {strings.NewReplacer(",", ";", "\n", ";\r\n").Replace(java), ""},
		"YCSB with columns":   {java, "end=2,latency=3:us,method=1"},
		"go-ycsb":             {golang, ""},
		"go-ycsb with a head": {"\"threadcount\"=\"4\"\nRun finished, takes 12s\n" + golang, ""},
		"go-ycsb by name":     {golang, "start=timestamp_us,latency=latency_us"},
		"only the rows":       {rows, "start=2,latency=3:us,method=1"},
	} {
		s, _ := analyzeLog(t, c.text, Options{Columns: c.columns})
		gaps, _ := writeGaps(s)
		if n := s.Counts; n.Due != 2*visits || n.Due-n.OK != failedVisits || s.Gaps.Count != 0 || !hasOutage(gaps) || s.Facts.Elsewhere.Log.Missing != 0 {
			t.Errorf("%s: %+v, outages %+v, write outages %+v", name, n, s.Gaps, gaps)
		}
	}
}

func TestYCSBRuns(t *testing.T) {
	for java, failure := range map[bool]string{true: "UPDATE-FAILED", false: "UPDATE_ERROR"} {
		text := ycsbLog(java, failure, 0) + ycsbLog(java, failure, 15_000)
		if s, _ := analyzeLog(t, text, Options{Run: 2}); s.Counts.Due != 2*visits || s.Facts.Duration > 12*time.Second {
			t.Errorf("the second run with %s: %+v in %v", failure, s.Counts, s.Facts.Duration)
		}
		if s, _ := analyzeLog(t, text, Options{}); s.Counts.Due != 4*visits || s.Gaps.Count != 0 {
			t.Errorf("both runs with %s: %+v, outages %+v", failure, s.Counts, s.Gaps)
		}
	}
	const title = " latency raw data: op, timestamp(ms), latency(us)\n"
	forGood := "READ" + title + "READ,1770000000100,5\nREAD-FAILED" + title + "READ-FAILED,1770000000200,5\n"
	if _, notes := analyzeLog(t, forGood, Options{}); strings.Contains(notes, "runs") {
		t.Errorf("a service that failed for good:\n%s", notes)
	}
}

func TestAggregatesAreRefused(t *testing.T) {
	messages := golden.Open(t)
	for _, c := range []struct{ tool, text string }{
		{"Locust", "Timestamp,User Count,Type,Name,Requests/s,Failures/s,50%\n1770000000,10,,Aggregated,50.0,0.0,5\n"},
		{"Locust", "Type,Name,Request Count,Failure Count,Median Response Time\nGET,/,5,0,3\n"},
		{"Locust", "Method,Name,Error,Occurrences\nGET,/,refused,3\n"},
		{"pgbench", "1770000000 22 105280 967100860 1354 22871 9186 15970556 35 2845 0 0 0 0 0\n1770000001 65 15"},
		{"pgbench", "1770000000 22 105280 967100860 1354 22871\n"},
		{"pgbench", "pgbench (15.4)\nprogress: 1.0 s, 53.0 tps, lat 2.1 ms stddev 0.3, 0 failed\n"},
		{"YCSB", "[OVERALL], RunTime(ms), 10110\n[UPDATE], 0, 412.5\n"},
		{"go-ycsb", "READ   - Takes(s): 10.0, Count: 498, OPS: 49.9\n"},
		{"JMeter", "summary +    120 in 00:00:30 =    4.0/s Avg:     5\n"},
		{"hey", "\nSummary:\n  Total:\t2.0 secs\n"},
		{"sysbench", "[ 1s ] thds: 4 tps: 91.80 qps: 1900.01\n"},
		{"memtier_benchmark", "Per-Second Benchmark Data\nSecond,SET Requests,SET Average Latency\n0,90,0.000210\n"},
		{"memtier_benchmark", "{\n\t\"configuration\":{}\n\t,\"run information\":{\"Threads\": 1}\n}\n"},
		{"wrk", "Running 30s test @ http://127.0.0.1:8080/\n"},
	} {
		_, err := parseString(c.text, Options{})
		golden.Error(t, messages, c.text, err, c.tool)
		if _, err := parseString(c.text, Options{Columns: "start=1,latency=2:ms"}); err == nil || !strings.Contains(err.Error(), c.tool) {
			t.Errorf("%q with --columns: %v", c.text, err)
		}
	}
}
