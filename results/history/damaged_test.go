package history

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"nines/analysis"
	"nines/testbed/support/golden"
)

// A correct history stays correct wherever its last line is cut.
func TestCutOffLastLine(t *testing.T) {
	messages := golden.Open(t)
	ops := sequential("write 1", "read nil -> ok 1") + op("invoke", 9, "write", "2", 5e6)
	const rows = head + "1,n1,write,k,1,,ok,0,0,1\n2,n1,read,k,,1,ok,2,2,3\n"
	for _, c := range []struct{ whole, last, line string }{
		{ops, `#jepsen.history.Op{:type :info, :process 9, :f :write, :value 2, :time 6000000, :error [:crash "a \"b\"" #{1}]}`, "6"},
		{"[" + ops, `{:type :ok, :process 9, :f :write, :value 2, :time 6000000}`, "6"},
		{rows, `1,n1,write,k,"a,b",,ok,1000,1000,1001`, "4"},
		{"session,node,kind,key,arg,result,sent_ms,done_ms,outcome\n1,n1,write,k,1,,0,1,ok\n2,n1,read,k,,1,2,3,ok\n", "1,n1,write,k,2,,4,5,unknown", "4"},
	} {
		for n := 1; n < len(c.last); n++ {
			h, err := parseString(c.whole+c.last[:n], Options{})
			if err != nil {
				t.Errorf("%s: %v", c.last[:n], err)
				continue
			}
			if verdict := summaryOf(h).Verdict; verdict != analysis.VerdictOK {
				t.Errorf("%s: verdict %s", c.last[:n], verdict)
			}
			note := notesWith(notesText(h), c.line)
			if len(note) != 1 {
				t.Fatalf("%s: want one note on line %s:\n%s", c.last[:n], c.line, notesText(h))
			}
			if n == 1 {
				messages.Check(t, c.last, note[0])
			}
		}
	}
}

// A violation stands only if none of the operations that were cut off can precede it.
func TestVerdictOfCutOffFile(t *testing.T) {
	const stale = head + "1,n1,write,k,1,,ok,0,0,1\n1,n1,write,k,2,,ok,2,2,3\n2,n1,read,k,,1,ok,4,4,5\n"
	for name, c := range map[string]struct {
		text string
		want analysis.Verdict
	}{
		"a read of the missing write":       {head + "2,n1,read,k,,7,ok,1,1,2\n1,n1,write,k,7,,o", "unknown"},
		"a value that may be written again": {stale + "1,n1,wri", "unknown"},
		"a counter":                         {head + "1,n1,txn,k,[[:add k 1]],[[:add k 1 0]],ok,0,0,1\n2,n1,read,k,,2,ok,2,2,3\n1,n1,txn", "unknown"},
		"events in order":                   {sequential("read nil -> ok 7") + "{:type :inv", "illegal"},
		"events by process":                 {op("invoke", 1, "read", "nil", 5) + op("ok", 1, "read", "7", 6) + op("invoke", 2, "write", "6", 1) + op("ok", 2, "write", "6", 2) + "{:type :inv", "unknown"},
	} {
		if s := summaryOf(mustParse(t, c.text, Options{})); s.Verdict != c.want {
			t.Errorf("%s: verdict %s, want %s: %+v", name, s.Verdict, c.want, s.Checks)
		}
	}
}

func TestRepeatedHeader(t *testing.T) {
	messages := golden.Open(t)
	const first = head + "1,n1,write,k,1,,ok,0,0,1\n1,n1,read,k,,1,ok,10,10,11\n"
	for _, second := range []string{head + "1,n1,read,k,,1,ok,20,20,21\n", "\ufeff" + strings.ToUpper(head) + "2,n1,read,k,,1,ok,2,2,3\n"} {
		h := mustParse(t, first+second, Options{})
		if len(h.Samples) != 3 {
			t.Errorf("%d operations", len(h.Samples))
		}
		checkNotes(t, messages, "note", notesText(h), "4")
	}
}

func TestDamageThatIsRefused(t *testing.T) {
	messages := golden.Open(t)
	const row = "1,n1,write,k,1,,ok,0,0,1\n"
	ops := sequential("write 1", "write 2")
	for name, c := range map[string]struct{ text, position string }{
		"times that start over":      {head + row + head + row, "h:3"},
		"a short row among few":      {head + row + "1,n1,wri\n" + row, "h:3"},
		"an open quote":              {head + row + "1,n1,write,k,\"2,,ok,2,2,3\n" + row + "1,n1", "h:3"},
		"a typo in the last row":     {head + row + "1,n1,wirte,k,2,,ok,2,2,3", "h:3"},
		"another header":             {head + row + strings.Replace(head, "arg,result", "result,arg", 1), "h:3"},
		"an open string in a list":   {"[" + ops + "{:type :invoke, :error \"open\n" + ops, ""},
		"an open map in a list":      {"[" + ops + "{:type :invoke\n" + ops, ""},
		"an open map among few":      {ops + "{:type :invoke\n" + op("invoke", 9, "read", "nil", 9e6), "h:5"},
		"a process that starts over": {strings.Repeat(ops+op("invoke", 1, "read", "nil", 9e6)+op("ok", 1, "read", "2", 9e6), 2), "h:9:1"},
		"an unknown kind among many": {head + strings.Repeat(row, 99) + "1,n1,delete,k,,,ok,2,2,3\n", "h:101"},
		"too many short rows":        {head + strings.Repeat(row, 99) + strings.Repeat("1,n1\n", maxSkipped+1), "h:101"},
	} {
		_, err := parseString(c.text, Options{})
		golden.Error(t, messages, name, err, c.position)
	}
}

func TestDamagedLineIsSkipped(t *testing.T) {
	messages := golden.Open(t)
	var csv, edn []string
	for i := range 8 {
		ms := 1_700_000_000_000 + 10*i
		csv = append(csv, fmt.Sprintf("1,n1,write,k,%d,,ok,%d,%[2]d,%d\n", i+1, ms, ms+1))
		edn = append(edn, op("invoke", 1, "write", "1", 1e6*(10*i+1)), op("ok", 1, "write", "1", 1e6*(10*i+2)))
	}
	csv = slices.Insert(csv, 0, head)
	for _, c := range []struct {
		lines   []string
		number  int
		damaged string
	}{
		{csv, 2, "1,n1,write,k,1,,ok,0,0,0"},
		{csv, 5, "1,n1,write,k,1,,ok,0,0,1700000000031"},
		{csv, 5, "1,n1,write,k,1,,ok,1700000000030,1700000000030,0"},
		{csv, 5, "1,n1,wri1,n1,write,k,1,,ok,1700000000030,1700000000030,1700000000031"},
		{csv, 9, "1,n1,wri"},
		{edn, 1, "{:type :inv"},
		{edn, 16, "{:type :\n\n"},
		{edn, 5, `{:type :invoke, :error "open`},
		{edn, 6, "{:type :ok, :value ["},
		{edn, 6, "\x00\x00\x00"},
		{edn, 6, "WARN [main] jepsen.core - something"},
		{edn, 5, strings.TrimSpace(op("invoke", 1, "write", "1", 0))},
		{edn, 6, strings.TrimSpace(op("ok", 1, "write", "1", 0))},
	} {
		lines := slices.Clone(c.lines)
		lines[c.number-1] = c.damaged + "\n"
		h, err := parseString(strings.Join(lines, ""), Options{})
		if err != nil {
			t.Errorf("%q: %v", c.damaged, err)
			continue
		}
		if ok := summaryOf(h).Counts.OK; ok != 7 || h.Facts.Cut == (c.number == len(edn)) {
			t.Errorf("%q: %d successes, cut %v", c.damaged, ok, h.Facts.Cut)
		}
		checkNotes(t, messages, fmt.Sprintf("line %d: %#q", c.number, c.damaged), notesText(h), strconv.Itoa(c.number))
	}
}

func TestOtherLayoutsAreNotDamaged(t *testing.T) {
	messages := golden.Open(t)
	for name, text := range map[string]string{
		"a map on two lines":        sequential("write 1") + "{:type :invoke, :process 9,\n :f :read, :time 5000000}\n",
		"brackets in text":          sequential(`write 1 -> ok 1, :error ["[\"" \(]`, "read nil -> ok 1"),
		"sorted by key":             op("invoke", 0, "write", "[1 1]", 0) + op("ok", 0, "write", "[1 1]", 1) + op("invoke", 0, "write", "[1 2]", 8) + op("ok", 0, "write", "[1 2]", 9) + op("invoke", 0, "write", "[2 1]", 2),
		"processes that begin at 0": op("invoke", 0, "write", "1", 0) + op("ok", 0, "write", "1", 5) + op("invoke", 1, "write", "2", 0),
	} {
		h, err := parseString(text, Options{})
		if err != nil || h.Facts.Cut {
			t.Errorf("%s: %v, or lines were skipped", name, err)
			continue
		}
		messages.Check(t, name, notesText(h))
	}
}
