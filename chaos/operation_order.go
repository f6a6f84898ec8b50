package chaos

import (
	"errors"
	"slices"

	"nines/bench"
	"nines/results"
)

// inTurn takes the nodes one at a time, as the procedure says. change restarts or replaces a node. The steps
// that the procedure does not wait for between nodes follow after the last node, and end with finish.
// Both functions report whether the operation continues.
func (o *operation) inTurn(change, finish func(node string) bool) {
	p := o.fault.procedure
	between := []func(string) bool{o.awaitReady, o.awaitCatchUp, finish}
	var deferred []func(string) bool
	switch p.wait {
	case waitForProcess:
		between, deferred = nil, between
	case waitForReady:
		between, deferred = between[:1], between[1:]
	}
	var order []string
	for left := slices.Clone(o.nodes); len(left) > 0; {
		i := o.next(left)
		node := left[i]
		left = slices.Delete(left, i, i+1)
		order = append(order, node)
		if !o.switchOver([]string{node}) || !change(node) || !eachStep(between, node) {
			return
		}
	}
	for _, node := range order {
		if !eachStep(deferred, node) {
			return
		}
	}
}

func eachStep(steps []func(string) bool, node string) bool {
	for _, step := range steps {
		if !step(node) {
			return false
		}
	}
	return true
}

// next returns the index of the node whose turn it is.
func (o *operation) next(left []string) int {
	switch o.fault.procedure.order {
	case followersFirst:
		return max(0, slices.IndexFunc(left, func(n string) bool { return !o.leads(n) }))
	case leaderFirst:
		return max(0, slices.IndexFunc(left, o.leads))
	}
	return 0
}

// peers returns the nodes that share a log with a node, including itself.
func (o *operation) peers(node string) []string {
	return peersOf(o.Cluster, slices.Index(o.Cluster.Nodes(), node))
}

// leads reports whether a node is the current leader of its shard, or of the cluster.
func (o *operation) leads(node string) bool {
	in, ok := o.Cluster.(bench.Inspector)
	if !ok {
		return false
	}
	peers := o.peers(node)
	leader := bench.Leads(in, peers)
	return leader >= 0 && peers[leader] == node
}

// switchOver moves leadership away from nodes that are about to be stopped, if the procedure says so.
func (o *operation) switchOver(nodes []string) bool {
	if o.fault.procedure.switchover == "" || o.caps&CanTransfer == 0 {
		return true
	}
	for _, node := range nodes {
		if !o.leads(node) || len(o.peers(node)) == 1 {
			continue
		}
		o.markInjected()
		if !o.step(results.StepSwitchover, []string{node}, func() error { return o.transfer(node, nodes) }) {
			return false
		}
	}
	return true
}

// transfer transfers the leadership of a node to one that is not about to be stopped. It prefers a node that
// the operation has covered, so that leadership moves only once.
func (o *operation) transfer(from string, stopping []string) error {
	if err := o.mayDisrupt(); err != nil {
		return err
	}
	peers := o.peers(from)
	candidates := slices.DeleteFunc(slices.Concat(o.covered, peers), func(n string) bool {
		return !slices.Contains(peers, n) || slices.Contains(stopping, n) || !o.status(n).Up
	})
	if len(candidates) == 0 {
		return errors.New("no other node is up")
	}
	x, err := o.transferTo(o.stopping, slices.Index(o.Cluster.Nodes(), candidates[0]))
	switch {
	case o.stopping.Err() != nil:
		return errExpired
	case err != nil:
		return err
	case x.timedOut:
		return errors.New(x.evidence)
	}
	o.lastStep().detail = "to " + x.to
	if s, ok := o.Cluster.(serverCluster); ok { // a server that is stopped before its demotion may restart as a leader
		return o.await(func() error { return s.CheckCaughtUp(o.stopping, from) })
	}
	return nil
}
