package syscheck

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"time"

	"nines/bench"
	"nines/internal/humanize"
)

// A step must hold for every node that served before. Roles may move, as when only the leader serves, and a
// file need not say which node has which role. So the steps require as many serving nodes as before, and
// not the same ones. If all nodes served, that is the same thing.

// A survey is the result of trying an operation once through each node.
type survey struct {
	served []string
	failed []*nodeError
}

func takeSurvey(nodes []string, try func(node string) error) (s survey) {
	for _, node := range nodes {
		if err := try(node); err == nil {
			s.served = append(s.served, node)
		} else if at, ok := errors.AsType[*nodeError](err); ok {
			s.failed = append(s.failed, at)
		} else {
			s.failed = append(s.failed, &nodeError{node, err})
		}
	}
	return s
}

// String says which nodes served, and why the first of the others did not.
func (s survey) String() string {
	text := "through " + humanize.All(s.served)
	if s.failed != nil {
		text += " only; " + s.failed[0].Error()
	}
	return text
}

// A quota is the least that a survey must find.
type quota struct {
	nodes  int      // at least one node must serve in any case
	before []string // the nodes that served earlier
}

func asBefore(s survey) quota { return quota{len(s.served), s.served} }

// check returns an error if too few nodes served. It blames a node that served before, if possible the
// suspect.
func (q quota) check(s survey, suspect string) error {
	if len(s.served) >= max(1, q.nodes) || s.failed == nil {
		return nil
	}
	blamed := s.failed[0]
	for _, e := range s.failed {
		if slices.Contains(q.before, e.node) && (e.node == suspect || !slices.Contains(q.before, blamed.node)) {
			blamed = e
		}
	}
	if s.served == nil {
		return blamed
	}
	return fmt.Errorf("%s served before, and now only %s: %w", humanize.All(q.before), humanize.All(s.served), blamed)
}

// throughEach calls try for every node, until it succeeds for as many as the quota requires.
func (c *Check) throughEach(ctx context.Context, timeout time.Duration, nodes []string, q quota, try func(node string) error) (s survey, err error) {
	err = poll(ctx, timeout, func() error {
		s = takeSurvey(nodes, try)
		return q.check(s, c.victim)
	})
	return s, err
}

// awaitService waits until enough of the nodes accept a write and serve a read. Whether reads return the
// right values is left to [Check.readBack].
func (c *Check) awaitService(ctx context.Context, timeout time.Duration, nodes []string, writers, readers quota) (writes, reads survey, err error) {
	end := time.Now().Add(timeout)
	if writes, err = c.throughEach(ctx, timeout, nodes, writers, func(node string) error { return c.put(ctx, node) }); err != nil {
		return writes, reads, err
	}
	reads, err = c.throughEach(ctx, max(time.Until(end), c.responseTime()), nodes, readers, func(node string) error {
		_, err := c.do(ctx, c.cluster, node, bench.Op{Kind: bench.Read, Key: c.lastKey})
		return err
	})
	return writes, reads, err
}

// oddRefusal returns the error of a node that serves nothing, unless a node that was never crashed has
// refused a write in the same way. Where only the leader serves, that tells a broken node from a follower.
func (c *Check) oddRefusal(node string, writes, reads survey) error {
	i := slices.IndexFunc(writes.failed, func(e *nodeError) bool { return e.node == node })
	if i < 0 || slices.Contains(reads.served, node) {
		return nil
	}
	for _, other := range slices.Concat(c.writes.failed, writes.failed) {
		if other.node != node && kindOf(other.error) == kindOf(writes.failed[i].error) {
			return nil
		}
	}
	return writes.failed[i]
}

// particular matches an HTTP status, or else a word with a digit, such as a node, an address or a key.
var particular = regexp.MustCompile(`(status \d+)|[\w.-]*\d[\w.-]*`)

// kindOf returns the text of an error without what differs between nodes and requests.
func kindOf(err error) string { return particular.ReplaceAllString(err.Error(), "$1") }
