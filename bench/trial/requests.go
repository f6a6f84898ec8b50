package trial

import (
	"slices"
	"sync"
	"time"

	"nines/bench"
	"nines/chaos"
	"nines/results"
)

const (
	// requestPoll is how often the load generator looks for extra requests.
	requestPoll     = 10 * time.Millisecond
	requestsPerPoll = bench.AddedRequestRate / int(time.Second/requestPoll)
	// maxExtraInFlight limits the sessions of extra requests. Further ones are dropped, as in any stream.
	maxExtraInFlight = 2048
)

// extraRequests is the stream of the faults requests and read-keys. It is its own source and picker.
type extraRequests struct {
	// Only the load generator uses these.
	workload bench.Source
	current  extraRequest

	mu        sync.Mutex
	batches   []*requestBatch // those with requests left, oldest first
	written   []uint64        // keys, in the order of their first writes
	isWritten map[uint64]bool
}

// A requestBatch is the requests of one injection. They go to its nodes in turn.
type requestBatch struct {
	nodes       []int
	keys        []uint64 // to read; nil for requests of the workload
	total, sent int
}

type extraRequest struct {
	batch *requestBatch
	n     int
}

// newExtraRequests returns nil if the trial needs none, or cannot have any.
func (t *trial) newExtraRequests() *extraRequests {
	adds := func(f chaos.Fault) bool { return slices.ContainsFunc(chaos.KindsOf(f), bench.AddsRequests) }
	needed := slices.ContainsFunc(t.Faults, func(s chaos.Step) bool { return adds(s.Fault) || slices.ContainsFunc(s.Stage, adds) })
	if !needed || t.result.Facts.Probing || results.KindOf(&t.result.Facts).OnExistingCluster() || t.usesBroker() {
		return nil
	}
	return &extraRequests{workload: t.Sources.Main(t.Load.Sessions + 1), isWritten: make(map[uint64]bool)}
}

// Request sends each node a number of requests of the workload.
func (x *extraRequests) Request(nodes []int, each int) (end func() int) {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.add(&requestBatch{nodes: nodes, total: each * len(nodes)})
}

// ReadKeys sends each node a read of every key that has been written, beginning with the newest.
func (x *extraRequests) ReadKeys(nodes []int) (end func() int) {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.add(&requestBatch{nodes: nodes, keys: x.written, total: len(x.written) * len(nodes)})
}

// add queues a batch. The caller holds x.mu.
func (x *extraRequests) add(b *requestBatch) (end func() int) {
	if b.total > 0 {
		x.batches = append(x.batches, b)
	}
	return func() int {
		x.mu.Lock()
		defer x.mu.Unlock()
		x.batches = slices.DeleteFunc(x.batches, func(other *requestBatch) bool { return other == b })
		return b.sent
	}
}

// note records the key of an operation of the workload.
func (x *extraRequests) note(op *bench.Op) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if op.Txn == nil && bench.OpWrites(op) && !x.isWritten[op.Key] {
		x.isWritten[op.Key] = true
		x.written = append(x.written, op.Key)
	}
}

func (x *extraRequests) stream(until time.Duration) bench.Open {
	var due time.Duration
	sent := 0 // in this poll
	arrivals := func() (time.Duration, bool) {
		sent++
		if x.current.batch == nil || sent == requestsPerPoll {
			due += requestPoll
			sent = 0
		}
		return due, due < until
	}
	skip := func() bool {
		x.current = x.take()
		return x.current.batch == nil
	}
	return bench.Open{Class: bench.Main, Arrivals: arrivals, Skip: skip, Source: x, Picker: x, MaxInFlight: maxExtraInFlight}
}

// take returns the next request, or the zero value.
func (x *extraRequests) take() extraRequest {
	x.mu.Lock()
	defer x.mu.Unlock()
	if len(x.batches) == 0 {
		return extraRequest{}
	}
	b := x.batches[0]
	next := extraRequest{b, b.sent}
	b.sent++
	if b.sent == b.total {
		x.batches = x.batches[1:]
	}
	return next
}

// Next implements [bench.Source].
func (x *extraRequests) Next(op *bench.Op) bool {
	if b := x.current.batch; b.keys != nil {
		*op = bench.Op{Kind: bench.Read, Key: b.keys[len(b.keys)-1-x.current.n/len(b.nodes)]}
		return true
	}
	return x.workload.Next(op)
}

// Observe implements [bench.Observer].
func (x *extraRequests) Observe(op *bench.Op, reply bench.Reply) {
	if o, ok := x.workload.(bench.Observer); ok {
		o.Observe(op, reply)
	}
}

// Pick implements [bench.Picker].
func (x *extraRequests) Pick(*bench.Op) int {
	nodes := x.current.batch.nodes
	return nodes[x.current.n%len(nodes)]
}
