package declared

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"nines/adapters/host/inproc"
	"nines/adapters/replica"
	"nines/adapters/system"
	"nines/bench"
	"nines/bench/run/setup"
	"nines/chaos"
)

// Lacks starts a cluster with the default settings, and returns the faults that a trial would find to be not applicable
// although the declaration allows them. It takes about as long as an election.
//
// A panic in Open or Close is an error, and so is a cluster that hangs. Go cannot end the goroutines of such a cluster,
// so they remain until the process exits.
func Lacks(s system.System) (chaos.Caps, error) {
	configured, err := s.With(nil)
	if err != nil {
		return 0, err
	}
	timing := replica.Timing{Heartbeat: 50 * time.Millisecond, Election: 500 * time.Millisecond}
	requestLimit := 10 * max(timing.Election, configured.Elections.Timeout)
	limit := 2 * requestLimit // as long again for starting and closing
	type outcome struct {
		lacks chaos.Caps
		err   error
	}
	done := make(chan outcome, 1)
	go func() {
		var o outcome
		defer func() { done <- o }()
		defer panicAsError(&o.err)
		o.lacks, o.err = probe(configured, timing, requestLimit)
	}()
	select {
	case o := <-done:
		return o.lacks, o.err
	case <-time.After(limit):
		return 0, fmt.Errorf("it did not start, respond and close within %v", limit)
	}
}

// panicAsError must be deferred.
func panicAsError(err *error) {
	if p := recover(); p != nil {
		*err = fmt.Errorf("panic: %v", p)
	}
}

// probe does the work of [Lacks]. Only its requests have a time limit.
func probe(configured system.System, timing replica.Timing, requestLimit time.Duration) (lacks chaos.Caps, err error) {
	o := &observer{declared: configured}
	configured.Open = func(env replica.Env) (_ replica.Replica, err error) {
		defer panicAsError(&err) // so that the host closes the nodes that have started
		return o.open(env)
	}
	nodes := setup.NodeNames(cmp.Or(configured.Nodes, 3*max(configured.Replicas, 1)))
	c, err := prepare(&configured).Start(inproc.Config{Nodes: nodes, Timing: timing, Seed: 1})
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	lacks = chaos.CapsOf(c).Lacks(chaos.CanTransfer | chaos.CanMember)
	ctx, cancel := context.WithTimeout(context.Background(), requestLimit)
	defer cancel()
	for i, node := range nodes { // some requests then cross a link, even if the keys are sharded
		if err := writeAndRead(ctx, c, node, uint64(i+1), timing.Heartbeat); err != nil {
			return lacks, fmt.Errorf("a request to %s: %w", node, err)
		}
	}
	return lacks | o.use.unused(), nil
}

// writeAndRead retries after a pause while a request is rejected.
func writeAndRead(ctx context.Context, c bench.Cluster, node string, session uint64, pause time.Duration) error {
	client, err := c.Dial(ctx, node, session)
	if err != nil {
		return err
	}
	defer client.Close()
	for _, op := range []bench.Op{{Kind: bench.Write, Arg: session, Size: 16}, {Kind: bench.Read}} {
		_, err := client.Do(ctx, &op)
		for errors.Is(err, bench.ErrRejected) && ctx.Err() == nil {
			time.Sleep(pause)
			_, err = client.Do(ctx, &op)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// unused returns the capabilities of which no fault can affect the nodes.
func (u *resourceUse) unused() (caps chaos.Caps) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.readStores()
	caps = chaos.CanSkew | chaos.CanDrift | chaos.CanDisk | chaos.CanAppend
	for _, kind := range chaos.Kinds() {
		if u.whyIneffective([]string{kind.Name}) == "" {
			caps &^= kind.Needs
		}
	}
	return caps
}
