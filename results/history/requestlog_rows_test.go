package history

import (
	"cmp"
	"fmt"
	"math"
	"strings"
	"testing"

	"nines/analysis"
	"nines/testbed/support/golden"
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

// wantVisits checks that each visit counts as one request, and returns the notes.
func wantVisits(t *testing.T, text string, opts Options) string {
	t.Helper()
	s, notes := analyzeLog(t, text, opts)
	if c := s.Counts; c.Due != visits || c.Due-c.OK != failedVisits || !hasOutage(s.Gaps) || len(s.Gaps.Unobserved) > 0 {
		t.Errorf("%d of %d requests failed, outages %+v", c.Due-c.OK, c.Due, s.Gaps)
	}
	return notes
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
	messages := golden.Open(t)
	for name, c := range map[string]struct {
		samples func(at int, ok bool) []jtl
		values  string
	}{
		"redirect": {func(at int, ok bool) []jtl {
			return []jtl{page(at, 12, "Home", ok), page(at, 4, "Home-0", true), page(at+4, 8, "Home-1", ok)}
		}, "96"},
		"nested resources within a millisecond": {func(at int, ok bool) []jtl {
			return []jtl{page(at, 0, "Home", ok), page(at, 0, "Home-0", true), page(at, 0, "Home-1", ok), page(at, 0, "Home-1-0", true)}
		}, "144"},
		"sub-results named by URL": {func(at int, ok bool) []jtl {
			return []jtl{page(at, 12, "Home", ok), page(at, 4, "http://shop.example/", true), page(at+5, 3, "http://shop.example/a.css", true)}
		}, "96"},
		"debug sampler": {func(at int, ok bool) []jtl {
			return []jtl{page(at, 12, "Order", ok), {at: at + 12, label: "Debug Sampler", ok: true}}
		}, `"Debug Sampler" 48`},
		"script that sleeps": {func(at int, ok bool) []jtl {
			return []jtl{page(at, 12, "Order", ok), {at: at + 12, elapsed: 200, label: "Think", ok: true}}
		}, `"Think"`},
		"script that calls a service": {func(at int, ok bool) []jtl {
			return []jtl{{at: at, elapsed: 12, label: "Publish", ok: ok}}
		}, ""},
		"transaction after its child": {func(at int, ok bool) []jtl {
			return []jtl{page(at, 12, "Order", ok), {at: at, elapsed: 12, children: 1, label: "Buy", ok: ok}}
		}, "48"},
		"transaction with a negative time": {func(at int, ok bool) []jtl {
			return []jtl{page(at, 12, "Order", ok), {at: at, elapsed: -3, children: 1, label: "Buy", ok: ok}}
		}, "48"},
		"parent with a negative time": {func(at int, ok bool) []jtl {
			return []jtl{{at: at, elapsed: -3, children: 1, label: "Buy", ok: ok}, page(at, 12, "Order", ok)}
		}, "48"},
		"parent within a millisecond": {func(at int, ok bool) []jtl {
			return []jtl{{at: at, children: 1, label: "Buy", ok: ok}, page(at, 0, "Order", ok)}
		}, "48"},
		"transaction of only a debug sampler": {func(at int, ok bool) []jtl {
			late := min(1, at%1000) // it usually starts in the millisecond after the transaction
			return []jtl{page(at, 12, "Order", ok), {at: at + 12 + late, label: "Variables", ok: true}, {at: at + 12, elapsed: 1, children: 1, label: "Log", ok: true}}
		}, "48"},
		"transaction of only a pause": {func(at int, ok bool) []jtl {
			return []jtl{page(at, 12, "Order", ok), {at: at + 12, elapsed: 200, children: -1, label: "Think", ok: true}}
		}, "48"},
		"redirect of a resource that is downloaded in parallel": {func(at int, ok bool) []jtl {
			hop := page(at+5, 2, "Home-1-0", true)
			hop.thread = "ResDownload-Thread-4"
			return []jtl{page(at, 12, "Home", ok), page(at, 4, "Home-0", true), page(at+5, 7, "Home-1", ok), hop}
		}, "144"},
		"parent before a timer and its child": {func(at int, ok bool) []jtl {
			return []jtl{{at: at, elapsed: 12, idle: 50, children: 1, label: "Buy", ok: ok}, page(at+50, 12, "Order", ok), page(at+50, 4, "Order-0", true)}
		}, "48"},
		"nested parents": {func(at int, ok bool) []jtl {
			return []jtl{{at: at, elapsed: 12, children: 1, label: "Visit", ok: ok}, {at: at, elapsed: 12, children: 1, label: "Buy", ok: ok}, page(at, 12, "Order", ok)}
		}, "96"},
		"nested parents without children": {func(at int, ok bool) []jtl {
			return []jtl{{at: at, elapsed: 12, children: 2, label: "Buy", ok: ok}, {at: at, elapsed: 12, children: 1, label: "Visit", ok: ok}}
		}, "48"},
		"parents without children after a login": {func(at int, ok bool) []jtl {
			if at == logStart {
				return []jtl{page(at, 20, "Login", true)}
			}
			return []jtl{{at: at, elapsed: 30, children: 2, label: "Checkout", ok: ok}}
		}, ""},
		"parents without children after a debug sampler": {func(at int, ok bool) []jtl {
			return []jtl{{at: at, label: "Variables", ok: true}, {at: at, elapsed: 30, children: 2, label: "Checkout", ok: ok}}
		}, `"Variables"`},
	} {
		text := eachVisit(func(at int, ok bool) string { return csvRows(c.samples(at, ok)...) })
		check := func(text string, opts Options) func(*testing.T) {
			return func(t *testing.T) { checkNotes(t, messages, name, wantVisits(t, text, opts), c.values) }
		}
		t.Run(name, check(jtlHeader+text, Options{}))
		t.Run(name+", no header", check(text, Options{}))
		t.Run(name+", --columns", check(jtlHeader+text, Options{Columns: "start=timeStamp,latency=elapsed:ms,ok=success"}))
	}
}

// TestJMeterKeepsRequests has rows that resemble sub-results, but are requests.
func TestJMeterKeepsRequests(t *testing.T) {
	messages := golden.Open(t)
	text := jtlHeader + eachVisit(func(at int, ok bool) string {
		other := page(at, 5, "Step", ok)
		other.thread = "Users 1-2"
		return csvRows(page(at, 12, "Step", ok), other, page(at+12, 9, "Step-1", ok), page(at+21, 0, "Ping", ok), page(at+21, 0, "Ping", ok))
	})
	s, notes := analyzeLog(t, text, Options{})
	if s.Counts.Due != 5*visits {
		t.Errorf("%d requests:\n%s", s.Counts.Due, notes)
	}
	messages.Check(t, "notes", notes)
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
	messages := golden.Open(t)
	const xmlHead = "<?xml version=\"1.1\" encoding=\"UTF-8\"?>\n<testResults version=\"1.2\">\n"
	status := map[bool]string{true: "OK", false: "KO"}
	gatling := func(head, format string) string {
		return head + eachVisit(func(at int, ok bool) string { return fmt.Sprintf(format, at, at+4, at+12, status[ok]) })
	}
	for name, c := range map[string]struct{ text, values string }{
		"JMeter XML": {xmlHead + eachVisit(func(at int, ok bool) string {
			home := xmlSample(page(at, 12, "Home", ok), xmlSample(page(at, 4, "first hop", true)), xmlSample(page(at+4, 8, "second hop", ok)))
			return xmlSample(jtl{at: at, elapsed: 12, children: 1, label: "Visit", ok: ok}, home) + xmlSample(jtl{at: at + 12, label: "Debug Sampler", ok: true})
		}) + "</testResults>\n", "96"},
		"JMeter XML, cut off": {xmlHead + eachVisit(func(at int, ok bool) string { return xmlSample(page(at, 12, "Home", ok)) }) + `<httpSample t="1`, "147"},
		"JMeter with bars and few columns": {eachVisit(func(at int, ok bool) string {
			return fmt.Sprintf("%d|12|Home|200|Users 1-1|%t|2000|1|1|11|1|0|null\n", at, ok)
		}), ""},
		"JMeter without messages": {"timeStamp\telapsed\tlabel\tthreadName\tsuccess\r\n" + eachVisit(func(at int, ok bool) string {
			return fmt.Sprintf("%d\t12\tHome\tUsers 1-1\t%t\r\n%d\t12\tVisit\tUsers 1-1\t%[2]t\r\n", at, ok, at-2)
		}), "48"},
		"JMeter in seconds": {"timeStamp,elapsed,label,success\n" + eachVisit(func(at int, ok bool) string {
			return fmt.Sprintf("%d.%03d,12,Home,%t\n", at/1000, at%1000, ok)
		}), ""},
		"Gatling 2.1": {gatling("demo.Shop\tshop\tRUN\t1770000000000\t \t2.0\n", "Shop\t1\tREQUEST\t\torder\t%d\t%[2]d\t%[2]d\t%[3]d\t%s\t\n"), ""},
		"Gatling 3.3": {gatling("RUN\tdemo.Shop\tshop\t1770000000000\t \t3.3.1\n", "REQUEST\t1\t\torder\t%d\t%[3]d\t%s\t \n"), ""},
		"Gatling 3.9 with a redirect": {gatling("ASSERTION\tAAEB\nRUN\tdemo.Shop\tshop\t1770000000000\t \t3.9.5\n",
			"REQUEST\tbuy\torder\t%d\t%d\tOK\t \nREQUEST\tbuy\torder Redirect 1\t%[2]d\t%d\t%s\t \nGROUP\tbuy\t%[1]d\t%[3]d\t12\tOK\n"), "48"},
	} {
		t.Run(name, func(t *testing.T) { checkNotes(t, messages, name, wantVisits(t, c.text, Options{}), c.values) })
	}
}
