package history

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/analysis"
)

// The generated logs have a visit every 250 ms for 12 s. The visits from 4 s to 9 s fail.
const (
	logStart     = 1_770_000_000_000 // ms
	visits       = 48
	failedVisits = 20
)

// eachVisit joins the rows of all visits, which begin at a Unix time in ms.
func eachVisit(rows func(at int, ok bool) string) (text string) {
	for ms := 0; ms < 12_000; ms += 250 {
		text += rows(logStart+ms, ms < 4000 || ms >= 9000)
	}
	return text
}

func analyzeLog(t *testing.T, text string, opts Options) (s analysis.Summary, notes string) {
	t.Helper()
	h := mustParse(t, text, opts)
	return analysis.Analyze(analysis.Input{Facts: h.Facts, Samples: h.Samples}, analysis.Options{}), strings.Join(h.Facts.Elsewhere.Notes, "\n")
}

// hasOutage reports whether the only outage is the one from 4 s to 9 s, within the spacing of the visits.
func hasOutage(o analysis.Outages) bool {
	return o.Count == 1 && math.Abs(float64(o.List[0].Start)-4000) <= 250 && math.Abs(float64(o.Max)-5000) <= 250 && !o.List[0].Censored
}

// wantVisits checks that each visit counts as one request, and that the notes contain a text.
func wantVisits(t *testing.T, text string, opts Options, note string) {
	t.Helper()
	s, notes := analyzeLog(t, text, opts)
	if c := s.Counts; c.Due != visits || c.Due-c.OK != failedVisits || !hasOutage(s.Gaps) || len(s.Gaps.Unobserved) > 0 {
		t.Errorf("%d of %d requests failed, outages %+v", c.Due-c.OK, c.Due, s.Gaps)
	}
	if !strings.Contains(notes, note) {
		t.Errorf("want a note with %q:\n%s", note, notes)
	}
}

const jtlHeader = "timeStamp,elapsed,label,responseCode,responseMessage,threadName,dataType,success,failureMessage,bytes,sentBytes,grpThreads,allThreads,URL,Latency,IdleTime,Connect\n"

// A jtl is a JMeter sample. It is a transaction unless children is 0, and -1 stands for none. It sends nothing if it has no URL.
type jtl struct {
	at, elapsed, idle, children int
	label, url, thread          string
	ok                          bool
}

func page(at, elapsed int, label string, ok bool) jtl {
	return jtl{at: at, elapsed: elapsed, label: label, url: "http://shop.example/", ok: ok}
}

func (s jtl) message() string {
	if s.children != 0 {
		return fmt.Sprintf("Number of samples in transaction : %d, number of failing samples : 0", max(0, s.children))
	}
	return "OK"
}

func csvRows(samples ...jtl) (text string) {
	for _, s := range samples {
		text += fmt.Sprintf("%d,%d,%s,200,%q,%s,text,%t,,300,120,1,1,%s,0,%d,0\n",
			s.at, s.elapsed, s.label, s.message(), cmp.Or(s.thread, "Users 1-1"), s.ok, cmp.Or(s.url, "null"), s.idle)
	}
	return text
}

func xmlSample(s jtl, children ...string) string {
	element := "sample"
	if s.url != "" {
		element = "httpSample"
	}
	return fmt.Sprintf("<%s t=\"%d\" it=\"%d\" lt=\"0\" ts=\"%d\" s=\"%t\" lb=%q rm=%q tn=\"Users 1-1\">\n%s<responseData>&lt;a&gt;&#x1b;&#0;&#xffff;\ufffe</responseData>\n</%[1]s>\n",
		element, s.elapsed, s.idle, s.at, s.ok, s.label, s.message(), strings.Join(children, ""))
}

func orders(at int, ok bool) string { return csvRows(page(at, 12, "Order", ok)) }

func TestJMeterRows(t *testing.T) {
	for name, c := range map[string]struct {
		samples func(at int, ok bool) []jtl
		note    string
	}{
		"redirect": {func(at int, ok bool) []jtl {
			return []jtl{page(at, 12, "Home", ok), page(at, 4, "Home-0", true), page(at+4, 8, "Home-1", ok)}
		}, "96 rows of sub-results"},
		"nested resources within a millisecond": {func(at int, ok bool) []jtl {
			return []jtl{page(at, 0, "Home", ok), page(at, 0, "Home-0", true), page(at, 0, "Home-1", ok), page(at, 0, "Home-1-0", true)}
		}, "144 rows of sub-results"},
		"sub-results named by URL": {func(at int, ok bool) []jtl {
			return []jtl{page(at, 12, "Home", ok), page(at, 4, "http://shop.example/", true), page(at+5, 3, "http://shop.example/a.css", true)}
		}, "96 rows of sub-results"},
		"debug sampler": {func(at int, ok bool) []jtl {
			return []jtl{page(at, 12, "Order", ok), {at: at + 12, label: "Debug Sampler", ok: true}}
		}, `48 rows of samplers that appear to send nothing ("Debug Sampler")`},
		"script that sleeps": {func(at int, ok bool) []jtl {
			return []jtl{page(at, 12, "Order", ok), {at: at + 12, elapsed: 200, label: "Think", ok: true}}
		}, `("Think")`},
		"script that calls a service": {func(at int, ok bool) []jtl {
			return []jtl{{at: at, elapsed: 12, label: "Publish", ok: ok}}
		}, ""},
		"transaction after its child": {func(at int, ok bool) []jtl {
			return []jtl{page(at, 12, "Order", ok), {at: at, elapsed: 12, children: 1, label: "Buy", ok: ok}}
		}, "48 rows of transaction controllers"},
		"transaction with a negative time": {func(at int, ok bool) []jtl {
			return []jtl{page(at, 12, "Order", ok), {at: at, elapsed: -3, children: 1, label: "Buy", ok: ok}}
		}, "48 rows of transaction controllers"},
		"parent with a negative time": {func(at int, ok bool) []jtl {
			return []jtl{{at: at, elapsed: -3, children: 1, label: "Buy", ok: ok}, page(at, 12, "Order", ok)}
		}, "48 rows of transaction controllers"},
		"parent within a millisecond": {func(at int, ok bool) []jtl {
			return []jtl{{at: at, children: 1, label: "Buy", ok: ok}, page(at, 0, "Order", ok)}
		}, "48 rows of transaction controllers"},
		"transaction of only a debug sampler": {func(at int, ok bool) []jtl {
			late := min(1, at%1000) // it usually starts in the millisecond after the transaction
			return []jtl{page(at, 12, "Order", ok), {at: at + 12 + late, label: "Variables", ok: true}, {at: at + 12, elapsed: 1, children: 1, label: "Log", ok: true}}
		}, "48 rows of transaction controllers"},
		"transaction of only a pause": {func(at int, ok bool) []jtl {
			return []jtl{page(at, 12, "Order", ok), {at: at + 12, elapsed: 200, children: -1, label: "Think", ok: true}}
		}, "48 rows of transaction controllers"},
		"redirect of a resource that is downloaded in parallel": {func(at int, ok bool) []jtl {
			hop := page(at+5, 2, "Home-1-0", true)
			hop.thread = "ResDownload-Thread-4"
			return []jtl{page(at, 12, "Home", ok), page(at, 4, "Home-0", true), page(at+5, 7, "Home-1", ok), hop}
		}, "144 rows of sub-results"},
		"parent before a timer and its child": {func(at int, ok bool) []jtl {
			return []jtl{{at: at, elapsed: 12, idle: 50, children: 1, label: "Buy", ok: ok}, page(at+50, 12, "Order", ok), page(at+50, 4, "Order-0", true)}
		}, "48 rows of transaction controllers"},
		"nested parents": {func(at int, ok bool) []jtl {
			return []jtl{{at: at, elapsed: 12, children: 1, label: "Visit", ok: ok}, {at: at, elapsed: 12, children: 1, label: "Buy", ok: ok}, page(at, 12, "Order", ok)}
		}, "96 rows of transaction controllers"},
		"nested parents without children": {func(at int, ok bool) []jtl {
			return []jtl{{at: at, elapsed: 12, children: 2, label: "Buy", ok: ok}, {at: at, elapsed: 12, children: 1, label: "Visit", ok: ok}}
		}, "48 rows of transaction controllers"},
		"parents without children after a login": {func(at int, ok bool) []jtl {
			if at == logStart {
				return []jtl{page(at, 20, "Login", true)}
			}
			return []jtl{{at: at, elapsed: 30, children: 2, label: "Checkout", ok: ok}}
		}, ""},
		"parents without children after a debug sampler": {func(at int, ok bool) []jtl {
			return []jtl{{at: at, label: "Variables", ok: true}, {at: at, elapsed: 30, children: 2, label: "Checkout", ok: ok}}
		}, `("Variables")`},
	} {
		text := eachVisit(func(at int, ok bool) string { return csvRows(c.samples(at, ok)...) })
		t.Run(name, func(t *testing.T) { wantVisits(t, jtlHeader+text, Options{}, c.note) })
		t.Run(name+", no header", func(t *testing.T) { wantVisits(t, text, Options{}, c.note) })
		t.Run(name+", --columns", func(t *testing.T) {
			wantVisits(t, jtlHeader+text, Options{Columns: "start=timeStamp,latency=elapsed:ms,ok=success"}, c.note)
		})
	}
}

// TestJMeterKeepsRequests has rows that resemble sub-results, but are requests.
func TestJMeterKeepsRequests(t *testing.T) {
	text := jtlHeader + eachVisit(func(at int, ok bool) string {
		other := page(at, 5, "Step", ok)
		other.thread = "Users 1-2"
		return csvRows(page(at, 12, "Step", ok), other, page(at+12, 9, "Step-1", ok), page(at+21, 0, "Ping", ok), page(at+21, 0, "Ping", ok))
	})
	if s, notes := analyzeLog(t, text, Options{}); s.Counts.Due != 5*visits || strings.Contains(notes, "left out") {
		t.Errorf("%d requests:\n%s", s.Counts.Due, notes)
	}
}

// TestJMeterWholeSeconds has rows that share their thread and their timestamp, but do not overlap.
func TestJMeterWholeSeconds(t *testing.T) {
	for name, c := range map[string]struct {
		samples  func(at int, ok bool) []jtl
		requests uint64
	}{
		"two pages": {func(at int, ok bool) []jtl {
			return []jtl{page(at, 12, "Cart", true), page(at, 4, "Cart-0", true), page(at, 9, "Pay", ok)}
		}, 2 * visits},
		"parents without children": {func(at int, ok bool) []jtl { return []jtl{{at: at, elapsed: 30, children: 2, label: "Buy", ok: ok}} }, visits},
	} {
		text := jtlHeader + eachVisit(func(at int, ok bool) string { return csvRows(c.samples(at/1000, ok)...) })
		if s, _ := analyzeLog(t, text, Options{}); s.Counts.Due != c.requests || s.Counts.Due-s.Counts.OK != failedVisits {
			t.Errorf("%s: %+v", name, s.Counts)
		}
	}
}

func TestOtherEncodings(t *testing.T) {
	const xmlHead = "<?xml version=\"1.1\" encoding=\"UTF-8\"?>\n<testResults version=\"1.2\">\n"
	status := map[bool]string{true: "OK", false: "KO"}
	gatling := func(head, format string) string {
		return head + eachVisit(func(at int, ok bool) string { return fmt.Sprintf(format, at, at+4, at+12, status[ok]) })
	}
	for name, c := range map[string]struct{ text, note string }{
		"JMeter XML": {xmlHead + eachVisit(func(at int, ok bool) string {
			home := xmlSample(page(at, 12, "Home", ok), xmlSample(page(at, 4, "first hop", true)), xmlSample(page(at+4, 8, "second hop", ok)))
			return xmlSample(jtl{at: at, elapsed: 12, children: 1, label: "Visit", ok: ok}, home) + xmlSample(jtl{at: at + 12, label: "Debug Sampler", ok: true})
		}) + "</testResults>\n", "96 rows of sub-results"},
		"JMeter XML, cut off": {xmlHead + eachVisit(func(at int, ok bool) string { return xmlSample(page(at, 12, "Home", ok)) }) + `<httpSample t="1`, "(line 147)"},
		"JMeter with bars and few columns": {eachVisit(func(at int, ok bool) string {
			return fmt.Sprintf("%d|12|Home|200|Users 1-1|%t|2000|1|1|11|1|0|null\n", at, ok)
		}), ""},
		"JMeter without messages": {"timeStamp\telapsed\tlabel\tthreadName\tsuccess\r\n" + eachVisit(func(at int, ok bool) string {
			return fmt.Sprintf("%d\t12\tHome\tUsers 1-1\t%t\r\n%d\t12\tVisit\tUsers 1-1\t%[2]t\r\n", at, ok, at-2)
		}), "48 rows of transaction controllers"},
		"JMeter in seconds": {"timeStamp,elapsed,label,success\n" + eachVisit(func(at int, ok bool) string {
			return fmt.Sprintf("%d.%03d,12,Home,%t\n", at/1000, at%1000, ok)
		}), ""},
		"Gatling 2.1": {gatling("demo.Shop\tshop\tRUN\t1770000000000\t \t2.0\n", "Shop\t1\tREQUEST\t\torder\t%d\t%[2]d\t%[2]d\t%[3]d\t%s\t\n"), ""},
		"Gatling 3.3": {gatling("RUN\tdemo.Shop\tshop\t1770000000000\t \t3.3.1\n", "REQUEST\t1\t\torder\t%d\t%[3]d\t%s\t \n"), ""},
		"Gatling 3.9 with a redirect": {gatling("ASSERTION\tAAEB\nRUN\tdemo.Shop\tshop\t1770000000000\t \t3.9.5\n",
			"REQUEST\tbuy\torder\t%d\t%d\tOK\t \nREQUEST\tbuy\torder Redirect 1\t%[2]d\t%d\t%s\t \nGROUP\tbuy\t%[1]d\t%[3]d\t12\tOK\n"), "48 rows of redirects"},
	} {
		t.Run(name, func(t *testing.T) { wantVisits(t, c.text, Options{}, c.note) })
	}
}

func TestInvalidRows(t *testing.T) {
	rows := strings.SplitAfter(eachVisit(orders), "\n")
	inserting := func(at int, row string) string {
		return jtlHeader + strings.Join(slices.Insert(slices.Clone(rows), at, row), "")
	}
	for name, c := range map[string]struct{ text, note string }{
		"zero timestamp":       {inserting(9, orders(0, false)), "line 11: the timestamp is 20486 days from"},
		"zero timestamp first": {inserting(0, orders(0, false)), "line 2: the timestamp"},
		"without a header":     {strings.TrimPrefix(inserting(0, orders(0, false)), jtlHeader), "line 1: the timestamp"},
		"wrong year":           {inserting(9, orders(logStart+1e11, true)), "line 11: the timestamp"},
		"repeated header":      {inserting(20, jtlHeader), "repeated header on line 22"},
		"cut-off line":         {inserting(30, "1770000007500,12,Ord\n"), "line 32: 3 cells"},
		"cut-off last line":    {inserting(visits, `1770000012000,12,Order,200,"O`), "(line 50)"},
		"negative latency":     {inserting(3, csvRows(page(logStart+600, -3, "Order", true))), "line 5: the latency -3ms"},
	} {
		t.Run(name, func(t *testing.T) { wantVisits(t, c.text, Options{}, c.note) })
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
		if notes := fmt.Sprint(h.Facts.Elsewhere.Notes); len(h.Samples) != visits || !strings.Contains(notes, "cut off") || !strings.Contains(notes, "(line 50)") {
			t.Errorf("%s: %d requests: %s", name, len(h.Samples), notes)
		}
	}
}

func TestAppendedRuns(t *testing.T) {
	earlier := func(ms int) string {
		return jtlHeader + eachVisit(func(at int, _ bool) string { return orders(at-ms, true) }) + eachVisit(orders)
	}
	const hour = 3_600_000
	hey := "response-time,status-code,offset\n" + eachVisit(func(at int, _ bool) string { return fmt.Sprintf("0.012,200,%g\n", float64(at-logStart)/1000) })
	for name, text := range map[string]string{"eleven days": earlier(11 * 24 * hour), "the same offsets": hey + hey} {
		if _, err := parseString(text, Options{}); err == nil || !strings.Contains(err.Error(), "2 (from line 5") || !strings.Contains(err.Error(), "--run 2") {
			t.Errorf("%s: %v", name, err)
		}
		for run := 1; run <= 2; run++ {
			if s, _ := analyzeLog(t, text, Options{Run: run}); s.Counts.Due != visits {
				t.Errorf("%s: run %d has %d requests", name, run, s.Counts.Due)
			}
		}
	}
	wantVisits(t, earlier(hour), Options{Run: 2}, "only run 2 is analyzed")
	if s, notes := analyzeLog(t, earlier(hour), Options{}); s.Gaps.Count != 1 || s.Gaps.Max > 5250 || len(s.Gaps.Unobserved) != 1 || !strings.Contains(notes, "2 (from line 50, ") {
		t.Errorf("both runs: %+v\n%s", s.Gaps, notes)
	}
	if _, err := parseString(earlier(hour), Options{Run: 3}); err == nil || !strings.Contains(err.Error(), "there is no run 3") {
		t.Errorf("a third run: %v", err)
	}
	// Two load generators that ran at the same time are one run.
	if s, notes := analyzeLog(t, jtlHeader+eachVisit(orders)+jtlHeader+eachVisit(orders), Options{}); s.Counts.Due != 2*visits || !hasOutage(s.Gaps) || strings.Contains(notes, "runs") {
		t.Errorf("two generators: %d requests, %+v\n%s", s.Counts.Due, s.Gaps, notes)
	}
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
	const columns = "start=at,latency=ms:ms,ok=ok,label=url,method=method"
	text := "at,ms,ok,method,url\n" + eachVisit(func(at int, ok bool) string {
		return fmt.Sprintf("%d,5,%t,POST,http://me:secret@shop/orders/%[1]d?token=secret\n%[1]d,5,true,GET,http://shop/orders/%[1]d\n%[1]d,5,true,GET,/home\n", at, ok)
	})
	s, _ := analyzeLog(t, text, Options{Columns: columns})
	if l := s.ByLabel; s.Gaps.Count != 0 || len(l) != 3 || l[0].Label != "POST http://shop/orders/{id}" || !hasOutage(l[0].Gaps) || l[0].Failed != failedVisits || l[1].Gaps.Count+l[2].Gaps.Count != 0 {
		t.Errorf("%d outages, labels %+v", s.Gaps.Count, l)
	}
	wantVisits(t, text, Options{Columns: columns, Labels: []string{"POST *"}}, "96 rows of labels that were not selected")
	wantVisits(t, text, Options{Columns: columns, ExcludeLabels: []string{"/home", "http://shop/orders/1*"}}, "96 rows")
	if _, err := parseString(text, Options{Columns: columns, Labels: []string{"/hom"}}); err == nil || !strings.Contains(err.Error(), `"/home"`) {
		t.Errorf("a misspelled label: %v", err)
	}

	transactions := jtlHeader + eachVisit(func(at int, ok bool) string {
		return csvRows(page(at, 5, "Cart", true), page(at+5, 7, "Pay", ok), jtl{at: at, elapsed: 12, children: 2, label: "Buy", ok: ok})
	})
	wantVisits(t, transactions, Options{Labels: []string{"Buy"}}, "96 rows of labels")
	wantVisits(t, transactions, Options{ExcludeLabels: []string{"Cart"}}, "48 rows of transaction controllers")

	many := "at,ms,ok,method,url\n"
	for i := range 1000 {
		many += fmt.Sprintf("%d,5,true,GET,/users/name%d\n", logStart+10*i, i)
	}
	if s, _ := analyzeLog(t, many, Options{Columns: columns}); len(s.ByLabel) != 201 || s.ByLabel[0].Label != "(other labels)" || s.ByLabel[0].Requests != 800 {
		t.Errorf("%d labels, the first %+v", len(s.ByLabel), s.ByLabel[0])
	}
}

func TestUnrecognizedFiles(t *testing.T) {
	for text, want := range map[string]string{
		"time;took;code\n1;2;3\n":            `a table with the columns "time,took,code"`,
		"12.5|7|200\n13.5|8|200\n":           "a table of 3 columns without a header",
		"Running a 30s test\n":               `text that begins with "Running a 30s test"`,
		`{"ts":1,"took":2}` + "\n":           "JSON",
		"[\n  {\"ts\": 1}\n]\n":              "JSON",
		"<!DOCTYPE html>\n<html>":            "an HTML page",
		"<testsuites/>":                      "XML",
		"0 1 512 0 1770000000 608\n":         "pgbench",
		"\x00\x00\x00\x00\x063.13.1\x00\xff": "Gatling's binary",
		`::1 - - [02/Feb/2026:02:40:00 +0000] "GET / HTTP/1.1" 200 5` + "\n": "the access log of a web server",
	} {
		_, err := parseString(text, Options{})
		if message := fmt.Sprint(err); !strings.Contains(message, want) || !strings.Contains(message, "--columns") || strings.Contains(message, "\n") {
			t.Errorf("%q: %v; want one message with %q", text, err, want)
		}
	}
}
