package history

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/testbed/support/golden"
)

func TestInvalidRows(t *testing.T) {
	messages := golden.Open(t)
	rows := strings.SplitAfter(eachVisit(orders), "\n")
	inserting := func(at int, row string) string {
		return jtlHeader + strings.Join(slices.Insert(slices.Clone(rows), at, row), "")
	}
	for name, c := range map[string]struct{ text, values string }{
		"zero timestamp":       {inserting(9, orders(0, false)), "11 20486"},
		"zero timestamp first": {inserting(0, orders(0, false)), "2"},
		"without a header":     {strings.TrimPrefix(inserting(0, orders(0, false)), jtlHeader), "1"},
		"wrong year":           {inserting(9, orders(logStart+1e11, true)), "11"},
		"repeated header":      {inserting(20, jtlHeader), "22"},
		"cut-off line":         {inserting(30, "1770000007500,12,Ord\n"), "32 3"},
		"cut-off last line":    {inserting(visits, `1770000012000,12,Order,200,"O`), "50"},
		"negative latency":     {inserting(3, csvRows(page(logStart+600, -3, "Order", true))), "5 -3ms"},
	} {
		t.Run(name, func(t *testing.T) { checkNotes(t, messages, name, wantVisits(t, c.text, Options{}), c.values) })
	}
	for name, text := range map[string]string{
		"many":                           inserting(9, strings.Repeat(orders(0, false), 10)),
		"a quote that swallows the rest": strings.ReplaceAll(inserting(9, "1770000002100,12,'Ord\n"), `"`, ""),
	} {
		if _, err := parseString(strings.ReplaceAll(text, "'", `"`), Options{}); err == nil || !strings.Contains(err.Error(), "h:11") {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// TestCutOffEncodings reads logs that end within a compressed block, and within a character.
func TestCutOffEncodings(t *testing.T) {
	messages := golden.Open(t)
	log := jtlHeader + eachVisit(func(at int, ok bool) string { return csvRows(page(at, 12, strings.Repeat("é", 200), ok)) })
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	if _, err := io.WriteString(w, log+"1770000012000,12"); err != nil || w.Flush() != nil {
		t.Fatal("cannot compress")
	}
	for name, content := range map[string]string{"gzip": packed.String(), "UTF-8": log + "1770000012000,12,\xc3"} {
		path := filepath.Join(t.TempDir(), "results.jtl")
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		h, err := Read(path, Options{})
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if len(h.Samples) != visits {
			t.Errorf("%s: %d requests", name, len(h.Samples))
		}
		golden.Check(t, messages, name, notesText(h), "50")
	}
}

func TestAppendedRuns(t *testing.T) {
	messages := golden.Open(t)
	earlier := func(ms int) string {
		return jtlHeader + eachVisit(func(at int, _ bool) string { return orders(at-ms, true) }) + eachVisit(orders)
	}
	const hour = 3_600_000
	hey := "response-time,status-code,offset\n" + eachVisit(func(at int, _ bool) string { return fmt.Sprintf("0.012,200,%g\n", float64(at-logStart)/1000) })
	for name, text := range map[string]string{"eleven days": earlier(11 * 24 * hour), "the same offsets": hey + hey} {
		_, err := parseString(text, Options{})
		golden.Error(t, messages, name, err, "--run 2")
		for run := 1; run <= 2; run++ {
			if s, _ := analyzeLog(t, text, Options{Run: run}); s.Counts.Due != visits {
				t.Errorf("%s: run %d has %d requests", name, run, s.Counts.Due)
			}
		}
	}
	checkNotes(t, messages, "the second run", wantVisits(t, earlier(hour), Options{Run: 2}), "2")
	s, notes := analyzeLog(t, earlier(hour), Options{})
	if s.Gaps.Count != 1 || s.Gaps.Max > 5250 || len(s.Gaps.Unobserved) != 1 {
		t.Errorf("both runs: %+v\n%s", s.Gaps, notes)
	}
	checkNotes(t, messages, "both runs", notes, "50 2")
	_, err := parseString(earlier(hour), Options{Run: 3})
	golden.Error(t, messages, "a third run", err, "3")
	// Two load generators that ran at the same time are one run.
	s, notes = analyzeLog(t, jtlHeader+eachVisit(orders)+jtlHeader+eachVisit(orders), Options{})
	if s.Counts.Due != 2*visits || !hasOutage(s.Gaps) || strings.Contains(notes, "--run") {
		t.Errorf("two generators: %d requests, %+v\n%s", s.Counts.Due, s.Gaps, notes)
	}
	messages.Check(t, "two generators", notes)
}

// TestPauseIsNoOutage has two bursts of successes, five minutes apart, in each format that logs its failures.
func TestPauseIsNoOutage(t *testing.T) {
	date := func(at int) string { return time.UnixMilli(int64(at)).UTC().Format(time.RFC3339Nano) }
	for name, c := range map[string]struct {
		head, columns string
		row           func(at int) string
	}{
		"JMeter CSV":  {jtlHeader, "", func(at int) string { return orders(at, true) }},
		"JMeter XML":  {"<testResults>\n", "", func(at int) string { return xmlSample(page(at, 12, "Home", true)) }},
		"Gatling":     {"", "", func(at int) string { return fmt.Sprintf("REQUEST\t\tr\t%d\t%d\tOK\t \n", at, at+5) }},
		"vegeta CSV":  {"", "", func(at int) string { return fmt.Sprintf("%d000000,200,5000000,0,2,,,,0\n", at) }},
		"vegeta JSON": {"", "", func(at int) string { return `{"code":200,"latency":5000000,"timestamp":"` + date(at) + "\"}\n" }},
		"k6 CSV":      {"metric_name,timestamp,metric_value,status\n", "", func(at int) string { return fmt.Sprintf("http_req_duration,%d,5,200\n", at/1000) }},
		"k6 JSON": {"", "", func(at int) string {
			return `{"metric":"http_req_duration","type":"Point","data":{"value":5,"tags":{"status":"200"},"time":"` + date(at) + "\"}}\n"
		}},
		"other CSV": {"at,ms,code\n", "start=at,latency=ms:ms,status=code", func(at int) string { return fmt.Sprintf("%d,5,200\n", at) }},
	} {
		burst := func(delay int) string { return eachVisit(func(at int, _ bool) string { return c.row(at + delay) }) }
		s, _ := analyzeLog(t, c.head+burst(0)+burst(312_000), Options{Columns: c.columns})
		if s.Gaps.Count+s.SLO.Count != 0 || len(s.Gaps.Unobserved) != 1 || s.Counts.OK != 2*visits {
			t.Errorf("%s: %d successes, %+v", name, s.Counts.OK, s.Gaps)
		}
	}

	// In a log without its failures, only a repeated header tells a pause from an outage.
	run := func(delay int) string {
		return "at,ms\n" + eachVisit(func(at int, _ bool) string { return fmt.Sprintf("%d,5\n", at+delay) })
	}
	opts := Options{Columns: "start=at,latency=ms:ms"}
	if _, err := parseString(run(0)+run(312_000), opts); err == nil || !strings.Contains(err.Error(), "--run 2") {
		t.Errorf("two runs without their failures: %v", err)
	}
	if s, _ := analyzeLog(t, run(0)+run(100), opts); s.Gaps.Count != 0 || s.Counts.OK != 2*visits {
		t.Errorf("two generators without their failures: %d successes, %+v", s.Counts.OK, s.Gaps)
	}
}

func TestLabels(t *testing.T) {
	messages := golden.Open(t)
	const columns = "start=at,latency=ms:ms,ok=ok,label=url,method=method"
	text := "at,ms,ok,method,url\n" + eachVisit(func(at int, ok bool) string {
		return fmt.Sprintf("%d,5,%t,POST,http://me:secret@shop/orders/%[1]d?token=secret\n%[1]d,5,true,GET,http://shop/orders/%[1]d\n%[1]d,5,true,GET,/home\n", at, ok)
	})
	s, _ := analyzeLog(t, text, Options{Columns: columns})
	if l := s.ByLabel; s.Gaps.Count != 0 || len(l) != 3 || l[0].Label != "POST http://shop/orders/{id}" || !hasOutage(l[0].Gaps) || l[0].Failed != failedVisits || l[1].Gaps.Count+l[2].Gaps.Count != 0 {
		t.Errorf("%d outages, labels %+v", s.Gaps.Count, l)
	}
	checkNotes(t, messages, "selected", wantVisits(t, text, Options{Columns: columns, Labels: []string{"POST *"}}), "96")
	checkNotes(t, messages, "excluded", wantVisits(t, text, Options{Columns: columns, ExcludeLabels: []string{"/home", "http://shop/orders/1*"}}), "96")
	if _, err := parseString(text, Options{Columns: columns, Labels: []string{"/hom"}}); err == nil || !strings.Contains(err.Error(), `"/home"`) {
		t.Errorf("a misspelled label: %v", err)
	}

	transactions := jtlHeader + eachVisit(func(at int, ok bool) string {
		return csvRows(page(at, 5, "Cart", true), page(at+5, 7, "Pay", ok), jtl{at: at, elapsed: 12, children: 2, label: "Buy", ok: ok})
	})
	checkNotes(t, messages, "a selected transaction", wantVisits(t, transactions, Options{Labels: []string{"Buy"}}), "96")
	checkNotes(t, messages, "an excluded child", wantVisits(t, transactions, Options{ExcludeLabels: []string{"Cart"}}), "48")

	many := "at,ms,ok,method,url\n"
	for i := range 1000 {
		many += fmt.Sprintf("%d,5,true,GET,/users/name%d\n", logStart+10*i, i)
	}
	s, _ = analyzeLog(t, many, Options{Columns: columns})
	if len(s.ByLabel) != 201 || s.ByLabel[0].Requests != 800 {
		t.Errorf("%d labels, the first %+v", len(s.ByLabel), s.ByLabel[0])
	}
	messages.Check(t, "the label of the rest", s.ByLabel[0].Label)
}

func TestUnrecognizedFiles(t *testing.T) {
	messages := golden.Open(t)
	for _, text := range []string{
		"time;took;code\n1;2;3\n",
		"12.5|7|200\n13.5|8|200\n",
		"Running a 30s test\n",
		`{"ts":1,"took":2}` + "\n",
		"[\n  {\"ts\": 1}\n]\n",
		"<!DOCTYPE html>\n<html>",
		"<testsuites/>",
		"second,rps,p99\n1,50,3\n",
		"\x00\x00\x00\x00\x063.13.1\x00\xff",
		`::1 - - [02/Feb/2026:02:40:00 +0000] "GET / HTTP/1.1" 200 5` + "\n",
	} {
		_, err := parseString(text, Options{})
		golden.Error(t, messages, text, err, "--columns")
		if strings.Contains(fmt.Sprint(err), "\n") {
			t.Errorf("%q: %v; want one message", text, err)
		}
	}
}
