package history

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"nines/bench"
	"nines/internal/table"
	"nines/internal/text"
	"nines/results"
	"nines/testbed/support/golden"
	"nines/testbed/support/property"
)

const head = "session,node,kind,key,arg,result,outcome,due_ms,sent_ms,done_ms\n"

// parseString parses a history from a string.
func parseString(data string, opts Options) (*History, error) {
	in, err := text.Decode(strings.NewReader(data))
	if err != nil {
		return nil, err
	}
	s, err := newBuilder("h", opts).read(in, int64(len(data)))
	if err != nil {
		return nil, err
	}
	return s.load()
}

func mustParse(t *testing.T, text string, opts Options) *History {
	t.Helper()
	h, err := parseString(text, opts)
	if err != nil {
		t.Fatal(err)
	}
	return h
}

// describeSample formats the relevant fields of an operation.
func describeSample(s *bench.Sample) string {
	at := func(d time.Duration) string {
		if d == bench.Never {
			return "-"
		}
		return millis(d)
	}
	return fmt.Sprintf("%v %v %v s%d u%d n%d k%d a%d e%d r%d %s/%s/%s", s.Class, s.Kind, s.Outcome, s.Session, s.User, s.Node, s.Key, s.Arg, s.Expect, s.Result, at(s.Due), at(s.Sent), at(s.Done))
}

func TestCSV(t *testing.T) {
	const z = "9223372036854775807" // the ID of the value 0
	for _, c := range []struct {
		name, text string
		opts       Options
		want       string // the last operation
	}{
		{"a write", head + "1,n1,write,7,5,,ok,0,1,2.5", Options{}, "main write ok s1 u1 n0 k7 a5 e0 r0 0/1/2.5"},
		{"a read", head + "1,n1,read,7,,5,ok,0,1,2.000001", Options{}, "main read ok s1 u1 n0 k7 a0 e0 r5 0/1/2.000001"},
		{"of an absent key", head + "1,n1,read,7,,,ok,0,1,2\r\n", Options{}, "main read ok s1 u1 n0 k7 a0 e0 r0 0/1/2"},
		{"of nil", head + "1,n1,read,7,,nil,ok,0,1,2\n\n", Options{}, "main read ok s1 u1 n0 k7 a0 e0 r0 0/1/2"},
		{"0 that nobody wrote", head + "1,n1,read,7,,0,ok,0,1,2\n", Options{}, "main read ok s1 u1 n0 k7 a0 e0 r0 0/1/2"},
		{"a written 0", head + "1,n1,write,7,0,,ok,0,1,2\n1,n1,read,7,,0,ok,0,1,2", Options{}, "main read ok s1 u1 n0 k7 a0 e0 r" + z + " 0/1/2"},
		{"an initial value", head + "1,n1,read,7,,none,ok,0,1,2\n", Options{Initial: "none"}, "main read ok s1 u1 n0 k7 a0 e0 r0 0/1/2"},
		{"an answer to nothing", head + "1,n1,read,7,,9,unknown,0,1,\n", Options{}, "main read unknown s1 u1 n0 k7 a0 e0 r0 0/1/-"},
		{"what was dropped", head + ",n1,read,7,,,dropped,3,,\n", Options{}, "main read dropped s1 u2147483648 n0 k7 a0 e0 r0 3/-/-"},
		{"words of Jepsen, any case", head + "1,n1,Read,7,,,FAIL,3,3,4\n", Options{}, "main read rejected s1 u1 n0 k7 a0 e0 r0 3/3/4"},
		{"no due", "done_ms,sent_ms,session,node,kind,key,arg,result,outcome\n4,3,1,n1,read,7,,,ok\n", Options{}, "main read ok s1 u1 n0 k7 a0 e0 r0 3/3/4"},
		{"an empty due", head + "1,n1,read,7,,,info,,3,4\n", Options{}, "main read unknown s1 u1 n0 k7 a0 e0 r0 3/3/4"},
		{"strings", head + "a,n1,write,x,\"y, \"\"z\"\"\",,ok,0,1,2\nb,n1,read,x,,\"y, \"\"z\"\"\",ok,0,1,2", Options{}, "main read ok s2 u2147483649 n0 k1 a0 e0 r1 0/1/2"},
		{"strings beside numbers", head + "1,n1,write,5,y,,ok,0,1,2\n1,n1,read,x,,6,ok,0,1,2", Options{}, "main read ok s1 u1 n0 k9223372036854775808 a0 e0 r6 0/1/2"},
		{"a large number is a string", head + "1,n1,write,5,18446744073709551615,,ok,0,1,2", Options{}, "main write ok s1 u1 n0 k5 a1 e0 r0 0/1/2"},
		{"nodes by their names", head + "1,n10,read,5,,,ok,0,1,2\n1,n2,read,5,,,ok,0,1,2", Options{}, "main read ok s1 u1 n0 k5 a0 e0 r0 0/1/2"},
		{"a swap", head + "1,n1,cas,5,[1 2],,ok,0,1,2", Options{}, "main cas ok s1 u1 n0 k5 a2 e1 r1 0/1/2"},
		{"a swap, told true", head + "1,n1,cas,5,1->2,true,ok,0,1,2", Options{}, "main cas ok s1 u1 n0 k5 a2 e1 r1 0/1/2"},
		{"a swap, told false", head + "1,n1,cas,5,1:2,false,ok,0,1,2", Options{}, "main cas ok s1 u1 n0 k5 a2 e1 r9223372036854775806 0/1/2"},
		{"a swap that found something else", head + "1,n1,cas,5,1 2,3,ok,0,1,2", Options{}, "main cas ok s1 u1 n0 k5 a2 e1 r3 0/1/2"},
		{"a swap that found nothing", head + "1,n1,cas,5,\"1,2\",nil,ok,0,1,2", Options{}, "main cas ok s1 u1 n0 k5 a2 e1 r0 0/1/2"},
		{"an acquisition", head + "1,n1,acquire,5,[2 7],2,ok,0,1,2", Options{Lease: 1}, "main cas ok s1 u1 n0 k5 a7 e2 r2 0/1/2"},
		{"a release, in vain", head + "1,n1,Release,5,[7 8],9,ok,0,1,2", Options{Lease: 1}, "main cas ok s1 u1 n0 k5 a8 e7 r9 0/1/2"},
		{"a swap of a lock", "object," + head + "locks,1,n1,cas,5,[7 8],9,ok,0,1,2", Options{Lease: 1}, "main cas ok s1 u1 n0 k5 a8 e7 r9 0/1/2"},
		{"a counter at 0", "object," + head + "counters,1,n1,read,5,,0,ok,0,1,2", Options{}, "main read ok s1 u1 n0 k5 a0 e0 r0 0/1/2"},
		{"a transaction that was dropped", head + ",n1,txn,7,,,dropped,3,,\n", Options{}, "main txn dropped s1 u2147483648 n0 k7 a0 e0 r0 3/-/-"},
		{"a calendar", head + "1,n1,read,5,,,ok,1700000000123.5,1700000000124,1700000000125", Options{}, "main read ok s1 u1 n0 k5 a0 e0 r0 23.5/24/25"},
		{"a byte order mark, spaces", "\xef\xbb\xbf" + strings.ReplaceAll(head, ",", " , ") + " 1 , n1 , read , 5 , , , ok , 0 , 1 , 2 ", Options{}, "main read ok s1 u1 n0 k5 a0 e0 r0 0/1/2"},
		{"all columns", "class,user,expect,size,phase," + head + "main,8,1,100,before,1,n1,cas,5,2,1,ok,0,1,2\nprobe,9,,,,2,n1,read,5,,2,ok,1,1,2\n", Options{}, "probe read ok s2 u9 n0 k5 a0 e0 r2 1/1/2"},
	} {
		h, err := parseString(c.text, c.opts)
		if err != nil {
			t.Errorf("%s: %v", c.name, err)
			continue
		}
		if got := describeSample(&h.Samples[len(h.Samples)-1]); got != c.want {
			t.Errorf("%s: %s; want %s", c.name, got, c.want)
		}
	}
}

func TestFacts(t *testing.T) {
	text := "class," + head +
		"preload,0,n1,write,1,1,,ok,-900,-900,-899\n" +
		"main,1,n1,read,1,,1,ok,-250,-250,-249\n" +
		"main,1,n1,read,1,,1,ok,0,0,1\n" +
		"main,1,n2,read,1,,1,ok,199.5,199.5,200\n" +
		"probe,2,n1,read,2,,,ok,10,10,11\nprobe,2,n1,read,2,,,ok,30,30,31\nprobe,2,n1,read,2,,,ok,50,50,51\n" +
		"final,3,n3,read,1,,1,ok,500,500,501\n"
	h := mustParse(t, text, Options{})
	f := h.Facts
	if f.Duration != 200*time.Millisecond || f.Warmup != 250*time.Millisecond || f.Probe != 20*time.Millisecond || f.Offered != 2 ||
		f.Deadline != DefaultDeadline || f.SLOBin != DefaultBin || strings.Join(f.Nodes, " ") != "n1 n2 n3" || f.Txns || f.CAS {
		t.Errorf("%+v", f)
	}
	if e := f.Elsewhere; e == nil || !e.Final || !e.Due || e.Untimed || e.Format != CSV {
		t.Errorf("%+v", e)
	}
	h = mustParse(t, text, Options{Period: time.Second, Deadline: time.Millisecond, Bin: time.Second, Check: Nothing, Name: "x"})
	if f := h.Facts; f.Duration != time.Second || f.Deadline != time.Millisecond || f.SLOBin != time.Second || f.System != "x" || f.Guarantees.Linearizable() {
		t.Errorf("%+v", f)
	}
}

// Each error says where the problem is, what is wrong, and what would be right.
func TestCSVErrors(t *testing.T) {
	messages := golden.Open(t)
	for text, mentions := range map[string]string{
		"":   "",
		head: "",
		strings.Replace(head, "kind", "kinds", 1):                                        "h:1 kind kinds",
		strings.Replace(head, "node", "key", 1):                                          "h:1 key node",
		head + "1,n1,read,1,,,ok,0,1":                                                    "h:2",
		head + "1,n1,reed,1,,,okk,0,1,2":                                                 "h:2 kind read outcome ok",
		head + "1,n1,,1,,,ok,0,1,2":                                                      "h:2 kind",
		head + "1,n1,read,1,,,ok,0,soon,2s":                                              "h:2 sent_ms done_ms",
		head + "1,n1,read,1,,,ok,0,2,1":                                                  "h:2 done_ms",
		head + "1,n1,read,1,,,ok,3,2,4":                                                  "h:2 sent_ms",
		head + "1,n1,read,1,,,ok,0,,1":                                                   "h:2 sent_ms",
		head + "1,n1,read,1,,,ok,0,1,":                                                   "h:2 done_ms",
		head + "1,n1,read,1,,,dropped,,,":                                                "h:2 due_ms",
		head + "1,n1,read,,,,ok,0,1,2":                                                   "h:2 key",
		head + "1,n1,write,1,,,ok,0,1,2":                                                 "h:2 arg",
		head + "1,n1,cas,1,5,,ok,0,1,2":                                                  "h:2 arg",
		head + "1,n1,txn,1,[[:r 1],,ok,0,1,2":                                            "h:2 arg",
		head + "1,n1,txn,1,[[:q 1 2]],,ok,0,1,2":                                         "h:2 arg",
		head + "1,n1,txn,1,[[:scan 1 0]],,ok,0,1,2":                                      "h:2 arg",
		head + "1,n1,txn,1,[[:scan 1 2]],[[:scan 1 2]],ok,0,1,2":                         "h:2 result",
		head + "1,n1,txn,1,[[:add 1 x]],,ok,0,1,2":                                       "h:2 arg",
		head + "1,n1,acquire,1,[2 8],2,ok,0,1,2":                                         "h:2 arg",
		head + "1,n1,release,1,[2 0],2,ok,0,1,2":                                         "h:2 arg",
		head + "1,n1,acquire,1,[2 7],2,ok,0,1,2":                                         "",
		"object," + head + "stack,1,n1,read,1,,,ok,0,1,2":                                "h:2 object",
		"object," + head + "queues,1,n1,txn,1,[[:scan 1 2]],[[:scan 1 2 []]],ok,0,1,2":   "h:2 arg",
		"object," + head + "queues,1,n1,read,1,,,ok,0,1,2\nlocks,1,n1,read,1,,,ok,0,1,2": "h:3 object",
		"object," + head + "counters,1,n1,read,1,,many,ok,0,1,2":                         "",
		"object," + head + "accounts,1,n1,txn,1,[[:add 1 1]],[[:add 1 1]],ok,0,1,2":      "",
		head + "1,n1,txn,1,[[:r 1 nil]],,ok,0,1,2":                                       "h:2 result",
		head + "1,n1,txn,1,[[:r 1 nil]],[[:r 2 1]],ok,0,1,":                              "h:2 done_ms",
		head + "1,n1,txn,1,[[:r 1 nil]],[[:r 2 1]],ok,0,1,2":                             "h:2 result",
		head + "1,n1,read,\"1,,,ok,0,1,2\n":                                              "h:2:11 h:2",
		head + "1,n1,read,\"1\"2,,,ok,0,1,2\n":                                           "h:2:11",
		"size," + head + "x,1,n1,read,1,,,ok,0,1,2":                                      "h:2 size",
		head + "1,n1,read,1,,,ok,0,0,1\n1,n1,read,1,,,ok,1e9,1e9,1e9":                    "",
		"class," + head + "probe,1,n1,read,1,,,ok,0,1,2":                                 "",
	} {
		_, err := parseString(text, Options{})
		golden.Error(t, messages, strings.Replace(text, head, "HEAD ", 1), err, mentions)
	}
}

// The errors in the first lines are reported together, up to a limit.
func TestManyErrors(t *testing.T) {
	messages := golden.Open(t)
	text := head + strings.Repeat("1,n1,read,1,,,ok,0,2,1\n", 5000)
	_, err := parseString(text, Options{})
	var list Problems
	if !errors.As(err, &list) || len(list) != table.MostProblems+1 || list[table.MostProblems-1].Line != 21 {
		t.Fatal(err)
	}
	golden.Error(t, messages, "the last of many", list[table.MostProblems], "979 1000")
	late := head + strings.Repeat("1,n1,read,1,,,ok,0,2,3\n", 3000) + "1,n1,raed,1,,,ok,0,2,3\n"
	if _, err := parseString(late, Options{}); err == nil || !strings.HasPrefix(err.Error(), "h:3002: ") {
		t.Error(err)
	}
	endless := head + "1,n1,read,1,,,ok,0,2," + strings.Repeat("1", table.MaxLine)
	_, err = parseString(endless, Options{})
	golden.Error(t, messages, "an endless line", err, "h:2 16")
}

// A line may be longer than the read buffer, whether or not it is the last.
func TestLongLine(t *testing.T) {
	const n = 300_000
	line := "1,n1,txn,1,[[:r 1 nil]],[[:r 1 [" + strings.Repeat("123456 ", n) + "]]],ok,0,1,2"
	h := mustParse(t, head+line+"\n1,n1,txn,1,[[:append 1 2]],[[:append 1 2]],ok,3,3,4\n"+line, Options{})
	if len(h.Samples) != 3 {
		t.Fatalf("%d operations", len(h.Samples))
	}
	for _, i := range []int{0, 2} {
		if got := h.Txns[i].Reply.Found[0].List; len(got) != n || got[n-1] != 123456 {
			t.Errorf("%d elements", len(got))
		}
	}
}

func TestParseTime(t *testing.T) {
	for text, want := range map[string]time.Duration{
		"": bench.Never, "0": 0, "-0.5": -500 * time.Microsecond, "1.": time.Millisecond, ".25": 250 * time.Microsecond,
		"1700000000123.456789": 1700000000123456789, "12.3456789": 12345679, "1e3": time.Second, "1.5E-3": 1500,
	} {
		if got, ok := table.ParseTime([]byte(text), time.Millisecond, false); !ok || got != want && text != "1700000000123.456789" {
			t.Errorf("%q: %d, %t; want %d", text, got, ok, want)
		}
	}
	for _, text := range []string{"-", ".", "1,5", "inf", "Inf", "1e300", "99999999999999999999", "1 2", "0x10", "１"} {
		if got, ok := table.ParseTime([]byte(text), time.Millisecond, false); ok {
			t.Errorf("%q is %v", text, got)
		}
	}
	property.Check(t, func(t *rapid.T) {
		want := time.Duration(rapid.Int64Range(-9e15, 9e15).Draw(t, "ns"))
		if got, ok := table.ParseTime(appendMillis(nil, want), time.Millisecond, false); !ok || got != want {
			t.Fatalf("%d is written %s and read %d", want, appendMillis(nil, want), got)
		}
	})
}

// Every inference produces a note.
func TestNotes(t *testing.T) {
	messages := golden.Open(t)
	text := "extra," + strings.Replace(head, ",due_ms", "", 1) + "?,1,n1,write,k,0,,ok,5001,5002\n?,1,n1,read,k,,0,ok,5003,5004\n"
	golden.Check(t, messages, "notes", notesText(mustParse(t, text, Options{})), "extra 5000 100ms")
}

func TestFaultsFromFile(t *testing.T) {
	h := mustParse(t, head+"1,n1,read,1,,,ok,1000,1000,1001\n", Options{Faults: []bench.Interval{{Fault: "f", Start: 1500 * time.Millisecond, End: 2 * time.Second}}})
	if f := h.Faults[0]; f.Start != 500*time.Millisecond || f.End != time.Second {
		t.Errorf("%+v", f)
	}
}

func TestParquet(t *testing.T) {
	path := t.TempDir() + "/samples.parquet"
	w, err := results.CreateSamples(path)
	if err != nil {
		t.Fatal(err)
	}
	want := bench.Sample{Due: 1, Sent: 2, Done: 3, Session: 4, Key: 5, Result: 6, User: 7, Node: 2, Kind: bench.Read, Outcome: bench.OK, Class: bench.Main}
	if err := errors.Join(w.Record([]bench.Sample{want}), w.Close()); err != nil {
		t.Fatal(err)
	}
	h, err := Read(path, Options{})
	if err != nil || h.Samples[0] != want || strings.Join(h.Facts.Nodes, " ") != "n1 n2 n3" || h.Facts.Elsewhere.Format != Parquet {
		t.Errorf("%v: %+v", err, h)
	}
}

// A file that is certainly too long is rejected without being parsed.
func TestTooLong(t *testing.T) {
	messages := golden.Open(t)
	b := newBuilder("h", Options{})
	b.estimateCount = func(string) int64 { return 20_400_000 }
	_, err := b.read(strings.NewReader(head), 2<<30)
	golden.Error(t, messages, "error", err, "20 20.4")
}

// Blocked clients send nothing during an outage, but probes do, so the measured period extends to the
// last probe.
func TestPeriodCoversProbes(t *testing.T) {
	text := "class," + head + "main,1,n1,write,1,1,,unknown,50,50,\n"
	for at := 0; at < 2000; at += 10 {
		text += fmt.Sprintf("probe,2,n1,read,2,,,unknown,%d,%d,\n", at, at)
	}
	if h := mustParse(t, text, Options{}); h.Facts.Duration != 2*time.Second {
		t.Errorf("measured for %v, want 2s", h.Facts.Duration)
	}
}

func TestElectionWithoutWritesIsToldToAddThem(t *testing.T) {
	const text = "session,node,user,kind,key,arg,result,outcome,sent_ms,done_ms,token,object\n" +
		"1,,1,campaign,0,,,ok,0,0,1,election\n1,,1,resign,0,,,ok,600,600,1,election\n"
	if _, err := parseString(text, Options{}); err == nil || !strings.Contains(err.Error(), "kind write") {
		t.Errorf("got %v, want it to ask for writes", err)
	}
	mustParse(t, text+"1,,1,write,0,1,,ok,100,101,1,election\n", Options{})
}
