package maelstrom

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"nines/adapters/server/internal/jsonlines"
)

func request(t *testing.T, s *service, node, fields string) *jsonlines.Response {
	t.Helper()
	line, err := s.serve(node, fmt.Appendf(nil, `{"body":{"msg_id":7,%s}}`, fields))
	if err != nil {
		t.Fatal(err)
	}
	var r jsonlines.Response
	if err := json.Unmarshal(line, &r); err != nil || r.InReplyTo != 7 {
		t.Fatalf("response %s (%v)", line, err)
	}
	return &r
}

func TestLinKV(t *testing.T) {
	s := newServices(1)["lin-kv"]
	for _, step := range [][2]string{
		{`"type":"read","key":"k"`, "error 20 "},
		{`"type":"cas","key":"k","from":1,"to":2`, "error 20 "},
		{`"type":"cas","key":"k","from":null,"to":{"a":1,"b":[2]},"create_if_not_exists":true`, "cas_ok 0 "},
		{`"type":"cas","key":"k","from":{"a":1},"to":3`, "error 22 "},
		{`"type":"cas","key":"k","from":{ "b": [2], "a": 1 },"to":3`, "cas_ok 0 "},
		{`"type":"write","key":["k"],"value":4`, "write_ok 0 "},
		{`"type":"read","key":"k"`, "read_ok 0 3"},
		{`"type":"ts"`, "error 10 "},
	} {
		if r := request(t, s, "n1", step[0]); fmt.Sprintf("%s %d %s", r.Type, r.Code, string(r.Value)) != step[1] {
			t.Errorf("%s: got %+v, want %s", step[0], r, step[1])
		}
	}
}

// While one node writes increasing values, another reads: seq-kv may return stale values, and lww-kv may
// also go back in time. Every store converges.
func TestTheWeakStoresAreWeak(t *testing.T) {
	const last = 200
	for name, want := range map[string]struct{ stale, monotonic bool }{"lin-kv": {false, true}, "seq-kv": {true, true}, "lww-kv": {true, false}} {
		s, stale := newServices(1)[name], false
		var seen []int
		for i := 1; i <= last+50; i++ {
			if i <= last {
				request(t, s, "n1", fmt.Sprintf(`"type":"write","key":1,"value":%d`, i))
			}
			var value int
			_ = json.Unmarshal(request(t, s, "n2", `"type":"read","key":1`).Value, &value) // an absent key counts as 0
			seen, stale = append(seen, value), stale || value < min(i, last)
		}
		if stale != want.stale || slices.IsSorted(seen) != want.monotonic || seen[len(seen)-1] != last || len(s.versions["1"]) > s.lag+1 {
			t.Errorf("%s: read %v and keeps %d versions, want %+v and the last value at the end", name, seen, len(s.versions["1"]), want)
		}
	}
}

// While the old leader is cut off, the other two nodes exchange the same messages.
func TestTheBusiestNodeFollowsAnElection(t *testing.T) {
	nodes := []string{"n1", "n2", "n3"}
	tr, cutOff := newTraffic(nodes), ""
	heartbeat := func(leader string) {
		for _, follower := range slices.DeleteFunc(slices.Clone(nodes), func(n string) bool { return n == leader }) {
			if tr.send(leader); leader != cutOff && follower != cutOff {
				tr.arrive(leader, follower, nil)
				tr.send(follower)
				tr.arrive(follower, leader, nil)
			}
		}
	}
	for _, leader := range []string{"n1", "n3", "n2", "n3", "n1", "n2"} {
		for range 3 {
			if heartbeat(leader); cutOff != "" {
				heartbeat(cutOff)
			}
		}
		if got := tr.busiest(nodes); got != leader {
			t.Errorf("with %q cut off, the busiest node is %s, want %s", cutOff, got, leader)
		}
		for cutOff = leader; tr.of(leader) > 1; {
			if heartbeat(leader); tr.busiest(nodes) != leader {
				t.Fatalf("%s was replaced without an election", leader)
			}
		}
	}
}

func TestTermOf(t *testing.T) {
	for body, want := range map[string]uint64{
		`{"type":"vote","term":7}`: 7, `{"last_term": 3, "term": 12, "last": 5}`: 12, `{"term":"3"}`: 0, `{"term":[1,2]}`: 0, `{"term":`: 0, `{}`: 0,
	} {
		if got := termOf([]byte(body)); got != want {
			t.Errorf("%s has the term %d, want %d", body, got, want)
		}
	}
}

func TestAValueThatWasNotWrittenIsReported(t *testing.T) {
	var n numbers
	n.AppendValue(nil, 42, 0)
	for text, want := range map[string]uint64{"1": 42, "1.0": 42, "0": 0, "2": unwritten, "0.5": unwritten, "-1": unwritten, `"1"`: unwritten, "[1]": unwritten} {
		if id, err := n.ParseValue([]byte(text)); id != want || err != nil {
			t.Errorf("%s is parsed as %d (%v), want %d", text, id, err, want)
		}
	}
}

func FuzzService(f *testing.F) {
	f.Add(`{"body":{"type":"cas","key":[1],"from":{},"to":null,"create_if_not_exists":true,"msg_id":1}}`)
	f.Add(`{"body":{"type":"write"}}`)
	f.Fuzz(func(t *testing.T, line string) {
		for _, s := range newServices(1) {
			if response, err := s.serve("n1", []byte(line)); err == nil && (!json.Valid(response) || slices.Contains(response, '\n')) {
				t.Errorf("%s responds with %q, want one line of JSON", s.name, response)
			}
		}
	})
}
