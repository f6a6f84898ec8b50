package readback

import (
	"context"
	"errors"
	"fmt"
	"hash/maphash"
	"maps"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"nines/bench"
	"nines/internal/sleep"
)

// stableTime is how long the data must stay the same. Replicas that apply writes late may agree on old data.
const stableTime = time.Second

var errDown = errors.New("it is down")

// converge reads every key through every node, until all return the same data as before or the settle time has
// passed. That needs nothing but ordinary reads, so it works with any client. It returns the nodes for the
// final reads.
func (r *Reader) converge(ctx context.Context) (nodes []int) {
	f := r.Facts
	f.MayLag = true
	began := time.Now()
	seed := maphash.MakeSeed()
	earlier := r.scan(ctx, []string{f.Nodes[r.up()[0]]}, seed)[0]
	if errors.Is(earlier.Err, errDown) || errors.Is(earlier.Err, bench.ErrFatal) {
		return r.up()
	}
	for round := 1; sleep.For(ctx, stableTime); round++ {
		scans := r.scan(ctx, f.Nodes, seed)
		compared := Compare(f.Nodes, scans, -1)
		reference := Scan{Err: errDown}
		if at := slices.Index(f.Nodes, compared.Reference); at >= 0 {
			reference = scans[at]
		}
		down := slices.ContainsFunc(scans, func(s Scan) bool { return s.Err == errDown })
		failed := slices.ContainsFunc(scans, func(s Scan) bool { return s.Err != nil && s.Err != errDown })
		stable := earlier.Err == nil && reference.Err == nil && maps.Equal(earlier.Values, reference.Values)
		if stable && !failed && !differ(compared) {
			f.MayLag = down // that node may have writes that the others lack
			return r.up()
		}
		if round > 1 && time.Since(began) >= r.Settle {
			if differ(compared) && f.Replicas == nil {
				compared.Waited = time.Since(began)
				f.Replicas = compared
			}
			return r.reference(compared)
		}
		earlier = reference
	}
	return r.up()
}

// scan reads the nodes concurrently.
func (r *Reader) scan(ctx context.Context, nodes []string, seed maphash.Seed) []Scan {
	ctx, cancel := context.WithTimeout(ctx, r.longest()*time.Duration(len(nodes)))
	defer cancel()
	scans := make([]Scan, len(nodes))
	var all sync.WaitGroup
	for i, node := range nodes {
		if !r.Status.Status(node).Up {
			scans[i].Err = errDown
			continue
		}
		sources := make([]bench.Source, max(1, r.Clients/len(nodes)))
		source := r.Sources(len(sources))
		for k := range sources {
			sources[k] = source(k)
		}
		all.Go(func() { scans[i] = r.scanNode(ctx, node, sources, seed) })
	}
	all.Wait()
	r.alive()
	return scans
}

// scanNode reads one node, with one session for each source. It ends at the first failure.
func (r *Reader) scanNode(ctx context.Context, node string, sources []bench.Source, seed maphash.Seed) Scan {
	var mu sync.Mutex
	values := make(map[string]uint64)
	visit := func(key uint64, found bench.Found) {
		mu.Lock()
		defer mu.Unlock()
		if found.Value != bench.IdleValue || len(found.List) > 0 {
			values[fmt.Sprintf("%016x", key)] = maphash.String(seed, fmt.Sprint(found))
		}
		r.alive()
	}
	sessions, ctx := errgroup.WithContext(ctx)
	for _, source := range sources {
		sessions.Go(func() error { return r.readAll(ctx, node, source, visit) })
	}
	err := sessions.Wait()
	return Scan{values, err}
}

func (r *Reader) readAll(ctx context.Context, node string, source bench.Source, visit func(key uint64, found bench.Found)) error {
	var op bench.Op
	if !source.Next(&op) {
		return nil
	}
	session, err := r.dialer(func() {}).Dial(ctx, node, r.Sessions.Add(1))
	if err != nil {
		return err
	}
	defer session.Close()
	for more := true; more; more = source.Next(&op) {
		if err := ctx.Err(); err != nil {
			return err
		}
		within, cancel := context.WithTimeout(ctx, r.Timeout)
		reply, err := session.Do(within, &op)
		cancel()
		switch {
		case err != nil:
			return err
		case op.Txn == nil:
			visit(op.Key, bench.Found{Value: reply.Value})
		case reply.Txn == nil || len(reply.Txn.Found) != len(op.Txn.Micros):
			return errors.New("the reply to a transaction is incomplete")
		default:
			for i, found := range reply.Txn.Found {
				visit(op.Txn.Micros[i].Key, found)
			}
		}
	}
	return nil
}
