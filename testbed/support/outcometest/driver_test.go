//go:build unix

package outcometest_test

import (
	"encoding/json"
	"net"
	"os"
	"sync"
	"testing"
)

// The example drivers have only reads and writes. For the other requests of the protocol, the test binary acts
// as a driver that relays each request to a mock store.

// driverArgument makes the test binary run as that driver.
const driverArgument = "relay-driver"

type object = map[string]any

// runDriver relays the body of each request over a new connection, until its input ends.
func runDriver() {
	var (
		address string
		output  sync.Mutex
	)
	for in := json.NewDecoder(os.Stdin); ; {
		var r struct {
			Src, Dest string
			Body      object
		}
		if in.Decode(&r) != nil {
			return
		}
		if r.Body["type"] == "init" {
			address = r.Body["addresses"].(object)[r.Body["node_id"].(string)].(string)
		}
		go func() {
			body := relay(address, r.Body)
			body["in_reply_to"] = r.Body["msg_id"]
			output.Lock()
			defer output.Unlock()
			_ = json.NewEncoder(os.Stdout).Encode(object{"src": r.Dest, "dest": r.Src, "body": body}) // the input ends too
		}()
	}
}

func relay(address string, request object) (response object) {
	const unavailable, crash = 11, 13
	c, err := net.Dial("tcp", address)
	if err != nil {
		return object{"type": "error", "code": unavailable}
	}
	defer c.Close()
	if json.NewEncoder(c).Encode(request) != nil || json.NewDecoder(c).Decode(&response) != nil {
		return object{"type": "error", "code": crash}
	}
	return response
}

// serveStore serves the mock store, which responds to one request on each connection.
func serveStore(t *testing.T, ip, port string) {
	l, err := net.Listen("tcp", ip+":"+port)
	if err != nil {
		t.Fatal(err)
	}
	s := &store{values: make(object)}
	var all sync.WaitGroup
	all.Go(func() {
		for c, err := l.Accept(); err == nil; c, err = l.Accept() {
			all.Go(func() {
				defer c.Close()
				var r storeRequest
				if json.NewDecoder(c).Decode(&r) == nil {
					_ = json.NewEncoder(c).Encode(s.apply(r)) // the proxy may have closed the connection
				}
			})
		}
	})
	t.Cleanup(func() {
		_ = l.Close()
		all.Wait()
	})
}

type storeRequest struct {
	Type, Key       string
	Value, From, To any
	Txn             [][3]any
}

type store struct {
	mu     sync.Mutex
	values object
}

func (s *store) apply(r storeRequest) object {
	const preconditionFailed = 22
	s.mu.Lock()
	defer s.mu.Unlock()
	response := object{"type": r.Type + "_ok"}
	switch r.Type {
	case "read":
		response["value"] = s.values[r.Key]
	case "write":
		s.values[r.Key] = r.Value
	case "cas":
		if s.values[r.Key] != r.From {
			return object{"type": "error", "code": preconditionFailed}
		}
		s.values[r.Key] = r.To
	case "txn":
		for i, micro := range r.Txn {
			key := micro[1].(string)
			if list, _ := s.values[key].([]any); micro[0] == "append" {
				s.values[key] = append(list, micro[2])
			} else {
				r.Txn[i][2] = list
			}
		}
		response["txn"] = r.Txn
	}
	return response
}
