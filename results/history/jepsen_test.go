package history

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"nines/bench"
	"nines/testbed/support/golden"
)

// op formats a Jepsen operation.
func op(kind string, process int, f, value string, at int) string {
	return fmt.Sprintf("{:type :%s, :process %d, :f :%s, :value %s, :time %d}\n", kind, process, f, value, at)
}

func TestJepsenRegisters(t *testing.T) {
	for _, c := range []struct{ name, text, want string }{
		{"one register", op("invoke", 0, "write", "3", 1000000) + op("ok", 0, "write", "3", 2000000), "main write ok s0 u0 n0 k0 a3 e0 r0 1/1/2"},
		{"a read", op("invoke", 0, "read", "nil", 1000000) + op("ok", 0, "read", "3", 2000000), "main read ok s0 u0 n0 k0 a0 e0 r3 1/1/2"},
		{"of nil", op("invoke", 0, "read", "nil", 1000000) + op("ok", 0, "read", "nil", 2000000), "main read ok s0 u0 n0 k0 a0 e0 r0 1/1/2"},
		{"independent", "[" + op("invoke", 5, "read", "[7 nil]", 1000000) + op("ok", 5, "read", "[7 3]", 2000000) + "]", "main read ok s5 u5 n0 k7 a0 e0 r3 1/1/2"},
		{"a swap", op("invoke", 0, "cas", "[1 2]", 1000000) + op("ok", 0, "cas", "[1 2]", 2000000), "main cas ok s0 u0 n0 k0 a2 e1 r1 1/1/2"},
		{"an independent swap", op("invoke", 0, "cas", "[7 [1 2]]", 1000000) + op("fail", 0, "cas", "[7 [1 2]]", 2000000), "main cas ok s0 u0 n0 k7 a2 e1 r9223372036854775806 1/1/2"},
		{"a write of nobody knows", op("invoke", 0, "write", "3", 1000000) + op("info", 0, "write", "3", 2000000), "main write unknown s0 u0 n0 k0 a3 e0 r0 1/1/2"},
		{"never completed", op("invoke", 0, "write", "3", 1000000), "main write unknown s0 u0 n0 k0 a3 e0 r0 1/1/-"},
		{"records, strings, a nemesis", `#jepsen.history.Op{:index 0, :time 0, :type :info, :process :nemesis, :f :start, :value nil}
#jepsen.history.Op{:index 1, :time 5, :type "invoke", :process 1, :f "write", :value ["k" "v"], :node "n2"} ; and so on
#jepsen.history.Op{:index 2, :time 6, :type :ok, :process 1, :f "write", :value ["k" "v"]}`, "main write ok s1 u1 n0 k1 a1 e0 r0 0.000005/0.000005/0.000006"},
		{"of an export", `{:type :invoke, :process 1, :f :read, :value [1 nil], :time 2000000, :due 1000000, :user 9, :class :probe}` +
			op("invoke", 2, "read", "[1 nil]", 2000000) + op("ok", 1, "read", "[1 4]", 3000000), "probe read ok s1 u9 n0 k1 a0 e0 r4 1/2/3"},
	} {
		h, err := parseString(c.text, Options{})
		if err != nil {
			t.Errorf("%s: %v", c.name, err)
			continue
		}
		if got := describeSample(&h.Samples[0]); got != c.want {
			t.Errorf("%s: %s; want %s", c.name, got, c.want)
		}
	}
}

// Jepsen's named operations become transactions of one micro-operation.
func TestJepsenSteps(t *testing.T) {
	did := func(f, asked, kind, value string) string {
		return op("invoke", 0, f, asked, 1000000) + op(kind, 0, f, value, 2000000)
	}
	found := func(text, found string) string { return strings.TrimSuffix(text, "}\n") + ", :found " + found + "}\n" }
	for _, c := range []struct {
		text, want string
		object     bench.Object
	}{
		{found(did("add", "[3 1]", "ok", "[3 1]"), "4"), "main txn ok [[:add 3 1 4]]", bench.Counters},
		{did("add", "2", "ok", "2"), "main txn ok untold", bench.Counters},
		{did("add", "[3 -1]", "info", "[3 -1]"), "main txn unknown [[:add 3 -1]]", bench.Counters},
		{did("enqueue", "5", "ok", "5"), "main txn ok [[:append 0 5]]", bench.Queues},
		{did("enqueue", "[3 5]", "fail", "[3 5]"), "main txn rejected [[:append 3 5]]", bench.Queues},
		{did("dequeue", "nil", "ok", "5"), "main txn ok [[:pop 0 5]]", bench.Queues},
		{did("dequeue", "[3 nil]", "ok", "[3 5]"), "main txn ok [[:pop 3 5]]", bench.Queues},
		{found(did("dequeue", "[3 nil]", "fail", "[3 nil]"), "nil"), "main txn ok [[:pop 3 nil]]", bench.Queues},
		{did("dequeue", "nil", "fail", "nil, :error :timeout"), "main txn rejected [[:pop 0 nil]]", bench.Queues},
		{did("drain", "nil", "ok", "[5 6 7]"), "final txn ok [[:r 0 [5 6 7]]]", bench.Queues},
		{did("drain", "nil", "ok", "[5 6]"), "final txn ok [[:r 0 [5 6]]]", bench.Queues},
		{did("drain", "[3 nil]", "ok", "[3 [5 6]]"), "final txn ok [[:r 3 [5 6]]]", bench.Queues},
		{found(did("cas", "[3 [1 2]]", "fail", "[3 [1 2]]"), "9"), "main cas ok e1 r9", ""},
		{did("cas", "[3 [1 2]]", "fail", "[3 [1 2]]"), "main cas ok e1 r9223372036854775806", ""},
		{found(did("write", "[3 1]", "fail", "[3 1]"), "9"), "main write rejected e0 r0", ""}, // :found is ignored
	} {
		h := mustParse(t, op("invoke", 9, "read", "nil", 0)+c.text, Options{Period: time.Second})
		s := h.Samples[1]
		got := fmt.Sprintf("%v %v %v", s.Class, s.Kind, s.Outcome)
		switch {
		case s.Kind != bench.Transact:
			got += fmt.Sprintf(" e%d r%d", s.Expect, s.Result)
		case s.Outcome == bench.OK && h.Txns[0].Reply == nil:
			got += " untold"
		default:
			got += " " + string(ednFormatter{}.micros(nil, h.Txns[0].Txn, h.Txns[0].Reply))
		}
		if got != c.want || h.Facts.Object != c.object {
			t.Errorf("%s, %s; want %s of %s", got, h.Facts.Object, c.want, c.object)
		}
	}
}

// Without :time, positions are used as times.
func TestJepsenUntimed(t *testing.T) {
	h := mustParse(t, `{:type :invoke, :process 0, :f :read, :value nil} {:type :ok, :process 0, :f :read, :value 1}`, Options{})
	if s := h.Samples[0]; s.Sent != 0 || s.Done != bench.PlaceStep || !h.Facts.Elsewhere.Untimed {
		t.Errorf("%+v", s)
	}
}

func TestJepsenTransactions(t *testing.T) {
	h := mustParse(t, op("invoke", 0, "txn", "[[:append x 1] [:r y nil] [:r z nil]]", 1)+op("ok", 0, "txn", "[[:append x 1] [:r y nil] [:r z [4 5]]]", 2)+
		op("invoke", 1, "txn", "[[:append y 2]]", 3)+op("fail", 1, "txn", "[[:append y 2]]", 4), Options{})
	if len(h.Txns) != 2 || !h.Facts.Txns {
		t.Fatalf("%+v", h.Txns)
	}
	m, f := h.Txns[0].Txn.Micros, h.Txns[0].Reply.Found
	if m[0].Kind != bench.Append || m[1].Kind != bench.List || m[2].Kind != bench.List || f[1].List != nil || fmt.Sprint(f[2].List) != "[4 5]" || m[0].Arg != 1 {
		t.Errorf("%+v %+v", m, f)
	}
	if m[0].Key != 1 || m[1].Key != 2 || m[2].Key != 3 || h.Txns[1].Txn.Micros[0].Key != 2 || h.Txns[1].Reply != nil {
		t.Errorf("keys: %+v", m)
	}
	h = mustParse(t, op("invoke", 0, "txn", "[[:w 1 1] [:r 2 nil] [:cas 3 4 5] [:add 6 -7]]", 1)+op("ok", 0, "txn", "[[:w 1 1] [:r 2 8] [:cas 3 4 5] [:add 6 -7]]", 2), Options{})
	m, f = h.Txns[0].Txn.Micros, h.Txns[0].Reply.Found
	if m[1].Kind != bench.Read || f[1].Value != 8 || m[2].Expect != 4 || f[2].Value != 4 || int64(m[3].Arg) != -7 {
		t.Errorf("%+v %+v", m, f)
	}
}

func TestJepsenErrors(t *testing.T) {
	messages := golden.Open(t)
	invoke := op("invoke", 0, "read", "nil", 1)
	for text, mentions := range map[string]string{
		"[1]":                              "h:1:2",
		"[{:f :read}]":                     "h:1:2",
		"{:process 0}":                     "h:1:1",
		"{:process 0, :type :okay}":        "h:1:20",
		invoke + "{:process 0, :type :ok}": "h:2:1",
		invoke + "{:process 0, :type :ok, :time 1.5}": "h:2:31",
		invoke + invoke:                       "h:2:1",
		op("ok", 3, "read", "1", 1):           "h:1:1",
		invoke + op("ok", 0, "write", "1", 1): "h:2:1",
		op("invoke", 0, "read", "nil", 2) + op("ok", 0, "read", "1", 1):               "h:2:1",
		op("invoke", 0, "push", "1", 1):                                               "h:1:32",
		op("invoke", 0, "add", "1.5", 1):                                              "h:1:45",
		op("invoke", 0, "enqueue", "[1 2 3]", 1):                                      "h:1:49",
		op("invoke", 0, "drain", "nil", 1) + op("ok", 0, "drain", "5", 2):             "h:2:43",
		op("invoke", 0, "add", "1", 1) + op("invoke", 1, "enqueue", "1", 1):           "h:2:49",
		"{:type :invoke, :process 0, :f :cas, :value [1 3], :time 1, :object :locks}": "",
		"{:type :invoke, :process 0, :f :cas, :value [1 3], :time 1, :object :lock}":  "h:1:69 locks",
		op("invoke", 0, "cas", "1", 1):                                                "h:1:45",
		op("invoke", 0, "write", "[1 2 3]", 1):                                        "h:1:47",
		invoke + op("ok", 0, "read", "[1]", 2):                                        "h:2:42",
		op("invoke", 0, "txn", "7", 1):                                                "h:1:45",
		op("invoke", 0, "txn", "[[:append 1]]", 1):                                    "h:1:46",
		op("invoke", 0, "txn", "[[:add 1 x]]", 1):                                     "h:1:46",
		invoke + "{:type :ok\n " + invoke:                                             "h:4:1",
		"{:process 0, :type :invoke, :f :read, :time 1, :class :x}":                   "h:1:55",
		"{:process 0, :type :invoke, :f :read, :time 1, :due 2}":                      "h:1:53",
		op("invoke", 0, "read", "[1 2 3]", 1) + op("invoke", 1, "r", "(1)", 1):        "h:1:46 h:2:43",
		op("invoke", 0, "txn", "[[:r 1 nil]]", 1) + op("ok", 0, "txn", "nil", 2):      "h:2:41",
	} {
		_, err := parseString(text, Options{})
		golden.Error(t, messages, text, err, mentions)
	}
}

func TestNemesis(t *testing.T) {
	messages := golden.Open(t)
	nemesis := func(f, value string, at int) string {
		return fmt.Sprintf("{:type :info, :process :nemesis, :f :%s, :value %s, :time %d}\n", f, value, at)
	}
	twice := func(names ...string) (text string) {
		for i, f := range names {
			text += nemesis(f, "nil", 10*i) + nemesis(f, "nil", 10*i+1)
		}
		return text
	}
	one := op("invoke", 0, "read", "nil", 0) + op("ok", 0, "read", "1", 1)
	for text, want := range map[string]string{
		twice("kill", "start", "start"):         "nemesis kill 0 1 10 11",
		twice("start", "kill", "kill", "start"): "nemesis kill 10 11 30 31",
		twice("kill-node", "start-partition", "start-node", "start-node", "stop-partition", "stop-partition"): "nemesis kill-node 0 1 20 21; nemesis start-partition 10 11 40 41",
		twice("kill", "start", "start", "stop"): "nemesis kill 0 1 10 11; nemesis start 20 21 30 31",
		nemesis("start", "nil", 1) + nemesis("stop", "nil", 2) + nemesis("start", "nil", 3) + nemesis("stop", "nil", 4): "nemesis start 1 1 2 2; nemesis start 3 3 4 4",
		nemesis("start", "nil", 5) + nemesis("start", "{}", 6) + nemesis("stop", "nil", 8) + nemesis("stop", "nil", 9):  "nemesis start 5 6 8 9",
		nemesis("kill", "nil", 5) + nemesis("kill", "nil", 6) + nemesis("start", "nil", 8) + nemesis("start", "nil", 9): "nemesis kill 5 6 8 9",
		nemesis("start-partition", "nil", 5) + nemesis("stop-partition", "nil", 7):                                      "nemesis start-partition 5 5 7 7",
		nemesis("pause", "nil", 5) + nemesis("start-x", `"cut n1"`, 6) + nemesis("resume", "nil", 7):                    "nemesis pause 5 5 7 7; cut n1 6 6 never never",
		nemesis("bump-clock", "nil", 5): "",
		nemesis("start", "nil", 1) + nemesis("stop", "nil", 2) + nemesis("stop", "nil", 3) + nemesis("start", "nil", 4): "nemesis start 1 1 2 3; nemesis start 4 4 never never",
	} {
		var got []string
		h := mustParse(t, one+text, Options{})
		for _, f := range h.Faults {
			got = append(got, fmt.Sprintf("%s %d %d %d %d", f.Fault, f.Start, f.Injected, f.HealFrom, f.End))
		}
		if got := strings.ReplaceAll(strings.Join(got, "; "), fmt.Sprint(int64(bench.Never)), "never"); got != want {
			t.Errorf("%s\n%q; want %q", text, got, want)
		}
		if want != "" {
			checkNotes(t, messages, want, notesText(h), "--nemesis")
		}
		if note := strings.Contains(strings.Join(h.Facts.Elsewhere.Notes, " "), ":bump-clock"); note != strings.Contains(text, "bump") {
			t.Errorf("%s: %s", text, h.Facts.Elsewhere.Notes)
		}
	}
}

func TestReadFaults(t *testing.T) {
	messages := golden.Open(t)
	for text, want := range map[string]string{
		"fault,start_ms,end_ms\nkill(n1),5000,9000.5\n":                                              "kill(n1) [] 5s 5s 9.0005s 9.0005s",
		"end_ms,start_ms,fault,nodes,heal_ms,injected_ms\n9,5,\"cut, twice\",n1 n2,8,6\n":            "cut, twice [n1 n2] 5ms 6ms 8ms 9ms",
		"fault,start_ms,end_ms\nf,1,\n":                                                              "f [] 1ms 1ms never never",
		`{"fault":"f","start_ms":1,"end_ms":2.5,"nodes":["n1"]}` + "\n\n":                            "f [n1] 1ms 1ms 2.5ms 2.5ms",
		`{"fault":"f","start_ms":1}`:                                                                 "f [] 1ms 1ms never never",
		"\xef\xbb\xbf" + `{"schema":1,"holds":"faults"}` + "\n" + `{"fault":"f","start_ns":1000000}`: "f [] 1ms 0s 0s 0s",
	} {
		path := t.TempDir() + "/faults"
		writeText(t, path, strings.TrimPrefix(text, map[bool]string{true: "\xef\xbb\xbf"}[strings.Contains(text, "schema")]))
		list, _, err := ReadFaults(path)
		if err != nil || len(list) != 1 {
			t.Errorf("%s: %v: %v", text, err, list)
			continue
		}
		f := list[0]
		if got := fmt.Sprint(f.Fault, " ", f.Nodes, " ", f.Start, " ", f.Injected, " ", f.HealFrom, " ", f.End); strings.ReplaceAll(got, bench.Never.String(), "never") != want {
			t.Errorf("%s: %s; want %s", text, got, want)
		}
	}
	for text, mentions := range map[string]string{
		"fault,start\nf,1":                           "F:1 end_ms",
		"fault,start_ms,end_ms\n,x,y":                "F:2 fault start_ms end_ms",
		"fault,start_ms,end_ms\nf,,2":                "F:2 start_ms",
		"fault,start_ms,end_ms\nf,NaN,2":             "F:2 start_ms",
		"fault,start_ms,end_ms\nf,3,2":               "F:2",
		"fault,start_ms,end_ms\nf,3":                 "F:2",
		`{"fault":"f","start":1}`:                    "F:1 start",
		`{"fault":"f","start_ms":1,"end_ms":1e9999}`: "F:1 end_ms",
	} {
		path := t.TempDir() + "/F"
		writeText(t, path, text)
		_, _, err := ReadFaults(path)
		golden.Error(t, messages, text, err, mentions)
	}
}

// A summary row is not a fault.
func TestFaultsWithTotal(t *testing.T) {
	messages := golden.Open(t)
	path := t.TempDir() + "/F"
	writeText(t, path, "fault,start_ms,end_ms\nkill(n1),1,3\nkill(n2),5,6\nTotal,,3\n")
	faults, notes, err := ReadFaults(path)
	if err != nil || len(faults) != 2 {
		t.Errorf("%v, %v", faults, err)
	}
	golden.Check(t, messages, "a total", strings.Join(notes, "\n"), "F:4 Total")
	writeText(t, path, "fault,start_ms,end_ms\n")
	_, notes, err = ReadFaults(path)
	if err != nil || len(notes) != 1 {
		t.Fatal(notes, err)
	}
	messages.Check(t, "no faults", notes[0])
	writeText(t, path, "fault,start_ms,end_ms\n"+strings.Repeat("kill(n1),1,3\n", maxFaults+1))
	_, _, err = ReadFaults(path)
	golden.Error(t, messages, "too many", err, "10000")
}

func TestEmptyFileAndLongPeriod(t *testing.T) {
	messages := golden.Open(t)
	_, err := newBuilder("history.edn", Options{}).read(strings.NewReader("\n"), 1)
	messages.Error(t, "an empty EDN file", err)
	_, err = parseString(op("invoke", 0, "read", "nil", 0), Options{Period: 100_000 * time.Hour})
	golden.Error(t, messages, "a long period", err, "--period")
}
