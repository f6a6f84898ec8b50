package syscheck

import (
	"context"
	"fmt"
	"slices"

	"nines/bench"
	"nines/internal/humanize"
)

// position checks that every replica reports a log position. A position check that fails reads as 0 in a trial, and
// nothing else there reveals it.
func (c *Check) position(ctx context.Context) (detail string, err error) {
	var replicas []string
	for _, group := range c.groups() {
		replicas = append(replicas, group.Nodes...)
	}
	in, ok := c.cluster.(bench.Inspector)
	known := func(node string) bool { return in.Status(node).Applied != 0 }
	if !ok || !slices.ContainsFunc(replicas, known) {
		return "", skipped("no node reports a log position, so the time without redundancy will be n/a")
	}
	err = poll(ctx, c.responseTime(), func() error {
		if silent := slices.DeleteFunc(slices.Clone(replicas), known); len(silent) > 0 {
			return warning("the position check fails or gives 0 on %s", humanize.All(silent))
		}
		return nil
	})
	var positions []string
	for _, node := range replicas {
		positions = append(positions, fmt.Sprintf("%s at %d", node, in.Status(node).Applied))
	}
	return humanize.All(positions), err
}
