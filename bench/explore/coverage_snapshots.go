package explore

import (
	"fmt"

	"nines/bench"
	"nines/internal/humanize"
)

// SnapshotCoverage counts the trials in which a node caught up from the snapshot of another.
type SnapshotCoverage struct {
	Visible     Visibility `json:"visible,omitempty"`
	Trials      int        `json:"trials"`      // without those that were given up, or that an earlier release ran
	Received    int        `json:"received"`    // trials in which a node received a snapshot
	Interrupted int        `json:"interrupted"` // trials in which a node was killed or exited while it installed one
}

// Visibility is how much a system shows of its snapshots, and so which counts mean anything.
type Visibility string

const (
	showsNothing       Visibility = "nothing"
	showsTransfers     Visibility = "transfers"
	showsInstallations Visibility = "installations"
)

// snapshotCoverageOf relies on the order in which the events were reported, and not on their times. The time of a kill
// is that of the signal, and a node may still complete its installation during a graceful stop.
func snapshotCoverageOf(events []bench.Event) SnapshotCoverage {
	c := SnapshotCoverage{Trials: 1}
	began := make(map[string]bench.Event) // the installations in progress, by node
	for _, e := range events {
		first, installing := began[e.Node]
		switch e.Kind {
		case bench.EventInstalling:
			began[e.Node] = e
			if e.At >= 0 { // earlier ones form the cluster
				c.Received = 1
			}
		case bench.EventInstalled:
			delete(began, e.Node)
			if !installing && e.At >= 0 { // the system reports no beginning
				c.Received = 1
			}
		case bench.EventKilled, bench.EventFailed:
			delete(began, e.Node)
			if installing && first.At >= 0 {
				c.Interrupted = 1
			}
		case bench.EventInstallAborted, bench.EventLeft:
			delete(began, e.Node)
		}
	}
	return c
}

func (c *SnapshotCoverage) add(o SnapshotCoverage) {
	c.Trials += o.Trials
	c.Received += o.Received
	c.Interrupted += o.Interrupted
}

// snapshotVisibility goes by the events so far. Without any, it goes by the kind of system.
func (s *Space) snapshotVisibility(c *Coverage) Visibility {
	_, logged := snapshotRecipes[s.options.System.Name] // package server reads the logs of the same products
	switch {
	case c.Events[string(bench.EventInstalling)] > 0:
		return showsInstallations
	case c.Snapshots.Received > 0 || s.traits.Scripted:
		return showsTransfers
	case logged || !s.traits.Server && !s.traits.Service:
		return showsInstallations
	}
	return showsNothing
}

func (s *Space) describeSnapshots(c *Coverage) string {
	n := c.Snapshots
	received := fmt.Sprintf("A node received a snapshot in %d of %s", n.Received, humanize.Count(n.Trials, "trial"))
	switch visible := s.snapshotVisibility(c); {
	case visible == showsNothing:
		return "The system does not show whether a node received a snapshot."
	case n.Received == 0 && s.traits.Scripted:
		return "No node received a message that was named like a snapshot."
	case n.Received == 0:
		return "No node reported that it received a snapshot."
	case visible == showsTransfers:
		return received + ". The system does not show whether one failed during the installation."
	case n.Interrupted == 0:
		return received + ", but none failed during the installation."
	}
	return fmt.Sprintf("%s, and failed during the installation in %d.", received, n.Interrupted)
}
