package history

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"nines/testbed/support/golden"
)

const k6CheckHeader = "metric_name,timestamp,metric_value,check,status\n"

func k6Response(end, status int) string {
	return fmt.Sprintf("http_req_duration,%d,5,,%d\n", end, status)
}

func k6CheckRow(at int, name string, passed bool) string {
	return fmt.Sprintf("checks,%d,%d,%s,\n", at, map[bool]int{true: 1}[passed], name)
}

func TestK6FailedChecks(t *testing.T) {
	status := map[bool]int{true: 200, false: 503}
	for name, visit := range map[string]func(at int, ok bool) string{
		"a wrong body": func(at int, ok bool) string { return k6Response(at+5, 200) + k6CheckRow(at+5, "body", ok) },
		"two checks": func(at int, ok bool) string {
			return k6Response(at+5, 200) + k6CheckRow(at+5, "body", ok) + k6CheckRow(at+5, "status", true) + k6CheckRow(at+6, "size", ok)
		},
		"a check of each item": func(at int, ok bool) string {
			return k6Response(at+5, 200) + strings.Repeat(k6CheckRow(at+5, "item", ok), 3)
		},
		"a request that failed anyway": func(at int, ok bool) string {
			return k6Response(at+5, status[ok]) + k6CheckRow(at+5, "status", ok) + k6CheckRow(at+5, "body", ok)
		},
	} {
		t.Run(name, func(t *testing.T) { wantVisits(t, k6CheckHeader+eachVisit(visit), Options{}) })
	}
}

func TestK6ChecksOfConcurrentUsers(t *testing.T) {
	status := map[bool]int{true: 200, false: 503}
	for name, c := range map[string]struct {
		visit  func(at int, ok bool) string
		failed uint64
	}{
		"both fail the check": {func(at int, ok bool) string {
			return k6Response(at+5, 200) + k6Response(at+6, 200) + k6CheckRow(at+6, "body", ok) + k6CheckRow(at+7, "body", ok)
		}, 2 * failedVisits},
		"a success precedes the check of a failure": {func(at int, ok bool) string {
			return k6Response(at+5, status[ok]) + k6Response(at+6, 200) + k6CheckRow(at+6, "status", ok) + k6CheckRow(at+7, "status", true)
		}, failedVisits},
	} {
		if s, _ := analyzeLog(t, k6CheckHeader+eachVisit(c.visit), Options{}); s.Counts.Due-s.Counts.OK != c.failed {
			t.Errorf("%s: %+v", name, s.Counts)
		}
	}
}

func TestK6ChecksThatFailNoRequest(t *testing.T) {
	messages := golden.Open(t)
	text := k6CheckHeader + k6CheckRow(logStart, "socket", false) + eachVisit(func(at int, ok bool) string {
		return k6Response(at+5, 200) + k6CheckRow(at+5, "is fast", ok)
	})
	s, notes := analyzeLog(t, text, Options{ExcludeLabels: []string{"check:is *"}})
	if s.Counts.OK != visits || s.Facts.Elsewhere.Log.FailedChecks != 1 {
		t.Errorf("%+v of %+v", s.Counts, s.Facts.Elsewhere.Log)
	}
	messages.Check(t, "notes", notes)
}

// The user's columns do not hide what a known format says about its failures.
func TestColumnsOfAKnownLog(t *testing.T) {
	hey := "response-time,status-code,offset\n" + eachVisit(func(at int, ok bool) string {
		return fmt.Sprintf("0.012,%d,%g\n", map[bool]int{true: 200, false: 503}[ok], float64(at-logStart)/1000)
	})
	for _, columns := range []string{
		"start=offset:s,latency=response-time:s", "start=3:s,latency=1:s", "start=offset:s,latency=response-time:s,status=status-code",
	} {
		wantVisits(t, hey, Options{Columns: columns})
		if !mustParse(t, hey, Options{Columns: columns}).Facts.OmitsFailures() {
			t.Errorf("with %s, hey's log is taken to have all failures", columns)
		}
	}
	jmeter := "timeStamp,elapsed,label,success\n" + eachVisit(func(at int, ok bool) string { return fmt.Sprintf("%d,12,a,%t\n", at+12, ok) })
	wantVisits(t, jmeter, Options{Columns: "end=timeStamp,latency=elapsed:ms"})
}

func TestDefaultsOfALogAreRecorded(t *testing.T) {
	const hey = "response-time,status-code,offset\n0.012,200,0\n"
	for _, opts := range []Options{{}, {Deadline: DefaultDeadline}, {Period: time.Second}} {
		s, notes := analyzeLog(t, hey, opts)
		log := s.Facts.Elsewhere.Log
		if log.DefaultDeadline != (opts.Deadline == 0) || log.DefaultPeriod != (opts.Period == 0) || s.Facts.Deadline != DefaultDeadline {
			t.Errorf("%+v: %+v", opts, log)
		}
		warned := false
		for _, g := range s.Gates {
			warned = warned || g.Warn && strings.Contains(g.Do, "--period")
		}
		if warned != log.DefaultPeriod || strings.Contains(notes, "--period") != warned || strings.Contains(notes, "--deadline") != log.DefaultDeadline {
			t.Errorf("%+v: warned: %t, notes:\n%s", opts, warned, notes)
		}
	}
}
