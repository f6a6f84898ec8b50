package history

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/testbed/support/golden"
)

// A k6Log collects the rows of a k6 test, at Unix times in ms.
type k6Log []k6Row

type k6Row struct {
	at, value, status int
	metric, url       string
}

func (l *k6Log) add(metric string, at, value int) {
	*l = append(*l, k6Row{at: at, value: value, metric: metric})
}

func (l *k6Log) response(end, took, status int, url string) {
	*l = append(*l, k6Row{end, took, status, "http_req_duration", url}, k6Row{end, 0, status, "http_req_blocked", url})
}

// ending adds the rows that an iteration has even if it is interrupted.
func (l *k6Log) ending(at, sent, received int) {
	l.add("data_sent", at, sent)
	l.add("data_received", at, received)
}

func (l *k6Log) iteration(start, end int) {
	l.ending(end, 71, 113)
	l.add("iteration_duration", end, end-start)
	l.add("iterations", end, 1)
}

// eachK6Encoding generates a log, and calls check with it as JSON and as CSV.
func eachK6Encoding(t *testing.T, visit func(l *k6Log, at int, ok bool), check func(t *testing.T, text string)) {
	var l k6Log
	eachVisit(func(at int, ok bool) string { visit(&l, at, ok); return "" })
	slices.SortStableFunc(l, func(a, b k6Row) int { return cmp.Compare(a.at, b.at) })
	json, csv := "", "metric_name,timestamp,metric_value,expected_response,method,name,status\n"
	for _, r := range l {
		expected := r.status >= 200 && r.status < 400
		json += fmt.Sprintf(`{"metric":%q,"type":"Point","data":{"time":%q,"value":%d,"tags":{"expected_response":"%t","method":"GET","url":%q,"status":"%d"}}}`+"\n",
			r.metric, time.UnixMilli(int64(r.at)).UTC().Format(time.RFC3339Nano), r.value, expected, r.url, r.status)
		csv += fmt.Sprintf("%s,%d,%d,%t,GET,%s,%d\n", r.metric, r.at, r.value, expected, r.url, r.status)
	}
	t.Run("JSON", func(t *testing.T) { check(t, json) })
	t.Run("CSV", func(t *testing.T) { check(t, csv) })
}

func TestK6Rows(t *testing.T) {
	messages := golden.Open(t)
	status := map[bool]int{true: 200, false: 503}
	timingOut := func(timeout, sleep int) func(*k6Log, int, bool) {
		return func(l *k6Log, at int, ok bool) {
			if ok {
				l.response(at+5, 5, 200, "/")
				l.iteration(at, at+5+sleep)
			} else {
				l.response(at+timeout, 0, 0, "/")
				l.iteration(at, at+timeout+sleep)
			}
		}
	}
	redirecting := func(urls ...string) func(*k6Log, int, bool) {
		return func(l *k6Log, at int, ok bool) {
			last := len(urls) - 1
			for i, url := range urls[:last] {
				l.response(at+3*i+3, 3, 302, url)
			}
			l.response(at+3*last+6, 6, status[ok], urls[last])
			l.iteration(at, at+3*last+6)
		}
	}
	for name, c := range map[string]struct {
		visit func(l *k6Log, at int, ok bool)
		rows  string
	}{
		"redirect":                    {redirecting("/", "/app"), "48"},
		"two redirects":               {redirecting("/", "/login", "/app"), "96"},
		"redirect with a name tag":    {redirecting("home", "home"), "48"},
		"connect timeout":             {timingOut(6000, 0), "20"},
		"connect timeout, with sleep": {timingOut(3000, 400), "20"},
		"redirect that is the result": {func(l *k6Log, at int, ok bool) {
			l.response(at+5, 5, map[bool]int{true: 302, false: 503}[ok], "/short")
			l.iteration(at, at+5)
		}, ""},
		"redirect to an address that times out": {func(l *k6Log, at int, ok bool) {
			if ok {
				redirecting("/", "/app")(l, at, ok)
				return
			}
			l.response(at+3, 3, 302, "/")
			l.response(at+2003, 0, 0, "/app")
			l.iteration(at, at+2003)
		}, "48"},
	} {
		t.Run(name, func(t *testing.T) {
			eachK6Encoding(t, c.visit, func(t *testing.T, text string) {
				checkNotes(t, messages, name, wantVisits(t, text, Options{}), c.rows)
			})
		})
	}
}

// TestK6RedirectBesideOtherRequests has an unrelated request that starts when a redirect ends, in some visits.
func TestK6RedirectBesideOtherRequests(t *testing.T) {
	messages := golden.Open(t)
	eachK6Encoding(t, func(l *k6Log, at int, ok bool) {
		l.response(at+3, 3, 302, "/")
		l.response(at+23, 20, map[bool]int{true: 200, false: 503}[ok], "/app")
		if at%1000 == 750 {
			l.response(at+8, 5, 200, "/health")
		} else {
			l.response(at+105, 5, 200, "/health")
		}
	}, func(t *testing.T, text string) {
		s, _ := analyzeLog(t, text, Options{})
		if l := s.ByLabel; len(l) != 2 || l[0].Label != "/" || !hasOutage(l[0].Gaps) || l[0].Requests != visits || l[1].Failed != 0 {
			t.Errorf("labels %+v", l)
		}
		checkNotes(t, messages, "note", wantVisits(t, text, Options{Labels: []string{"/"}}), "48")
	})
}

// TestK6HangsUntilTheEnd has a server that hangs from 4 s until k6 interrupts the test at 14 s. Two users
// each send a request every 500 ms.
func TestK6HangsUntilTheEnd(t *testing.T) {
	messages := golden.Open(t)
	hanging := func(redirect, interruptions bool) func(*k6Log, int, bool) {
		return func(l *k6Log, at int, _ bool) {
			ms := at - logStart
			if ms%1000 == 0 {
				l.add("vus", at+3000, 2)
			}
			if redirect && ms < 4500 {
				l.response(at+3, 3, 302, "/")
			}
			if ms < 4000 {
				l.response(at+8, 5, 200, "/app")
				l.iteration(at-492, at+8)
			} else if ms < 4500 && interruptions {
				l.ending(logStart+14_000, 71, map[bool]int{true: 40}[redirect])
			}
		}
	}
	for _, redirect := range []bool{false, true} {
		eachK6Encoding(t, hanging(redirect, true), func(t *testing.T, text string) {
			s, notes := analyzeLog(t, text, Options{})
			if o := s.Gaps.List; len(o) != 1 || !o[0].Censored || math.Abs(float64(o[0].Length)-10_000) > 250 || o[0].Lower < 9500 {
				t.Errorf("%+v\n%s", s.Gaps, notes)
			}
			checkNotes(t, messages, fmt.Sprint("redirect: ", redirect), notes, "2")
			later := strings.NewReplacer("T02:", "T03:", ",17700000", ",17700036").Replace(text)
			if first, _ := analyzeLog(t, text+later, Options{Run: 1}); first.Gaps.Max != s.Gaps.Max || first.Facts.Duration != s.Facts.Duration {
				t.Errorf("as the first of two runs: %+v in %v", first.Gaps, first.Facts.Duration)
			}
		})
		eachK6Encoding(t, hanging(redirect, false), func(t *testing.T, text string) {
			s, _ := analyzeLog(t, text, Options{})
			if s.Gaps.Count != 0 || len(s.Gaps.Uncounted) != 1 || s.Gaps.Uncounted[0].Upper < 10_000 || s.Facts.Elsewhere.Log.Missing != 2 {
				t.Errorf("without rows of the interrupted iterations: %+v, %+v", s.Gaps, s.Facts.Elsewhere.Log)
			}
		})
	}
}

// TestK6SilenceIsNoOutage has tests that sent nothing from 12 s until k6 interrupted them at 42 s.
func TestK6SilenceIsNoOutage(t *testing.T) {
	for name, c := range map[string]struct{ interrupted, sent, received, runningBefore int }{
		"asleep before a request": {2, 0, 0, 2},
		"asleep after a request":  {2, 71, 113, 2},
		"one request hung early":  {1, 71, 0, 3},
		"five hung early":         {5, 71, 0, 7},
	} {
		t.Run(name, func(t *testing.T) {
			eachK6Encoding(t, func(l *k6Log, at int, _ bool) {
				l.response(at+5, 5, 200, "/")
				l.iteration(at-495, at+5)
				if l.add("vus", at, c.runningBefore); at > logStart {
					return
				}
				l.add("vus", logStart+41_000, c.interrupted)
				for range c.interrupted {
					l.ending(logStart+42_000, c.sent, c.received)
				}
			}, func(t *testing.T, text string) {
				if s, _ := analyzeLog(t, text, Options{}); s.Gaps.Count != 0 || s.Counts.Due != visits || len(s.Gaps.Unobserved) != 1 {
					t.Errorf("%+v, %+v", s.Counts, s.Gaps)
				}
			})
		})
	}
}

// TestK6OneEndpointHangs has an open loop, in which the second request of the failing visits never ends.
func TestK6OneEndpointHangs(t *testing.T) {
	messages := golden.Open(t)
	eachK6Encoding(t, func(l *k6Log, at int, ok bool) {
		if l.response(at+5, 5, 200, "/home"); ok {
			l.response(at+9, 4, 200, "/orders")
			l.iteration(at, at+9)
		} else {
			l.ending(logStart+12_000, 71, 40)
		}
	}, func(t *testing.T, text string) {
		s, notes := analyzeLog(t, text, Options{})
		if s.Gaps.Count != 0 || s.Facts.Elsewhere.Log.Missing != failedVisits {
			t.Errorf("%+v\n%s", s.Gaps, notes)
		}
		checkNotes(t, messages, "note", notes, "20")
		if s, _ := analyzeLog(t, text, Options{Labels: []string{"/orders"}}); s.Gaps.Count != 0 || len(s.Gaps.Unobserved) != 1 {
			t.Errorf("the label that hung: %+v", s.Gaps)
		}
	})
}

// TestK6InterruptsBusyUsers has 20 healthy users, whose requests are in flight when the test ends.
func TestK6InterruptsBusyUsers(t *testing.T) {
	for _, unit := range []int{1, 1000} {
		text := "metric_name,timestamp,metric_value,status\n"
		for at := logStart; at < logStart+3000; at += 5 {
			text += fmt.Sprintf("http_req_duration,%d,100,200\niteration_duration,%[1]d,100,\n", at/unit)
		}
		text += strings.Repeat(fmt.Sprintf("data_sent,%d,71,\ndata_received,%[1]d,0,\n", (logStart+3000)/unit), 20)
		if s, notes := analyzeLog(t, text, Options{}); s.Facts.Elsewhere.Log.Missing != 0 || s.Counts.OK != s.Counts.Due {
			t.Errorf("timestamps in units of %d ms: %s", unit, notes)
		}
	}
}

// TestK6EndsInSleep has iterations that sleep for 5 s, in which the test ends or interrupts them.
func TestK6EndsInSleep(t *testing.T) {
	for _, end := range []int{logStart + 12_000, logStart + 14_000, logStart + 20_000} {
		eachK6Encoding(t, func(l *k6Log, at int, _ bool) {
			l.response(at+5, 5, 200, "/")
			if l.add("vus", min(at+5000, end), 20); at+5005 < end {
				l.iteration(at, at+5005)
			} else {
				l.ending(end, 71, 113)
			}
		}, func(t *testing.T, text string) {
			if s, _ := analyzeLog(t, text, Options{}); s.Counts.OK != visits || s.Counts.Due != visits || s.Gaps.Count+len(s.Gaps.Uncounted) != 0 {
				t.Errorf("%+v, %+v", s.Counts, s.Gaps)
			}
		})
	}
}
