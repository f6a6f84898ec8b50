package history

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/analysis"
)

func TestSetupAndTeardownAreNotLoad(t *testing.T) {
	k6 := func(at, took int, ok bool, scenario, group string) string {
		return fmt.Sprintf("http_req_duration,%d,%d,%t,%s,%s\n", at+took, took, ok, scenario, group)
	}
	wantVisits(t, "metric_name,timestamp,metric_value,expected_response,scenario,group\n"+
		k6(logStart-5000, 50, true, "", "::setup")+k6(logStart-4500, 4000, true, "", "::setup::seed")+
		eachVisit(func(at int, ok bool) string { return k6(at, 5, ok, "default", "::setup") })+ // a group of the script
		k6(logStart+15_000, 2000, false, "", "::teardown"), Options{})

	const header = "timeStamp,elapsed,label,responseMessage,threadName,success\n"
	jmeter := func(at, took int, ok bool, group string) string {
		return fmt.Sprintf("%d,%d,home,OK,%s 1-1,%t\n", at, took, group, ok)
	}
	load := func(group string) string {
		return eachVisit(func(at int, ok bool) string { return jmeter(at, 5, ok, group) })
	}
	wantVisits(t, header+jmeter(logStart-5000, 4000, true, "setUp Thread Group")+load("Users")+
		jmeter(logStart+15_000, 2000, false, "host-tearDown Thread Group"), Options{})
	wantVisits(t, header+load("setUp Thread Group"), Options{})
}

// heldBack returns the rows of one client that means to send every 10 ms. The service stalls from 4 s to 7 s, and the
// client then catches up. Times are Unix times in ms.
func heldBack(row func(due, start, end int) string) string {
	var text strings.Builder
	end := 0
	for due := 0; due < 12_000; due += 10 {
		start := max(due, end)
		if end = start + 2; due == 4000 {
			end = 7000
		}
		text.WriteString(row(logStart+due, logStart+start, logStart+end))
	}
	return text.String()
}

func TestEveryFormatCorrectsOrReportsOmission(t *testing.T) {
	fromStart := func(format string) string {
		return heldBack(func(_, start, end int) string { return fmt.Sprintf(format+"\n", start, end-start) })
	}
	fromEnd := func(format string) string {
		return heldBack(func(_, start, end int) string { return fmt.Sprintf(format+"\n", end, end-start) })
	}
	pgbench := func(due, start, end int) string {
		return fmt.Sprintf("0 %d %d 0 %d %d %d\n", end-logStart, 1000*(end-due), end/1000, end%1000*1000, 1000*(start-due))
	}
	const title = " latency raw data: op, timestamp(ms), latency(us)\n"
	ycsb := "READ" + title + fromEnd("READ,%d,%d000")
	intended := "Intended-READ" + title + heldBack(func(due, _, end int) string { return fmt.Sprintf("Intended-READ,%d,%d000\n", end, end-due) })
	offsets := heldBack(func(_, start, end int) string {
		return fmt.Sprintf("%.3f,%.3f,200\n", float64(start-logStart)/1000, float64(end-start)/1000)
	})
	table := heldBack(func(due, start, end int) string { return fmt.Sprintf("%d,%d,%d,%d,200\n", due, start, end, end-start) })
	for name, c := range map[string]struct {
		text, columns string
		corrected     bool
	}{
		"k6":      {text: "metric_name,timestamp,metric_value,status\n" + fromEnd("http_req_duration,%d,%d,200")},
		"vegeta":  {text: fromStart("%d000000,200,%d000000,0,2,,,,0")},
		"JMeter":  {text: "timeStamp,elapsed,label,success\n" + fromStart("%d,%d,a,true")},
		"Gatling": {text: heldBack(func(_, start, end int) string { return fmt.Sprintf("REQUEST\t\tr\t%d\t%d\tOK\t \n", start, end) })},
		"hey":     {text: "offset,response-time,status-code\n" + offsets},
		"oha":     {text: "request-start,request-duration,status\n" + offsets},
		"go-ycsb": {text: "operation,timestamp_us,latency_us\n" + fromStart("READ,%d000,%d000")},
		"YCSB":    {text: ycsb},
		"pgbench": {text: heldBack(func(_, start, end int) string { return pgbench(start, start, end) })},
		"CSV":     {text: table, columns: "start=2,end=3,status=5"},

		"YCSB, intended last":  {text: ycsb + intended, corrected: true},
		"YCSB, intended first": {text: intended + ycsb, corrected: true},
		"pgbench --rate":       {text: heldBack(pgbench), corrected: true},
		"CSV, due and start":   {text: table, columns: "due=1,start=2,end=3,status=5", corrected: true},
		"CSV, due and end":     {text: table, columns: "due=1,end=3,latency=4:ms,status=5", corrected: true},
	} {
		s, _ := analyzeLog(t, c.text, Options{Columns: c.columns})
		warned := slices.ContainsFunc(s.Gates, func(g analysis.Gate) bool { return g.Name == "coordinated omission" && g.Warn })
		if warned == c.corrected || s.Response.P99 > 2800 != c.corrected || s.Service.P99 != 2 {
			t.Errorf("%s: warned: %t, p99 latency %v, p99 service time %v", name, warned, s.Response.P99, s.Service.P99)
		}
		if s.Counts.Due != 1200 || s.Gaps.Count != 1 || s.Facts.Duration != 12*time.Second {
			t.Errorf("%s: %+v in %v, outages %+v", name, s.Counts, s.Facts.Duration, s.Gaps)
		}
	}
}
