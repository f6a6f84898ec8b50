package requestlog

import (
	"fmt"
	"regexp"
)

// An aggregate is the output of a load testing tool that has statistics instead of requests.
type aggregate struct {
	pattern string // matches the start of the file
	is      string
	instead string
}

// Error names the tool, and what to record instead.
func (a aggregate) Error() string {
	return fmt.Sprintf("this is %s, which has no individual requests: %s", a.is, a.instead)
}

func aggregates() []aggregate {
	const (
		locust = "write a CSV row with start_time, response_time, exception, request_type and name from a listener of Locust's request event, " +
			"and pass --columns start=start_time,latency=response_time:ms,error=exception,method=request_type,label=name"
		pgbench = "run pgbench with --log and without --aggregate-interval, and pass the files that it writes"
		probe   = "the tool cannot log them, so run nines watch during the test"
	)
	return []aggregate{
		{`(?s)\A\s*\{.*("latencies".*"status_codes"|"status_codes".*"latencies")`, "vegeta's report", "use the output of vegeta encode --to csv"},
		{`(?s)\A\s*\{.*"metrics".*"http_req_duration"`, "k6's summary", "run k6 with --out json=FILE"},
		{`(?i)user count.*requests/s.*failures/s`, "Locust's history of statistics", locust},
		{`(?i)request count.*failure count.*median response time|"num_reqs_per_sec"`, "Locust's summary", locust},
		{`(?im)^\W*method\W+name\W+error\W+occurrences\b`, "Locust's list of failures", locust},
		{`\A\s*(\d{10}( \d+){5,15}(\r?\n|\z))+(\z|[\d ]*\z)`, "pgbench's log of intervals", pgbench},
		{`(?m)^(progress: [\d.]+ s, [\d.]+ tps|number of transactions actually processed:)`, "pgbench's report", pgbench},
		{`(?m)^\[OVERALL\], RunTime|\d sec: \d+ operations;`, "YCSB's report",
			"run YCSB with -p measurementtype=raw -p measurement.raw.output_file=FILE"},
		{`(?m)^\w+ +- Takes\(s\):`, "go-ycsb's report", "run go-ycsb with -p measurementtype=raw -p measurement.output_file=FILE"},
		{`(?m)^summary [+=] +\d+ in |^\W*Label\W+# Samples`, "JMeter's summary", "run JMeter with -l FILE"},
		{`\A\s*Summary:\s+Total:`, "hey's summary", "run hey with -o csv"},
		{`\A\s*Summary:\s+Success rate:`, "oha's summary", "run oha with --output-format csv"},
		{`(?m)^(\[ *\d+s \] thds: |sysbench \d)`, "sysbench's report", probe},
		{`(?m)^Running \S+ test @ `, "wrk's summary", probe},
		{`"vusers\.created"`, "Artillery's report", "run nines watch during the test"},
		{`\APer-Second Benchmark Data|(?m)^ALL STATS\s*$|^\[RUN #\d|"run information"\s*:`, "memtier_benchmark's report", probe},
		{`(?m)^"test","rps"`, "redis-benchmark's summary", probe},
	}
}

// refuseAggregate returns the aggregate that starts with head as an error, or nil.
func refuseAggregate(head []byte) error {
	for _, a := range aggregates() {
		if regexp.MustCompile(a.pattern).Match(head) {
			return a
		}
	}
	return nil
}
