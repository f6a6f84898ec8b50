package jsonlines

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"testing"

	"nines/bench"
	"nines/testbed/support/golden"
)

type numbers struct{}

func (numbers) AppendKey(b []byte, key uint64) []byte { return strconv.AppendUint(b, key, 10) }

func (numbers) AppendValue(b []byte, id uint64, _ uint32) []byte {
	return strconv.AppendUint(b, id, 10)
}

func (numbers) ParseValue(v json.RawMessage) (uint64, error) {
	return strconv.ParseUint(string(v), 10, 64)
}

// A script is a peer that responds with the given bodies in turn, through the parser.
type script struct {
	*Calls
	bodies []string
	sent   []string
}

func (s *script) Call(ctx context.Context, r Request) (*Response, error) {
	if len(s.bodies) == 0 {
		return nil, context.DeadlineExceeded
	}
	s.sent = append(s.sent, r.Type+string(r.Fields))
	wait := s.Start(NewPipe(), r)
	if _, err := s.Deliver(fmt.Appendf(nil, `{"body":{%s,"in_reply_to":%d}}`, s.bodies[0], len(s.sent))); err != nil {
		_ = s.Fail(err)
	}
	s.bodies = s.bodies[1:]
	return wait(ctx)
}

func do(ctx context.Context, op *bench.Op, bodies ...string) (bench.Reply, []string, error) {
	peer := &script{Calls: NewCalls(), bodies: bodies}
	r, err := (&Session{Peer: peer, Codec: numbers{}}).Do(ctx, op)
	return r, peer.sent, err
}

func appendAndRead() *bench.Op {
	return &bench.Op{Kind: bench.Transact, Txn: &bench.Txn{Micros: []bench.Micro{{Kind: bench.Append, Key: 1, Arg: 6}, {Kind: bench.List, Key: 2}}}}
}

func failure(code int) string { return fmt.Sprintf(`"type":"error","code":%d`, code) }

func TestResponses(t *testing.T) {
	read, cas := &bench.Op{Kind: bench.Read}, &bench.Op{Kind: bench.CAS, Expect: 4, Arg: 5}
	reads := func(value string) string { return `"type":"read_ok","value":` + value }
	for name, c := range map[string]struct {
		op     *bench.Op
		bodies []string
		want   string
	}{
		"read":                   {read, []string{reads("7")}, "7"},
		"read of null":           {read, []string{reads("null")}, "0"},
		"read of an absent key":  {read, []string{failure(20)}, "0"},
		"read without a value":   {read, []string{`"type":"read_ok"`}, "fatal"},
		"wrong type":             {read, []string{`"type":"write_ok"`}, "fatal"},
		"code as a string":       {read, []string{`"type":"error","code":"11"`}, "fatal"},
		"not supported":          {cas, []string{failure(10)}, "fatal"},
		"unavailable":            {cas, []string{failure(11)}, "rejected"},
		"timeout":                {cas, []string{failure(0)}, "unknown"},
		"no code":                {cas, []string{`"type":"error"`}, "unknown"},
		"crash":                  {cas, []string{failure(13)}, "unknown"},
		"custom code":            {cas, []string{failure(1000)}, "unknown"},
		"swap":                   {cas, []string{`"type":"cas_ok"`}, "4"},
		"swap of an absent key":  {cas, []string{failure(20)}, "0"},
		"mismatch with found":    {cas, []string{failure(22) + `,"found":9`}, "9"},
		"mismatch, then a read":  {cas, []string{failure(22), reads("9")}, "9"},
		"mismatch, failing read": {cas, []string{failure(22), failure(13)}, "rejected"},
		"mismatch, then a match": {cas, []string{failure(22), reads("4"), failure(22), reads("8")}, "8"},
		"second swap times out":  {cas, []string{failure(22), reads("4")}, "unknown"},
		"conflict":               {appendAndRead(), []string{failure(30)}, "rejected"},
		"short txn":              {appendAndRead(), []string{`"type":"txn_ok","txn":[]`}, "fatal"},
		"txn without a list":     {appendAndRead(), []string{`"type":"txn_ok","txn":[[],["r",2,3]]`}, "fatal"},
	} {
		r, _, err := do(t.Context(), c.op, c.bodies...)
		got := fmt.Sprint(r.Value)
		if errors.Is(err, bench.ErrFatal) {
			got = "fatal"
		} else if err != nil {
			got = bench.OutcomeOf(err).String()
		}
		if got != c.want {
			t.Errorf("%s: got %s (%v), want %s", name, got, err, c.want)
		}
	}
}

func TestTxn(t *testing.T) {
	r, sent, err := do(t.Context(), appendAndRead(), `"type":"txn_ok","txn":[["append",1,6],["r",2,[8,9]]]`)
	if err != nil || !reflect.DeepEqual(r.Txn.Found, []bench.Found{{}, {List: []uint64{8, 9}}}) || sent[0] != `txn,"txn":[["append",1,6],["r",2,null]]` {
		t.Errorf("sent %s, got %+v, %v", sent, r.Txn, err)
	}
}

func TestTheQueueIsBounded(t *testing.T) {
	p, line, sent := NewPipe(), make([]byte, 1<<20), 0
	for sent < 100 && p.Send(line) {
		sent++
	}
	if sent != maxQueue>>20 {
		t.Errorf("%d MiB are queued for a process that does not read", sent)
	}
}

func TestStderrLogsTheBeginningAndTheEnd(t *testing.T) {
	var log bytes.Buffer
	s := Stderr{Log: &log}
	for i := range 1_000_000 {
		fmt.Fprintln(&s, "line", i)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	got := strings.TrimSpace(log.String())
	if len(got) > headSize+2*tailSize || !strings.HasPrefix(got, "line 0\n") || !strings.HasSuffix(got, "line 999999") {
		t.Errorf("the log has %d bytes and ends with %q", len(got), got[len(got)-20:])
	}
	var notes []string
	for line := range strings.Lines(got) {
		if !strings.HasPrefix(line, "line ") {
			notes = append(notes, line)
		}
	}
	if len(notes) == 0 {
		t.Error("nothing marks the omission")
	}
	golden.Open(t).Check(t, "omission", strings.Join(notes, ""))
}

// FuzzOutput passes arbitrary output through the line reader, and as the response to each operation.
func FuzzOutput(f *testing.F) {
	for _, seed := range []string{
		`"type":"read_ok","value":1`, failure(22) + `,"found":null,"text":{}`, `"type":"txn_ok","txn":[null,["r",2,[1,null]]]`,
		"{\"dest\":\"c1\",\"body\":{\"in_reply_to\":1}}\r\n\n{\"body\":null}\n{",
	} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		err := readLines(strings.NewReader(text), func(line []byte) error {
			_, err := NewCalls().Deliver(line)
			return err
		})
		for _, op := range []*bench.Op{{Kind: bench.Read}, {Kind: bench.CAS, Expect: 1}, appendAndRead()} {
			if strings.Contains(text, "}") && !json.Valid([]byte("{"+text+"}")) {
				break // the text could end the body before in_reply_to, and the call would wait forever
			}
			r, _, opErr := do(t.Context(), op, text)
			if opErr == nil && op.Txn != nil && len(r.Txn.Found) != len(op.Txn.Micros) {
				t.Errorf("%d results for %d micro-operations", len(r.Txn.Found), len(op.Txn.Micros))
			}
			err = errors.Join(err, opErr)
		}
		if err != nil && len(err.Error()) > 8<<10 {
			t.Errorf("an error of %d bytes", len(err.Error()))
		}
	})
}
