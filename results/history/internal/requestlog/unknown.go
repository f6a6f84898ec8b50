package requestlog

import (
	"bytes"
	"fmt"
	"regexp"

	"nines/internal/table"
)

// Unrecognized returns the error for a file that starts with head, and is neither a history nor a known log.
func Unrecognized(head []byte) error {
	const convert = "convert it to CSV with one row per request, and name the columns, as in --columns " + mappingExample
	first, _, _ := bytes.Cut(bytes.TrimSpace(head), []byte("\n"))
	first = bytes.TrimSpace(first)
	looks, advice := "text that begins with "+table.Quote(first), convert
	t := table.NewReader(bytes.NewReader(head), &table.Book{})
	t.NoHeader()
	cells, _ := t.Next() // no cells is not a table
	matches := func(pattern string) bool { return regexp.MustCompile(pattern).Match(first) }
	switch {
	case matches(`^(?i)<(!doctype html|html)`):
		looks, advice = "an HTML page", "pass the log that the page was made from, with --columns if it is CSV"
	case matches(`^<`):
		looks = "XML"
	case matches(`^(\[\s*)?(\{|$)`) && len(first) > 0:
		looks = "JSON"
	case matches(`\] "[A-Z]+ \S+ HTTP/`):
		looks = "the access log of a web server"
	case len(cells) > 1 && matches(`(?i)\b(p9\d|9\d%|[rtq]ps|(ops|req|requests)/s(ec)?)(\b|\W|$)`):
		looks = "a table of statistics with the columns " + table.Quote(bytes.Join(cells, []byte(",")))
		advice = "statistics of intervals cannot show the length of an outage, so log one row per request, and name the columns, as in --columns " + mappingExample
	case len(cells) > 1 && !matches(`(^|[,;|\t])[\s"]*\d[\d.]*[\s"]*([,;|\t]|$)`):
		looks = "a table with the columns " + table.Quote(bytes.Join(cells, []byte(",")))
		advice = "if each row is a request, name the columns, as in --columns " + mappingExample
	case len(cells) > 1:
		looks = fmt.Sprintf("a table of %d columns without a header", len(cells))
		advice = "if each row is a request, give the numbers of the columns, as in --columns start=1,latency=2:ms,status=3"
	}
	return fmt.Errorf("the file looks like %s, and is neither a history (with the columns session,node,kind,key,arg,result,outcome,sent_ms,done_ms, or from Jepsen) "+
		"nor a log of k6, vegeta, JMeter, Gatling, hey, oha, pgbench, YCSB or go-ycsb: %s", looks, advice)
}
