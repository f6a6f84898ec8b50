package history

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"nines/analysis"
	"nines/bench"
	"nines/testbed/support/golden"
)

// logSamples holds the same two requests in each log format: one that succeeds after 20 ms, and one that
// starts 250 ms later and fails after 5 ms.
var logSamples = []struct{ name, columns, text string }{
	{"k6-csv", "", `metric_name,timestamp,metric_value,expected_response,method,status
http_reqs,1800000000020,1,true,GET,200
http_req_duration,1800000000020,15,true,GET,200
http_req_blocked,1800000000020,5,true,GET,200
http_req_duration,1800000000255,5,false,GET,503
http_req_blo`},
	{"k6-json", "", `{"type":"Metric","data":{"name":"http_req_duration","type":"trend"},"metric":"http_req_duration"}
{"metric":"http_req_duration","type":"Point","data":{"time":"2027-01-15T09:00:00.02+01:00","value":20,"tags":{"status":"302"}}}
{"metric":"http_req_duration","type":"Point","data":{"time":"2027-01-15T08:00:00.255Z","value":5,"tags":{"status":"0"}}}
{"metric":"http_req_duration","type":"Po`},
	{"vegeta-csv", "", "1800000000000000000,200,20000000,0,2,,b2s=,,0\r\n1800000000250000000,0,5000000,0,0,\"Get \"\"x\"\": EOF; again\",,,1\r\n"},
	{"vegeta-json", "", `{"code":200,"timestamp":"2027-01-15T08:00:00Z","latency":20000000,"error":""}
{"code":0,"timestamp":"2027-01-15T08:00:00.25Z","latency":5000000,"error":"EOF"}`},
	{"jmeter-csv", "", `timeStamp,elapsed,label,responseCode,responseMessage,threadName,dataType,success,Latency
1800000000000,20,home,200,OK,Group 1-1,text,true,3
1800000000000,20,visit,200,"Number of samples in transaction : 1, number of failing samples : 0",Group 1-1,,true,3
1800000000250,5,home,200,OK,Group 1-2,text,false,3
`},
	{"jmeter-csv", "", "1800000000000,20,home,200,OK,T 1-1,text,true,,10\n1800000000250,5,home,Non HTTP response code,x,T 1-1,text,false,,10\n"},
	{"jmeter-csv", "", "timeStamp;elapsed;label;success\n2027/01/15 08:00:00.000;20;a;TRUE\n2027/01/15 08:00:00.250;5;a;FALSE\n"},
	{"jmeter-xml", "", `<testResults><httpSample t="20" ts="1800000000000" s="true"><httpSample t="9" ts="1800000000000" s="true"/></httpSample>
<httpSample t="5" ts="1800000000250" s="false"/></testResults>`},
	{"gatling-log", "", "RUN\ta\tb\t1800000000000\t \t3.9.5\nUSER\ts\tSTART\t1800000000000\nREQUEST\t\tr\t1800000000000\t1800000000009\tOK\t \n" +
		"REQUEST\t\tr Redirect 1\t1800000000010\t1800000000020\tOK\t \nREQUEST\t\tr\t1800000000250\t1800000000255\tKO\tx\nREQUEST\t\tr\t18"},
	{"hey-csv", "", "response-time,DNS+dialup,DNS,Request-write,Response-delay,Response-read,status-code,offset\n0.0200,0,0,0,0,0,200,0.0000\n0.0050,0,0,0,0,0,503,0.2500\n"},
	{"oha-csv", "", "request-start,DNS,DNS+dialup,Response-delay,request-duration,bytes,status\n0,0,0,0,0.02,2,200\n0.25,0,0,0,0.005,2,500\n"},
	{"csv", "start=Time,latency=Took (ms),status=code", "My test\nTime;Took (ms);code\n1800000000,0;20,0;200 OK\n1800000000,25;5;timeout\n"},
	{"csv", "end=at:ms,latency=took,error=err", "at,took,err\n20,20ms,\n255,0.005s,refused\n"},
	{"csv", "start=1:us,end=3:us,ok=2:done", "from\tresult\tto\n0\tDONE\t20000\n250000\taborted\t255000\n"},
	{"ycsb-raw", "", "READ latency raw data: op, timestamp(ms), latency(us)\nREAD,1800000000020,20000\n" +
		"INSERT-FAILED latency raw data: op, timestamp(ms), latency(us)\nINSERT-FAILED,1800000000255,5000\nINSERT-FAILED,18"},
	{"go-ycsb-csv", "", "operation,timestamp_us,latency_us\nREAD,1800000000000000,20000\nTOTAL,1800000000000000,20000\nMY COMMIT_ERROR,1800000000250000,5000\n"},
}

func TestLogFormats(t *testing.T) {
	messages := golden.Open(t)
	const ms = time.Millisecond
	for i, c := range logSamples {
		h, err := parseString(c.text, Options{Columns: c.columns})
		if err != nil {
			t.Errorf("%s: %v", c.name, err)
			continue
		}
		var got []string
		for _, s := range h.Samples {
			got = append(got, fmt.Sprint(s.Due, s.Done, s.Outcome == bench.OK))
		}
		e := h.Facts.Elsewhere
		if strings.Join(got, "; ") != "0s 20ms true; 250ms 255ms false" || e.Format != c.name || h.Facts.Duration != 300*ms || h.Facts.Offered != 2 {
			t.Errorf("%s: read as %s over %v: %q", c.name, e.Format, h.Facts.Duration, got)
		}
		messages.Check(t, fmt.Sprintf("%02d %s", i, c.name), notesText(h))
	}
}

func TestLogErrors(t *testing.T) {
	messages := golden.Open(t)
	const log, mapping = "at,took,code\n1800000000,5,200\n", "start=at,latency=took:ms,status=code"
	for _, c := range []struct{ text, columns, mentions string }{
		{log, "", ""},
		{log, "start=at,status=code", ""},
		{log, "start=at,latncy=took", "latency"},
		{log, "start=at,latency", ""},
		{log, "start=1,latency=took", ""},
		{log, "start=1,latency=2:ms,status=9", ""},
		{log, "start=at,latency=took:ms,status=cod", "code"},
		{log, "start=at,latency=took,status=code", "h:2 took"},
		{log, "start=at,latency=took:ms,ok=code", ""},
		{log + "1800000001,-5,200\n", mapping, "h:3"},
		{"at,took,code\n12,5,200\n", mapping, ""},
		{"at,took,code\n1.8E+12,5,200\n", mapping, ""},
		{"at,took,code\n", mapping, ""},
		{"metric_name,timestamp,metric_value\nvus,1800000000,1\n", "", ""},
		{logSamples[3].text + "\n{\n\n", "", "h:3"},
		{`{"code":200,"timestamp":"0001-01-01T00:00:00Z","latency":1}`, "", "h:1"},
		{`<?xml version="1.0"?>` + "\n<testResults>", "", ""},
		{"<testResults>\n<sample t=\"1\"/>", "", "h:2"},
		{"0 1 512 0 1770000000 608\n0 2 512 0 1770000000 1000000\n0 3 -5 0 1770000001 0\n0 4\n", "", "h:2 h:3 h:4"},
		{"operation,timestamp_us,latency_us\nREAD,1.8E+15,5\nREAD,1800000000000000,x\nREAD,5\n", "", "h:2 h:3 h:4"},
		{`{"latencies":{},"status_codes":{}}`, "", ""},
		{"{\n\"metrics\": {\"http_req_duration\": {}}}", "", ""},
	} {
		_, err := parseString(c.text, Options{Columns: c.columns})
		golden.Error(t, messages, fmt.Sprintf("%q with %q", c.text, c.columns), err, c.mentions)
	}
	_, err := parseString(log, Options{Columns: mapping, Check: Strict})
	messages.Error(t, "a check of a log", err)
}

// FuzzRequestLog checks that any log is either refused or can be analyzed.
func FuzzRequestLog(f *testing.F) {
	for _, c := range logSamples {
		f.Add(c.text, c.columns)
		f.Add(c.text+"\n"+c.text[strings.IndexByte(c.text, '\n')+1:], c.columns)
	}
	f.Add(`metric_name,timestamp,metric_value,name,status
http_req_duration,1800000000003,3,/,302
http_req_duration,1800000000009,6,/app,200
iteration_duration,1800000000009,9,,
http_req_duration,1800000000900,0,/,0
iteration_duration,1800000000900,600,,
vus,1800000009000,1,,
data_sent,1800000009000,71,,
data_received,1800000009000,0,,
`, "")
	f.Add("0 1 600 0 1800000000 608 100\n1 1 skipped 1 1800000000 1008 0\n0 0 failed 0 1800000002 8 0\n", "")
	f.Add(k6CheckHeader+k6Response(logStart, 200)+k6Response(logStart, 503)+strings.Repeat(k6CheckRow(logStart, "a", false), 3), "")
	f.Fuzz(func(t *testing.T, text, columns string) {
		h, err := parseString(text, Options{Columns: columns, Period: time.Second})
		if err != nil {
			return
		}
		s := analysis.Analyze(analysis.Input{Facts: h.Facts, Samples: h.Samples, Txns: h.Txns}, analysis.Options{})
		for _, o := range s.Gaps.List {
			if o.Length < 0 {
				t.Fatalf("outage %+v", o)
			}
		}
	})
}

// FuzzLogOptions checks that any window and any names of reads and writes are either refused or can be analyzed.
func FuzzLogOptions(f *testing.F) {
	f.Add("1s", "2027-01-15T08:00:03Z", "*", "p?t")
	f.Add("1ms", "", "peek", "P*")
	f.Fuzz(func(t *testing.T, from, to, reads, writes string) {
		const log = "1800000000000,3,PUT\n1800000001500,3,Peek\n1800000002500,3,\n"
		h, err := parseString(log, Options{Columns: "start=1,latency=2:ms,method=3", From: from, To: to, Reads: strings.Fields(reads), Writes: strings.Fields(writes)})
		if err != nil {
			return
		}
		if s := analysis.Analyze(analysis.Input{Facts: h.Facts, Samples: h.Samples}, analysis.Options{}); s.Counts.Due != h.Facts.Offered {
			t.Errorf("%d of %d requests are counted", s.Counts.Due, h.Facts.Offered)
		}
	})
}
