package maelstrom

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"sync"

	"nines/adapters/server/internal/jsonlines"
)

// A service is one of the stores that Maelstrom offers to nodes. All are the same multi-version store,
// and differ in how old a state a request may see. Time is counted in requests, so stale reads end even
// if nothing is written.
type service struct {
	name string
	lag  int // a request may see the state of up to this many requests ago
	// sequential means that a node never sees an older state than before, and a swap sees the latest.
	sequential bool

	mu       sync.Mutex
	rand     *rand.Rand
	now      int
	seen     map[string]int       // by node: the time of the last state that it saw
	versions map[string][]version // by key, oldest first
}

type version struct {
	written int
	value   json.RawMessage
}

const timestampService = "lin-tso"

func newServices(seed uint64) map[string]*service {
	all := make(map[string]*service)
	for i, s := range []*service{{name: "lin-kv"}, {name: "seq-kv", lag: 32, sequential: true}, {name: "lww-kv", lag: 8}, {name: timestampService}} {
		s.rand, s.seen, s.versions = rand.New(rand.NewPCG(seed, uint64(i))), make(map[string]int), make(map[string][]version)
		all[s.name] = s
	}
	return all
}

type serviceRequest struct {
	Type   string          `json:"type"`
	MsgID  json.RawMessage `json:"msg_id"`
	Key    json.RawMessage `json:"key"`
	Value  json.RawMessage `json:"value"`
	From   json.RawMessage `json:"from"`
	To     json.RawMessage `json:"to"`
	Create bool            `json:"create_if_not_exists"`
}

type object = map[string]any

// serve returns the body of the response to a line that a node or client has sent.
func (s *service) serve(node string, line []byte) ([]byte, error) {
	m, err := jsonlines.Parse[serviceRequest](line)
	if err != nil {
		return nil, err
	}
	body := s.handle(node, m.Body)
	body["in_reply_to"] = m.Body.MsgID
	return json.Marshal(body)
}

func (s *service) handle(node string, r *serviceRequest) object {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.now++
	key, ok := canonical(r.Key), object{"type": r.Type + "_ok"}
	switch {
	case s.name == timestampService && r.Type == "ts":
		ok["ts"] = s.now - 1
	case s.name == timestampService, r.Type != "read" && r.Type != "write" && r.Type != "cas":
		return failure(jsonlines.NotSupported, fmt.Sprintf("%s has no %q request", s.name, r.Type))
	case r.Type == "write":
		s.write(node, key, r.Value)
	case r.Type == "read":
		value, exists := s.read(node, key, s.lag)
		if !exists {
			return failure(jsonlines.KeyDoesNotExist, "key does not exist")
		}
		ok["value"] = value
	default:
		lag := s.lag
		if s.sequential {
			lag = 0
		}
		switch value, exists := s.read(node, key, lag); {
		case !exists && !r.Create:
			return failure(jsonlines.KeyDoesNotExist, "key does not exist")
		case exists && canonical(value) != canonical(r.From):
			return failure(jsonlines.PreconditionFailed, "the key has a different value")
		}
		s.write(node, key, r.To)
	}
	return ok
}

func failure(code int, text string) object {
	return object{"type": "error", "code": code, "text": text}
}

func (s *service) read(node, key string, lag int) (value json.RawMessage, exists bool) {
	at := s.now - s.rand.IntN(lag+1)
	if s.sequential {
		at = max(at, s.seen[node])
		s.seen[node] = at
	}
	for _, v := range s.versions[key] {
		if v.written <= at {
			value, exists = v.value, true
		}
	}
	return value, exists
}

func (s *service) write(node, key string, value json.RawMessage) {
	kept := append(s.versions[key], version{s.now, value})
	for len(kept) > 1 && kept[1].written <= s.now-s.lag {
		kept = kept[1:]
	}
	s.versions[key], s.seen[node] = kept, s.now
}

// canonical returns the same text for equal JSON values, whatever their spacing and order of fields.
func canonical(value json.RawMessage) string {
	var v any
	d := json.NewDecoder(bytes.NewReader(value))
	d.UseNumber()
	_ = d.Decode(&v) // the value is valid, or absent and so null
	text, _ := json.Marshal(v)
	return string(text)
}
