package history

import (
	"strings"
	"testing"

	"nines/bench"
	"nines/testbed/support/golden"
)

// The same operations give the same history, however a Jepsen test writes them.
func TestJepsenOperationSpellings(t *testing.T) {
	const write, read = "main write ok s1 u1 n0 k7 a3 e0 r0 1/1/2", "main read ok s2 u2 n0 k7 a0 e0 r3 3/3/4"
	for name, text := range map[string]string{
		"tuples":                 op("invoke", 1, "write", "[7 3]", 1e6) + op("ok", 1, "write", "[7 3]", 2e6) + op("invoke", 2, "read", "[7 nil]", 3e6) + op("ok", 2, "read", "[7 3]", 4e6),
		"numbers of other forms": op("invoke", 1, "write", "[7.0 0.3e1]", 1e6) + op("ok", 1, "write", "[7 3]", 2e6) + op("invoke", 2, "read", "[70e-1 nil]", 3e6) + op("ok", 2, "read", "[7 3N]", 4e6),
		"a key beside the value": `{:process 1, :type :invoke, :f :write, :key 7, :value 3, :time 1000000} {:process 1, :type :ok, :f :write, :key 7, :value 3, :time 2000000}
{:process 2, :type :invoke, :f :read, :key 7, :time 3000000} {:process 2, :type :ok, :f :read, :key 7, :value 3, :time 4000000}`,
		"lines of JSON": `{"process":1,"type":"invoke","f":"write","value":[7,3],"time":1000000}
{"process": 1, "type": "ok", "f": "write", "value": [7, 3], "time": 2000000}
{"process":2,"type":"invoke","f":"read","value":[7,null],"time":3000000}
{"process" : 2,"type":"ok","f":"read","value":[7,3],"time":4000000}`,
		"a list of JSON": `[{"process":1,"type":"invoke","f":"write","key":7,"value":3,"time":1000000},{"process":1,"type":"ok","f":"write","value":null,"time":2000000},
{"process":2,"type":"invoke","f":"read","key":7,"value":null,"time":3000000},{"process":2,"type":"ok","f":"read","key":7,"value":3,"time":4000000}]`,
	} {
		h := mustParse(t, text, Options{})
		if len(h.Samples) != 2 || describeSample(&h.Samples[0]) != write || describeSample(&h.Samples[1]) != read {
			t.Errorf("%s: %+v", name, h.Samples)
		}
	}
}

// Every process except the nemesis is a client, even if it has a name.
func TestNamedProcesses(t *testing.T) {
	h := mustParse(t, `{:process "writer", :type :invoke, :f :write, :value 5, :time 1} {:process "writer", :type :ok, :f :write, :value 5, :time 2}
{:process :reader, :type :invoke, :f :read, :time 3} {:process :reader, :type :ok, :f :read, :value 5, :time 4}
{:process "nemesis", :type :info, :f :start, :time 5}`, Options{})
	if len(h.Samples) != 2 || h.Samples[0].Session == h.Samples[1].Session || len(h.Faults) != 1 {
		t.Errorf("%+v %+v", h.Samples, h.Faults)
	}
}

// Operations without a :process are sequential.
func TestNoProcesses(t *testing.T) {
	messages := golden.Open(t)
	const one = "{:type :invoke, :f :read, :value [[:r 0 nil] [:r 1 nil]]} {:type :ok, :f :read, :value [[:r 0 1] [:r 1 nil]]}\n"
	if h := mustParse(t, one+one, Options{}); len(h.Txns) != 2 || h.Samples[1].Sent <= h.Samples[0].Done {
		t.Errorf("%+v", h.Samples)
	}
	for text, mentions := range map[string]string{
		"{:type :invoke, :f :read}\n{:type :invoke, :f :read}":                    "h:2:1",
		"{:type :invoke, :f :read}\n{:type :ok, :process 1, :f :read}":            "h:2:1",
		"{:type :invoke, :process 1, :f :read}\n{:type :ok, :f :read}":            "h:2:1",
		op("invoke", 0, "read", "[0 nil]", 1) + op("ok", 0, "read", "[0 1 2]", 2): "",
	} {
		_, err := parseString(text, Options{})
		golden.Error(t, messages, text, err, mentions)
	}
}

// Transactions need no :f.
func TestTransactionsWithoutName(t *testing.T) {
	h := mustParse(t, `{:process 1, :type :invoke, :value [[:append 3 1] [:r 3 nil]], :time 1} {:process 1, :type :ok, :value [[:append 3 1] [:r 3 [1]]], :time 2}`, Options{})
	if s := h.Samples[0]; s.Kind != bench.Transact || len(h.Txns[0].Reply.Found[1].List) != 1 {
		t.Errorf("%+v %+v", s, h.Txns)
	}
}

// Jepsen's long fork test calls its transactions :read and :write.
func TestTransactionsByOtherNames(t *testing.T) {
	h := mustParse(t, op("invoke", 1, "write", "[[:w 3 1]]", 1)+op("ok", 1, "write", "[[:w 3 1]]", 2)+op("invoke", 1, "read", "[[:r 3 nil] [:r 4 nil]]", 3)+op("ok", 1, "read", "[[:r 3 1] [:r 4 nil]]", 4), Options{})
	if len(h.Txns) != 2 || len(h.Txns[1].Reply.Found) != 2 || h.Txns[1].Reply.Found[0].Value != h.Txns[0].Txn.Micros[0].Arg {
		t.Errorf("%+v %+v", h.Samples, h.Txns)
	}
}

// An operation's node comes from its invocation, or else from its completion.
func TestNodeFromCompletion(t *testing.T) {
	messages := golden.Open(t)
	h := mustParse(t, `{:process 1, :type :invoke, :f :read, :time 1} {:process 1, :type :ok, :f :read, :time 2, :node "n2"}
{:process 1, :type :invoke, :f :read, :time 3, :node "n1"} {:process 1, :type :ok, :f :read, :time 4, :node "n2"}
{:process 1, :type :invoke, :f :read, :time 5, :clock-offsets {}}`, Options{})
	var at []string
	for _, s := range h.Samples {
		at = append(at, bench.NodeName(h.Facts.Nodes, s.Node))
	}
	if got := strings.Join(at, " "); got != "n2 n1 "+bench.UnknownNode {
		t.Error(got)
	}
	checkNotes(t, messages, "unknown field", notesText(h), "clock-offsets")
}

// Ambiguous input is rejected.
func TestAmbiguousOperations(t *testing.T) {
	messages := golden.Open(t)
	for text, mentions := range map[string]string{
		`{:process 1, :type :invoke, :f :write, :key 7, :value [7 3], :time 1}`:           "h:1:55",
		`{:process 1, :type :invoke, :key 7, :value [[:w 7 3]], :time 1}`:                 "h:1:1",
		`{"session":1,"kind":"write","key":3,"arg":5,"outcome":"ok"}`:                     "h:1:1",
		`{:process 1, :type :invoke, :value 7, :time 1}`:                                  "h:1:1",
		`{:process nil, :type :invoke, :f :read, :time 1}`:                                "h:1:11",
		op("invoke", 1, "read", "nil", 1) + op("ok", 1, "read", "[7 3]", 2):               "h:2:42",
		op("invoke", 1, "read", "[8 nil]", 1) + op("ok", 1, "read", "[7 3]", 2):           "h:2:42",
		`{"process":1,"type":"invoke","f":"read","time":1} {"process":1,"type":"ok","f":`: "h:1:80",
	} {
		_, err := parseString(text, Options{})
		golden.Error(t, messages, text, err, mentions)
	}
}
