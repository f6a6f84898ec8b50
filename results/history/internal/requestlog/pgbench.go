package requestlog

import (
	"bufio"
	"bytes"
	"fmt"
	"slices"
	"strconv"
	"time"

	"nines/bench"
	"nines/internal/humanize"
	"nines/internal/table"
	"nines/results"
)

// Pgbench is the name of the format that pgbench writes with --log.
const Pgbench = "pgbench-log"

// The fields of a line of pgbench's log.
const (
	pgbenchClient = iota
	pgbenchNumber
	pgbenchLatency // in microseconds, or a word for a transaction that did not commit
	pgbenchScript
	pgbenchSecond // of the end
	pgbenchMicros
	pgbenchLag // only with --rate
	pgbenchRetries
)

// pgbenchLine matches a whole line. The aggregated log has no Unix time in its fifth field.
const pgbenchLine = `(?m)^ *\d{1,6}[ \t]+\d+[ \t]+\w+[ \t]+\d+[ \t]+\d{10}([ \t]+\d+){1,3}\s*$`

func pgbench() *Format {
	return &Format{
		Name: Pgbench, read: (*Log).readPgbench, exitsOnFailure: true,
		facts: results.RequestLog{StampsEnd: true, OmitsFailures: true},
		notes: []string{
			"with --rate, pgbench measures latency from the scheduled start; without it, " + closedLoopEffect,
			"pgbench logs no transaction whose connection failed, and that client then stops for good: " + omissionEffect,
		},
	}
}

// pgbenchOutcome returns the outcome that a word in place of a latency stands for.
func pgbenchOutcome(word []byte) (outcome bench.Outcome, ok bool) {
	switch string(word) {
	case "skipped":
		return bench.Dropped, true
	case "failed", "serialization", "deadlock", "other":
		return outcomeOf(false), true
	}
	return outcome, false
}

// A pgbenchReader reads one file, which can be the concatenation of several threads and runs.
type pgbenchReader struct {
	*Log
	fields   [][]byte
	numbers  map[uint32]int64 // each client's latest transaction in the current run
	previous time.Duration    // the end of the latest transaction
	jumps    int              // transactions whose number is not the next one of their client
}

func (l *Log) readPgbench(in *bufio.Reader) error {
	p := pgbenchReader{Log: l, numbers: map[uint32]int64{}}
	err := l.eachLine(in, p.readLine)
	if p.jumps > l.book.Skipped() {
		l.note("the transaction numbers have gaps, as with --sampling-rate: the request count and the throughput cover only the logged transactions")
	}
	return err
}

func (p *pgbenchReader) readLine(line int, text []byte, unterminated bool) error {
	p.fields = slices.AppendSeq(p.fields[:0], bytes.FieldsSeq(text))
	r, number, err := p.parse()
	switch {
	case unterminated && (err != nil || r.stamp < p.previous): // the microseconds may have lost digits
		p.noteTruncated(line)
		return nil
	case err != nil:
		p.book.Add(line, 0, "", "%v", err)
		return nil
	case r.outcome == bench.Dropped:
		p.note("each transaction that pgbench skipped under --latency-limit counts as a request that could not be sent, and thus as an error")
	case r.outcome != bench.OK:
		p.note("pgbench logs no latency for a failed transaction, so it is placed at its end")
	}
	p.previous = r.stamp
	r.user = p.user(p.fields[pgbenchClient])
	r.label = p.labels.of(nil, append([]byte("script "), p.fields[pgbenchScript]...))
	p.count(r.user, number)
	_, err = p.add(line, r)
	return err
}

// count records the number of a client's transaction. The numbers start again in each run.
func (p *pgbenchReader) count(client uint32, number int64) {
	switch latest, known := p.numbers[client]; {
	case known && number < latest:
		p.timeline.split()
		clear(p.numbers)
	case known && number > latest+1:
		p.jumps++
	}
	p.numbers[client] = number
}

// parse returns the transaction in the current fields, and its number.
func (p *pgbenchReader) parse() (r request, number int64, err error) {
	const want = "want client, transaction number, latency, script, Unix seconds and microseconds, then at most lag and retries"
	if n := len(p.fields); n <= pgbenchMicros || n > pgbenchRetries+1 {
		return r, 0, fmt.Errorf("the line has %s: %s", humanize.Count(n, "field"), want)
	}
	r = request{outcome: bench.OK}
	var values [pgbenchRetries + 1]int64
	for i, field := range p.fields {
		if outcome, ok := pgbenchOutcome(field); ok && i == pgbenchLatency {
			r.outcome = outcome
			continue
		}
		values[i], err = strconv.ParseInt(string(field), 10, 64)
		if err != nil || values[i] < 0 || values[i] > int64(maxLatency/time.Microsecond) {
			return r, 0, fmt.Errorf("field %d is %s: %s", i+1, table.Quote(field), want)
		}
	}
	micros := func(field int) time.Duration { return time.Duration(values[field]) * time.Microsecond }
	if values[pgbenchSecond] > int64(maxTime/time.Second) || micros(pgbenchMicros) >= time.Second {
		return r, 0, fmt.Errorf("the time %s %s is out of range: %s", p.fields[pgbenchSecond], p.fields[pgbenchMicros], want)
	}
	r.stamp = time.Duration(values[pgbenchSecond])*time.Second + micros(pgbenchMicros)
	// Without --rate, this field holds the retries, which are negligible as microseconds.
	r.connecting = min(micros(pgbenchLag), micros(pgbenchLatency))
	r.latency = micros(pgbenchLatency) - r.connecting
	return r, values[pgbenchNumber], nil
}
