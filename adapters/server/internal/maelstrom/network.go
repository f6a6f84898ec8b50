package maelstrom

import (
	"encoding/json"
	"fmt"
	"regexp"
	"sync"
	"sync/atomic"

	"nines/adapters/host"
	"nines/adapters/link"
	"nines/adapters/server/internal/jsonlines"
)

// A network routes the messages of a cluster.
type network struct {
	names    []string
	nodes    map[string]*node
	fabric   *link.Fabric
	calls    *jsonlines.Calls
	services map[string]*service
	traffic  *traffic
	appender appender
	ignored  ignored
	lastID   atomic.Uint64 // of a message
	running  sync.WaitGroup
}

func newNetwork(w *host.World) (*network, error) {
	links := w.Links
	links.Nodes, links.Seed = w.Nodes, w.Seed
	fabric, err := link.New(links)
	if err != nil {
		return nil, err
	}
	net := &network{names: w.Nodes, nodes: make(map[string]*node), fabric: fabric, calls: jsonlines.NewCalls(), services: newServices(w.Seed)}
	net.traffic = newTraffic(w.Nodes)
	net.appender.nodes = len(w.Nodes)
	for _, name := range w.Nodes {
		n := &node{name: name, net: net, events: w.Events}
		if n.port, err = fabric.Attach(name); err != nil {
			fabric.Close()
			return nil, err
		}
		n.current.Store(n.newProcess())
		n.port.Handle(n.receive)
		net.nodes[name] = n
	}
	return net, nil
}

// route forwards a line that a node has printed. The link is chosen by that node and not by src, because
// a node may forward a request under its client's name.
func (net *network) route(from *node, line []byte) error {
	m, err := jsonlines.Parse[json.RawMessage](line)
	switch {
	case err != nil:
		return err
	case net.nodes[m.Dest] != nil:
		net.traffic.send(from.name)
		net.appender.send(from.name, line)
		from.port.Send(m.Dest, net.envelope(m.Src, m.Dest, *m.Body), len(line))
	case net.services[m.Dest] != nil:
		return net.callService(from, m, line)
	case m.Dest == initClient:
		from.current.Load().respondToInit(*m.Body)
	case clientName.MatchString(m.Dest):
		net.deliver(from, line)
	default:
		return fmt.Errorf("sent a message to %q, which is not a node, a client or a service: %s", m.Dest, jsonlines.Excerpt(line))
	}
	return nil
}

// callService sends the service's response to the src of the request, which may be a client or another node.
func (net *network) callService(from *node, m jsonlines.Message[json.RawMessage], line []byte) error {
	to := m.Src
	if net.nodes[to] == nil && !clientName.MatchString(to) {
		to = from.name
	}
	body, err := net.services[m.Dest].serve(to, line)
	if err != nil {
		return err
	}
	if response, n := net.envelope(m.Dest, to, body), net.nodes[to]; n != nil {
		n.current.Load().pipe.Send(response)
	} else {
		net.deliver(from, response)
	}
	return nil
}

func (net *network) deliver(from *node, response []byte) {
	if _, err := net.calls.Deliver(response); err != nil {
		_ = net.ignored.add(from.name, err) // the request times out
	}
}

// envelope returns the line for a message. Like Maelstrom's, it has a unique id, which some nodes require.
func (net *network) envelope(src, dest string, body []byte) []byte {
	quoted, _ := json.Marshal(src) // marshaling a string cannot fail
	return fmt.Appendf(nil, `{"id":%d,"src":%s,"dest":%q,"body":%s}`, net.lastID.Add(1), quoted, dest, body)
}

// unsupportedByAll records that a node has responded to a type of request with error 10, and reports whether
// all nodes have. Until then, it may be the way in which followers refuse requests.
func (net *network) unsupportedByAll(n *node, request string) bool {
	n.unsupported.Store(request, true)
	for _, other := range net.nodes {
		if _, ok := other.unsupported.Load(request); !ok {
			return false
		}
	}
	return true
}

var clientName = regexp.MustCompile(`^c\d+$`)

// close waits for the goroutines of the nodes, whose processes must have exited.
func (net *network) close() {
	net.running.Wait()
	net.fabric.Close()
}
