package maelstrom

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"nines/adapters/link"
	"nines/adapters/server/internal/jsonlines"
	"nines/bench"
	"nines/internal/sleep"
)

// A node is the state of a Maelstrom node that survives restarts. It implements [jsonlines.Peer].
type node struct {
	name        string
	net         *network
	port        *link.Endpoint
	events      func(time.Time, bench.Event) // may be nil
	current     atomic.Pointer[process]
	paused      atomic.Bool
	silent      atomic.Int32 // the number of active host-down faults
	served      serviceRecord
	unsupported sync.Map // the types of request to which it has responded with error 10
}

// A process is one run of a node.
type process struct {
	pipe         *jsonlines.Pipe
	initResponse chan jsonlines.Response
	exited       chan struct{}
	connected    bool
	initialized  atomic.Bool
	gotSnapshot  atomic.Bool
}

// newProcess queues init, so that it precedes all other messages. The first process of each node is
// created before any starts, so that no message is lost while the cluster starts.
func (n *node) newProcess() *process {
	ids, _ := json.Marshal(n.net.names) // marshaling strings cannot fail
	p := &process{pipe: jsonlines.NewPipe(), initResponse: make(chan jsonlines.Response, 1), exited: make(chan struct{})}
	p.pipe.Send(n.net.envelope(initClient, n.name, fmt.Appendf(nil, `{"type":"init","msg_id":1,"node_id":%q,"node_ids":%s}`, n.name, ids)))
	return p
}

// initClient sends only init. Its msg_id is always 1, as in Maelstrom, and some nodes rely on that.
const initClient = "c0"

func (p *process) respondToInit(body []byte) {
	var r jsonlines.Response
	_ = json.Unmarshal(body, &r) // only the type matters, and initialize checks it
	select {
	case p.initResponse <- r:
	default: // a duplicate
	}
}

// connect is the node's [host.Process.Connect].
func (n *node) connect(stdin io.WriteCloser, stdout io.ReadCloser, log io.Writer) io.WriteCloser {
	p := n.current.Load()
	if p.connected {
		p = n.newProcess()
		n.net.appender.restart(n.name)
	}
	p.connected = true
	n.current.Store(p)
	n.paused.Store(false)
	n.net.running.Go(func() {
		defer close(p.exited)
		defer p.pipe.Close()
		if err := p.pipe.Serve(stdin, stdout, func(line []byte) error { return n.net.route(n, line) }); err != nil {
			n.abort(err)
		}
	})
	n.net.running.Go(func() { n.initialize(p) })
	return &jsonlines.Stderr{Log: log}
}

const initTimeout = 30 * time.Second

func (n *node) initialize(p *process) {
	select {
	case r := <-p.initResponse:
		if r.Type != "init_ok" {
			n.abort(fmt.Errorf("responded to init with the type %s (%.300v): want init_ok", jsonlines.Excerpt([]byte(r.Type)), r.Text))
			return
		}
		p.initialized.Store(true)
	case <-p.exited: // the cluster reports the exit of the process
	case <-time.After(initTimeout):
		n.abort(fmt.Errorf("did not respond to init within %v: flush standard output after each line", initTimeout))
	}
}

func (n *node) up() bool {
	p := n.current.Load()
	return p.initialized.Load() && !p.pipe.Closed() && !n.paused.Load()
}

// receive passes a message from a link to the process. The message waits if the node is paused, and is
// lost if the node is down.
func (n *node) receive(from string, line any) {
	if n.current.Load().pipe.Send(line.([]byte)) && from != n.name && !n.paused.Load() {
		n.net.traffic.arrive(from, n.name, line.([]byte))
		n.reportSnapshot(line.([]byte))
	}
}

var errDown = fmt.Errorf("the node is down: %w", bench.ErrRejected)

// Call implements [jsonlines.Peer].
func (n *node) Call(ctx context.Context, r jsonlines.Request) (response *jsonlines.Response, err error) {
	if p := n.current.Load(); p.initialized.Load() {
		r.ID = n.net.lastID.Add(1)
		response, err = n.net.calls.Start(p.pipe, r)(ctx)
		if err == nil && response.Is(jsonlines.NotSupported) && !n.net.unsupportedByAll(n, r.Type) {
			_ = n.net.ignored.add(n.name, fmt.Errorf("responded to a %s request with error 10, not supported", r.Type)) // the request is rejected
			return nil, response.Err()
		}
	} else if err = n.net.calls.Err(); err == nil {
		err = errDown
	}
	for err != nil && n.silent.Load() > 0 { // a machine that is down does not refuse requests
		if !sleep.For(ctx, 10*time.Millisecond) {
			return nil, context.Cause(ctx)
		}
	}
	return response, err
}

// Fail implements [jsonlines.Peer].
func (n *node) Fail(err error) error { return n.net.ignored.add(n.name, err) }

// abort ends the trial because the node has broken the protocol.
func (n *node) abort(err error) {
	_ = n.net.calls.Fail(fmt.Errorf("node %s %w; its standard error is in nodes/%s.log in the trial's directory", n.name, err, n.name)) // every call returns the error
}
