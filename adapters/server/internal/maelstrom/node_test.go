package maelstrom

import (
	"encoding/json"
	"fmt"
	"os"
	"testing"

	"go.uber.org/goleak"
)

// TestMain also runs the test binary as a node.
func TestMain(m *testing.M) {
	if len(os.Args) == 3 && os.Args[1] == "test-node" {
		(&testNode{mode: os.Args[2], data: make(map[float64]any)}).run()
		return
	}
	goleak.VerifyTestMain(m)
}

// A testNode is a primary, n2, or a backup that forwards requests to it under the client's name. In the
// mode "stale reads", a backup serves reads from its own copy. Like many nodes, it decodes numbers as
// floating point, and exits at a request that its workload does not have.
type testNode struct {
	mode, id string
	peers    []any
	data     map[float64]any
}

type testMessage struct {
	Src  string `json:"src"`
	Dest string `json:"dest"`
	Body object `json:"body"`
}

const primary = "n2"

func (n *testNode) run() {
	in := json.NewDecoder(os.Stdin)
	for m := (testMessage{}); in.Decode(&m) == nil; m = (testMessage{}) {
		fmt.Fprintln(os.Stderr, "received", m)
		switch kind := m.Body["type"]; {
		case kind == "init":
			n.id, n.peers = m.Body["node_id"].(string), m.Body["node_ids"].([]any)
			n.reply(m, object{"type": "init_ok"})
		case n.mode == "garbage":
			fmt.Println("debug: got a request")
		case kind == "replicate":
			n.data[m.Body["key"].(float64)] = m.Body["value"]
		case (kind == "txn") != (n.mode == "txn"):
			os.Exit(1)
		case n.id == primary, kind == "read" && n.mode == "stale reads":
			n.reply(m, n.apply(m.Body))
		default:
			n.send(testMessage{m.Src, primary, m.Body})
		}
	}
}

func (*testNode) send(m testMessage) { _ = json.NewEncoder(os.Stdout).Encode(m) }

func (n *testNode) reply(to testMessage, body object) {
	body["in_reply_to"] = to.Body["msg_id"]
	n.send(testMessage{n.id, to.Src, body})
}

func (n *testNode) apply(r object) object {
	key, _ := r["key"].(float64)
	value, exists := n.data[key]
	switch kind := r["type"]; {
	case kind == "txn":
		for _, m := range r["txn"].([]any) {
			m := m.([]any)
			if list, _ := n.data[m[1].(float64)].([]any); m[0] == "r" {
				m[2] = list
			} else {
				n.data[m[1].(float64)] = append(list, m[2])
			}
		}
		return object{"type": "txn_ok", "txn": r["txn"]}
	case kind == "write":
		n.set(key, r["value"])
		return object{"type": "write_ok"}
	case !exists:
		return failure(20, "absent")
	case kind == "read":
		return object{"type": "read_ok", "value": value}
	case value != r["from"]:
		return failure(22, "differs")
	}
	n.set(key, r["to"])
	return object{"type": "cas_ok"}
}

func (n *testNode) set(key float64, value any) {
	n.data[key] = value
	for _, peer := range n.peers {
		if peer != n.id {
			n.send(testMessage{n.id, peer.(string), object{"type": "replicate", "key": key, "value": value}})
		}
	}
}
