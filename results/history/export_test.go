package history

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"nines/analysis"
	"nines/bench"
	"nines/results"
	"nines/testbed/support/golden"
	"nines/testbed/support/property"
)

func writeText(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

// anyHistory generates a history like a trial's, with sequential sessions. Its reads return arbitrary
// values.
func anyHistory(t *rapid.T) *History {
	const ms = time.Millisecond
	h := &History{Facts: results.Facts{
		Schema: results.Schema, Nodes: []string{"n1", "n2", "n10"}, Duration: time.Second, Deadline: DefaultDeadline,
		SLOBin: DefaultBin, SLOTarget: DefaultTarget, Guarantees: guarantees[Strict],
	}}
	h.Facts.Object = rapid.SampledFrom([]bench.Object{
		"", "", bench.Registers, bench.Accounts, bench.Lists, bench.Counters, bench.Queues, bench.Locks, bench.Ranges,
	}).Draw(t, "object")
	if h.Facts.Object == bench.Locks {
		h.Facts.Lease = lease
	}
	txns := h.Facts.Object == "" && rapid.Bool().Draw(t, "transactions")
	free := map[uint64]time.Duration{}
	taken := map[time.Duration]bool{990 * ms: true} // scheduled times are unique, because the file does not order ties; the last is 990 ms
	id := uint64(0)
	next := func() uint64 { id++; return id }
	for range rapid.IntRange(1, 15).Draw(t, "operations") {
		s := bench.Sample{
			Session: rapid.Uint64Range(1, 5).Draw(t, "session"), User: rapid.Uint32Range(0, 3).Draw(t, "user"), Size: 8,
			Node: rapid.Uint16Range(0, 2).Draw(t, "node"), Key: rapid.Uint64Range(0, 2).Draw(t, "key"), Class: bench.Main,
			Outcome: rapid.SampledFrom([]bench.Outcome{bench.OK, bench.OK, bench.Rejected, bench.Unknown, bench.Dropped}).Draw(t, "outcome"),
			Kind:    rapid.SampledFrom([]bench.Kind{bench.Read, bench.Write, bench.CAS}).Draw(t, "kind"),
		}
		s.Due = max(free[s.Session], time.Duration(rapid.Int64Range(-int64(50*ms), int64(900*ms)).Draw(t, "due")))
		for ; taken[s.Due]; s.Due++ {
		}
		taken[s.Due] = true
		s.Sent = s.Due + time.Duration(rapid.Int64Range(0, 5).Draw(t, "lag"))
		s.Done = s.Sent + time.Duration(rapid.Int64Range(0, int64(90*ms)).Draw(t, "service"))
		free[s.Session] = s.Done
		if s.Kind != bench.Read {
			s.Arg = next()
		}
		if s.Kind == bench.CAS {
			s.Expect = rapid.Uint64Range(0, id).Draw(t, "expect")
		}
		if s.Outcome == bench.OK && s.Kind != bench.Write {
			s.Result = rapid.Uint64Range(0, id).Draw(t, "result")
		}
		switch s.Outcome {
		case bench.Dropped:
			s.Session, s.Sent, s.Done = 0, bench.Never, bench.Never
		case bench.Unknown:
			free[s.Session] = s.Due
			s.Session += 100 * next() // a session is not reused after an unknown outcome
		}
		if txns || slices.Contains([]bench.Object{bench.Accounts, bench.Lists, bench.Counters, bench.Queues, bench.Ranges}, h.Facts.Object) {
			h.transact(t, &s, next)
		}
		h.Samples = append(h.Samples, s)
	}
	slices.SortStableFunc(h.Samples, func(a, b bench.Sample) int { return cmp.Compare(a.Due, b.Due) })
	// Add an operation near the end of the measured period, so that a reader can infer its length.
	last := 990 * ms
	for ; taken[last]; last++ {
	}
	h.Samples = append(h.Samples, bench.Sample{Due: last, Sent: last, Done: last + ms, Session: 99, Kind: bench.Read, Key: 9, Outcome: bench.OK, Class: bench.Main})
	if txns || h.Facts.Object == bench.Lists { // Elle's histories have only transactions
		h.transact(t, &h.Samples[len(h.Samples)-1], next)
	}
	h.Facts.Txns = len(h.Txns) > 0
	return h
}

const lease = 30 * time.Millisecond

// done gives, for each data type, the kinds of micro-operation to generate and their maximum number per
// transaction.
var done = map[bench.Object]struct {
	kinds []bench.Kind
	most  int
}{
	"":             {[]bench.Kind{bench.Append, bench.List, bench.Write, bench.Read}, 3},
	bench.Accounts: {[]bench.Kind{bench.Add, bench.Write, bench.Read}, 3},
	bench.Lists:    {[]bench.Kind{bench.Append, bench.List}, 3},
	bench.Counters: {[]bench.Kind{bench.Add}, 1},
	bench.Queues:   {[]bench.Kind{bench.Append, bench.Pop, bench.List}, 1},
	bench.Ranges:   {[]bench.Kind{bench.Scan}, 1},
}

// transact turns an operation into a transaction. Counters and ranges also keep some plain operations.
func (h *History) transact(t *rapid.T, s *bench.Sample, next func() uint64) {
	tx := &bench.Txn{}
	reply := &bench.TxnReply{}
	if s.Outcome == bench.Dropped { // a dropped transaction has no record
		s.Kind, s.Arg, s.Expect = bench.Transact, 1000+next(), 0
		return
	}
	if (h.Facts.Object == bench.Counters || h.Facts.Object == bench.Ranges) && s.Kind != bench.CAS {
		return
	}
	for range rapid.IntRange(1, done[h.Facts.Object].most).Draw(t, "micros") {
		m := bench.Micro{Kind: rapid.SampledFrom(done[h.Facts.Object].kinds).Draw(t, "micro"), Key: s.Key}
		f := bench.Found{}
		switch m.Kind {
		case bench.Append, bench.Write:
			m.Arg = next()
		case bench.Add:
			m.Arg, f.Value = uint64(rapid.Int64Range(-3, 3).Draw(t, "more")), uint64(rapid.Int64Range(-3, 50).Draw(t, "was"))
		case bench.Pop:
			f.Value = rapid.Uint64Range(0, 50).Draw(t, "first")
		case bench.Scan:
			m.Arg = rapid.Uint64Range(1, 5).Draw(t, "count")
			f.List = rapid.SliceOfN(rapid.Uint64Range(1, 50), 0, 3).Draw(t, "values")
		case bench.List:
			f.List = rapid.SliceOfN(rapid.Uint64Range(1, 50), 1, 3).Draw(t, "list")
		case bench.Read:
			f.Value = rapid.Uint64Range(1, 50).Draw(t, "value")
			if h.Facts.Object == bench.Accounts {
				f.Value -= 2 // a balance may be negative
			}
		}
		if h.Facts.Object == "" && (m.Kind == bench.Write || m.Kind == bench.Read) {
			m.Key += 100 // use separate keys for registers and lists
		}
		tx.Micros = append(tx.Micros, m)
		reply.Found = append(reply.Found, f)
	}
	s.Kind, s.Arg, s.Expect, s.Result, s.Key = bench.Transact, uint64(len(h.Txns)+1), 0, 0, tx.Micros[0].Key
	if s.Outcome != bench.OK {
		reply = nil
	}
	h.Txns = append(h.Txns, bench.TxnRecord{ID: s.Arg, Txn: tx, Reply: reply})
}

// A history survives a round trip through CSV.
func TestRoundTripCSV(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		h := anyHistory(t)
		var text bytes.Buffer
		if err := WriteCSV(&text, h); err != nil {
			t.Fatal(err)
		}
		got, err := parseString(text.String(), Options{Period: h.Facts.Duration, Lease: h.Facts.Lease}) // busy sessions may push the last operations beyond the period
		if err != nil {
			t.Fatalf("%v\n%s", err, &text)
		}
		wanted, same := describeAll(h), describeAll(got)
		if wanted != same {
			t.Fatalf("written\n%s\nread\n%s", wanted, same)
		}
		sameMetrics(t, h, got)
	})
}

// describeAll prints all operations, with what transactions did.
func describeAll(h *History) string {
	txns := byID(h.Txns)
	var lines []string
	for _, i := range inOrder(h.Samples) {
		s := h.Samples[i]
		line := ""
		if s.Kind == bench.Transact {
			if r := txns[s.Arg]; r != nil && s.Outcome != bench.Dropped {
				line = string(ednFormatter{}.micros(nil, r.Txn, r.Reply))
			}
			s.Arg, s.Key = 0, 0
		}
		lines = append(lines, describeSample(&s)+" on "+h.node(&s)+line)
		lines[len(lines)-1] = strings.Replace(lines[len(lines)-1], fmt.Sprintf(" n%d ", s.Node), " ", 1)
	}
	return strings.Join(lines, "\n")
}

// sameMetrics expects both histories to give the same analysis.
func sameMetrics(t *rapid.T, a, b *History) {
	b.Facts.Nodes = a.Facts.Nodes // nodes without operations are not in the file
	a.Facts.Bank = b.Facts.Bank
	x, y := metricsOf(a), metricsOf(b)
	if x != y {
		t.Fatalf("figures were\n%s\nand are\n%s", x, y)
	}
}

func metricsOf(h *History) string {
	in := analysis.Input{Facts: h.Facts, Samples: h.Samples, Txns: h.Txns, Faults: h.Faults}
	in.Facts.Kind = results.ImportKind
	in.Facts.Elsewhere = &results.Elsewhere{Due: true}
	s := analysis.Analyze(in, analysis.Options{})
	worst, _ := analysis.WorstAt(s.Windows.Ops, 100*time.Millisecond)
	c := s.Counts
	return fmt.Sprint(s.Verdict, c.Due, c.OK, c.Rejected, c.Unknown, c.Dropped, s.Throughput, s.Goodput, s.Response.P50, s.Response.Max, s.Service.P50,
		s.SuccessRatio, s.IntervalAvailability, s.UserUptime, worst.Ratio)
}

// A history survives a round trip through EDN, except for dropped operations and for plain operations
// among Elle's transactions. An unanswered read of a queue may come back as failed.
func TestRoundTripEDN(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		h := anyHistory(t)
		h.Samples = slices.DeleteFunc(h.Samples, func(s bench.Sample) bool {
			unanswered := s.Outcome == bench.Unknown && s.Kind == bench.Transact && h.Facts.Object == bench.Queues
			return s.Outcome == bench.Dropped || unanswered && h.Txns[s.Arg-1].Txn.Micros[0].Kind == bench.List
		})
		h.Faults = []bench.Interval{{Fault: "kill(leader)", Start: 1e6, Injected: 2e6, HealFrom: 3e6, End: 4e6}, {Fault: "again", Start: 2e6, Injected: 2e6, HealFrom: 5e6, End: 6e6}}
		var text bytes.Buffer
		left, err := WriteEDN(&text, h)
		if err != nil || left != "" {
			t.Fatal(left, err)
		}
		got, err := parseString(text.String(), Options{Period: h.Facts.Duration, Lease: h.Facts.Lease}) // busy sessions may push the last operations beyond the period
		if err != nil {
			t.Fatalf("%v\n%s", err, &text)
		}
		if wanted, same := describeAll(h), describeAll(got); wanted != same {
			t.Fatalf("written\n%s\nread\n%s", wanted, same)
		}
		if len(got.Faults) != 2 || fmt.Sprint(got.Faults[0].Start, got.Faults[0].Injected, got.Faults[0].HealFrom, got.Faults[0].End) != "1ms 2ms 3ms 4ms" {
			t.Errorf("%+v", got.Faults)
		}
		got.Faults = h.Faults
		sameMetrics(t, h, got)
	})
}

// WriteEDN reports what it omitted.
func TestExportOmissions(t *testing.T) {
	messages := golden.Open(t)
	h := &History{Facts: results.Facts{Nodes: []string{"n1"}, Txns: true}, Samples: []bench.Sample{
		{Kind: bench.Read, Outcome: bench.OK}, {Kind: bench.Read, Outcome: bench.Dropped},
	}}
	h.Txns = []bench.TxnRecord{{ID: 1, Txn: &bench.Txn{Micros: []bench.Micro{{Kind: bench.List}}}}}
	var text bytes.Buffer
	left, err := WriteEDN(&text, h)
	if err != nil || text.Len() > 0 {
		t.Error(left, err, &text)
	}
	golden.Check(t, messages, "left out", left, "1")
}

// Nothing is written for a history that cannot be exported.
func TestUnwritable(t *testing.T) {
	messages := golden.Open(t)
	list := &bench.Txn{Micros: []bench.Micro{{Kind: bench.List, Key: 1}}}
	for name, r := range map[string]bench.TxnRecord{
		"no record":    {ID: 8, Txn: list},
		"no results":   {ID: 7, Txn: list},
		"unknown kind": {ID: 7, Txn: &bench.Txn{Micros: []bench.Micro{{Kind: 99}}}, Reply: &bench.TxnReply{Found: make([]bench.Found, 1)}},
	} {
		h := &History{Samples: []bench.Sample{{Kind: bench.Read, Outcome: bench.OK}, {Kind: bench.Transact, Arg: 7, Outcome: bench.OK}}, Txns: []bench.TxnRecord{r}}
		var text bytes.Buffer
		_, edn := WriteEDN(&text, h)
		for _, err := range []error{WriteCSV(&text, h), edn} {
			var refused *Unwritable
			if !errors.As(err, &refused) || text.Len() > 0 {
				t.Errorf("%s: %v, and wrote %q", name, err, &text)
			}
			golden.Error(t, messages, name, err, "7")
		}
	}
}

// Operations are exported under the names that Jepsen's checkers expect.
func TestExportEDN(t *testing.T) {
	step := func(id uint64, m bench.Micro, f bench.Found) bench.TxnRecord {
		return bench.TxnRecord{ID: id, Txn: &bench.Txn{Micros: []bench.Micro{m}}, Reply: &bench.TxnReply{Found: []bench.Found{f}}}
	}
	for _, c := range []struct {
		object bench.Object
		s      bench.Sample
		r      bench.TxnRecord
		want   string // the completion, after its process
	}{
		{bench.Counters, bench.Sample{Kind: bench.Transact}, step(1, bench.Micro{Kind: bench.Add, Key: 3, Arg: 1}, bench.Found{Value: 4}), ":ok :f :add, :value [3 1], :found 4"},
		{bench.Counters, bench.Sample{Kind: bench.Read, Key: 3}, bench.TxnRecord{}, ":ok :f :read, :value [3 0]"},
		{bench.Counters, bench.Sample{Kind: bench.Read, Key: 3, Class: bench.Probe}, bench.TxnRecord{}, ":ok :f :read, :value [3 nil]"},
		{bench.Queues, bench.Sample{Kind: bench.Transact}, step(1, bench.Micro{Kind: bench.Append, Key: 3, Arg: 9}, bench.Found{}), ":ok :f :enqueue, :value [3 9]"},
		{bench.Queues, bench.Sample{Kind: bench.Transact}, step(1, bench.Micro{Kind: bench.Pop, Key: 3}, bench.Found{Value: 9}), ":ok :f :dequeue, :value [3 9]"},
		{bench.Queues, bench.Sample{Kind: bench.Transact}, step(1, bench.Micro{Kind: bench.Pop, Key: 3}, bench.Found{}), ":fail :f :dequeue, :value [3 nil], :found nil"},
		{bench.Queues, bench.Sample{Kind: bench.Transact}, step(1, bench.Micro{Kind: bench.List, Key: 3}, bench.Found{List: []uint64{9, 8}}), ":ok :f :drain, :value [3 [9 8]]"},
		{bench.Queues, bench.Sample{Kind: bench.Transact, Outcome: bench.Unknown}, step(1, bench.Micro{Kind: bench.List, Key: 3}, bench.Found{}), ":fail :f :drain, :value [3 nil]"},
		{bench.Ranges, bench.Sample{Kind: bench.Transact}, step(1, bench.Micro{Kind: bench.Scan, Key: 3, Arg: 5}, bench.Found{List: []uint64{9}}), ":ok :f :txn, :value [[:scan 3 5 [9]]]"},
		{bench.Locks, bench.Sample{Kind: bench.CAS, Key: 3, Expect: 2, Arg: 5, Result: 2}, bench.TxnRecord{}, ":ok :f :cas, :value [3 [2 5]]"},
		{bench.Locks, bench.Sample{Kind: bench.CAS, Key: 3, Expect: 2, Arg: 5, Result: 7}, bench.TxnRecord{}, ":fail :f :cas, :value [3 [2 5]], :found 7"},
		{bench.Accounts, bench.Sample{Kind: bench.Transact}, step(1, bench.Micro{Kind: bench.Add, Key: 3, Arg: ^uint64(0)}, bench.Found{Value: 4}), ":ok :f :txn, :value [[:add 3 -1 4]]"},
	} {
		s := c.s
		s.Session, s.Outcome, s.Class = 1, cmp.Or(s.Outcome, bench.OK), cmp.Or(s.Class, bench.Main)
		if s.Kind == bench.Transact {
			s.Arg = c.r.ID
		}
		h := &History{Facts: results.Facts{Nodes: []string{"n1"}, Object: c.object}, Samples: []bench.Sample{s}}
		if c.r.Txn != nil {
			h.Txns = []bench.TxnRecord{c.r}
		}
		var text bytes.Buffer
		if _, err := WriteEDN(&text, h); err != nil {
			t.Errorf("%s: %v", c.want, err)
			continue
		}
		lines := strings.Split(text.String(), "\n")
		if got := strings.NewReplacer("{:index 1, :time 0, :type ", "", ", :process 1,", "", "}", "").Replace(lines[1]); got != c.want {
			t.Errorf("%s; want %s", got, c.want)
		}
		if c.object == bench.Locks && !strings.Contains(lines[0], ":lock :acquire") {
			t.Errorf("%s is no acquisition", lines[0])
		}
		if has := strings.Contains(lines[0], ":object :"+string(c.object)); has != (s.Class == bench.Main) {
			t.Errorf("%s tells its object: %t", lines[0], has)
		}
	}
}

// The export gives each operation's phase.
func TestPhase(t *testing.T) {
	h := &History{Faults: []bench.Interval{{NA: "no"}, {Fault: "kill(x)", Start: 10, End: 20}, {Fault: "cut", Start: 30}}}
	for due, want := range map[time.Duration]string{-1: "warm-up", 5: "before", 10: "during 2 kill(x)", 20: "after", 99: "during 3 cut"} {
		if got := h.phase(&bench.Sample{Due: due, Class: bench.Main}); got != want {
			t.Errorf("%d: %s; want %s", due, got, want)
		}
	}
	if got := h.phase(&bench.Sample{Class: bench.Final}); got != "final" {
		t.Error(got)
	}
}

// FuzzRead checks that any input gives either an error or a history that can be analyzed.
func FuzzRead(f *testing.F) {
	for _, s := range []string{
		head + "1,n1,write,7,5,,ok,0,1,2.5\n2,n2,cas,7,[5 6],true,ok,1,1,2\n", head + "1,n1,txn,1,[[:append 1 2] [:r 1 nil]],[[:append 1 2] [:r 1 [2]]],ok,0,1,2\n",
		op("invoke", 0, "cas", "[7 [1 2]]", 1) + op("ok", 0, "cas", "[7 [1 2]]", 2), op("invoke", 0, "txn", "[[:append x 1] [:w 2 3]]", 1) + op("info", 0, "txn", "nil", 2),
		op("invoke", 0, "add", "1", 1) + op("ok", 0, "add", "1", 2), op("invoke", 0, "enqueue", "[1 2]", 1) + op("info", 0, "enqueue", "[1 2]", 2) + op("invoke", 1, "dequeue", "nil", 1) + op("ok", 1, "dequeue", "2", 2),
		"object," + head + "accounts,1,n1,txn,1,[[:add 1 -2] [:r 1 nil]],[[:add 1 -2 5] [:r 1 3]],ok,0,1,2\n", head + "1,n1,txn,1,[[:scan 1 2]],[[:scan 1 2 [3]]],ok,0,1,2\n1,n1,write,1,3,,ok,0,1,2\n",
		head + "1,n1,txn,1,[[:pop 1 nil]],[[:pop 1 2]],ok,0,1,2\n1,n1,txn,1,,,dropped,0,,\n",
		op("invoke", 0, "cas", "[7 [nil [1 2]]]", 1) + op("fail", 0, "cas", `nil, :error [20 "not found"]`, 2) + "{:type :inv",
		op("invoke", 0, "cas", "[0 2]", 1) + op("fail", 0, "cas", `nil, :error {:name :cas-failed}`, 2), head + "1,n1,cas,7,[5 6],false,ok,0,1,2\n" + head + "1,n1,read,7,,,ok,3,3,",
		sequential("write 1", "write 2") + "{:type \"x\n" + sequential("read nil", "txn [[:w 1 2]]", "cas [1 2]", "add 1"),
		head + "1,n1,txn,1,[[:w 1 2]],[[:w 1 2]],ok,0,0,1\n1,n1\n" + strings.Repeat("1,n1,read,7,,,ok,1e12,1e12,1e12\n", 10),
		"{:type :info, :process :nemesis, :f :stop-db, :time 1}{:type :info, :process :nemesis, :f :start, :time 2}" + op("invoke", 0, "read", "nil", 1),
		"{:type :info, :process :nemesis, :f :start, :time 1}" + op("invoke", 0, "read", "nil", 1),
	} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if formatOf([]byte(text)) == Parquet {
			return
		}
		h, err := parseString(text, Options{Period: time.Second})
		if err != nil {
			return
		}
		metricsOf(h)
		var out bytes.Buffer
		var refused *Unwritable
		if err := WriteCSV(&out, h); err != nil && !errors.As(err, &refused) {
			t.Fatal(err)
		}
		if _, err := WriteEDN(&out, h); err != nil && !errors.As(err, &refused) {
			t.Fatal(err)
		}
	})
}
