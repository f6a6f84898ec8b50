package chaos

import (
	"context"
	"errors"
	"slices"
	"strings"
)

// injectedParts are faults that were injected together.
type injectedParts []Injected

func (ps injectedParts) Nodes() []string {
	var nodes []string
	for _, p := range ps {
		for _, n := range p.Nodes() {
			if !slices.Contains(nodes, n) {
				nodes = append(nodes, n)
			}
		}
	}
	return nodes
}

// Heal waits for restarted nodes as late as it can, so that their start does not prolong the other parts. Only restart and
// crash-loop wait in their own Heal, because a start may be in progress.
func (ps injectedParts) Heal(ctx context.Context) error {
	var errs []error
	var pending []nodeAwaiter
	await := func() {
		for _, p := range pending {
			errs = append(errs, p.awaitNodes(ctx))
		}
		pending = nil
	}
	for _, p := range ps.healingOrder() {
		if needsResponses(p) {
			await()
		}
		errs = append(errs, p.Heal(ctx))
		if a, ok := p.(nodeAwaiter); ok {
			pending = append(pending, a)
		}
	}
	await()
	return errors.Join(errs...)
}

// healingOrder returns the parts in reverse order, except that the clients' links come first, because a restart may wait
// for the node to respond on them. So does the holder, whose fault a restart would prolong.
func (ps injectedParts) healingOrder() []Injected {
	var first, others []Injected
	for _, p := range slices.Backward(ps) {
		_, ofHolder := p.(*holderFault)
		if h, ok := p.(*networkFault); ofHolder || ok && slices.Contains(h.names, Clients) {
			first = append(first, p)
		} else {
			others = append(others, p)
		}
	}
	return append(first, others...)
}

func (ps injectedParts) Evidence() string {
	var all []string
	for _, p := range ps {
		e := p.Evidence()
		if e == "" {
			return ""
		}
		all = append(all, e)
	}
	return strings.Join(all, "; ")
}
