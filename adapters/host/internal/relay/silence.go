//go:build linux

package relay

import (
	"slices"
	"sync"

	"nines/chaos"
)

// Silence cuts all links of a node, including those to the clients, until heal is called. A link that
// starts on another machine is only recorded as cut, so that the node's pure ACKs are dropped too.
//
// The links are cut one at a time, which takes milliseconds. Those to the clients come first: the node could
// otherwise acknowledge writes that it can no longer replicate, which a failed machine does not.
//
// Before heal restores the links, it calls reset for each other node and for the clients. reset should
// abort the node's connections to them: the kernel would otherwise retransmit what the dead processes had
// written, which a rebooted machine does not.
func (r *Relay) Silence(node string, reset func(peer string)) (heal func(), err error) {
	peers := slices.DeleteFunc(slices.Clone(r.nodes), func(name string) bool { return name == node })
	slices.Reverse(peers) // the clients are the last of r.nodes
	var undo []func()
	restore := func() {
		for _, f := range undo {
			f()
		}
	}
	for _, peer := range peers {
		for _, w := range []*linkState{r.between(peer, node), r.between(node, peer)} {
			if w.To == node && w.Divert == nil {
				undo = append(undo, r.Cut(peer, node))
				continue
			}
			healLink, err := r.HurtLink(w.From, w.To, chaos.LinkFault{Cut: true})
			if err != nil {
				restore()
				return nil, err
			}
			undo = append(undo, func() { healLink() })
		}
	}
	return sync.OnceFunc(func() {
		for _, peer := range peers {
			reset(peer)
		}
		restore()
	}), nil
}
