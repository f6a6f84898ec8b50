package server

import (
	"context"
	"fmt"

	"nines/adapters/existing/refusal"
	"nines/bench"
)

// A denialReporter lets [refusal.DeniedStatus] query a cluster.
type denialReporter interface{ refusal.StatusReporter }

// firstDenial implements [refusal.StatusFunc].
func (c *Running) firstDenial() error {
	for _, name := range c.world.Nodes {
		if err := c.nodes[name].currentDenial(); err != nil {
			return fmt.Errorf("%s denies this user's status request (%w)", name, err)
		}
	}
	return nil
}

// request returns the node's status. An existing node that denies the request has responded, so it is up.
func (p *poller) request(ctx context.Context) (bench.Status, error) {
	if !p.existing {
		return p.server.Status(ctx, p.place)
	}
	var status bench.Status
	var leaderErr error
	err := p.backoff.Do(func() (err error) {
		status, err = p.server.Status(ctx, p.place)
		if status.Up { // the client checks the node's health separately, which must go on, and backs off by itself
			leaderErr = err
			return nil
		}
		return err
	})
	if err == nil {
		err = leaderErr
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if !refusal.LacksPrivilege(err) {
		p.denial = nil
		return status, err
	}
	p.denial = err
	return bench.Status{Up: true, LeaderUnanswered: true}, nil
}

// currentDenial returns the error of the latest request if it was denied. p is nil for an unknown node.
func (p *poller) currentDenial() error {
	if p == nil {
		return nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.denial
}
