package adaptertest

import (
	"fmt"
	"strings"

	"nines/results"
)

// statuses returns the status of every node.
func (c *cluster) statuses() (all []results.Final) {
	for _, n := range c.Nodes() {
		all = append(all, results.Final{Node: n, Status: c.Status(n)})
	}
	return all
}

// describeNodes has a line for each node, for a failure message.
func (c *cluster) describeNodes() string {
	var b strings.Builder
	for _, s := range c.statuses() {
		if !s.Up {
			fmt.Fprintf(&b, "\n%s is down", s.Node)
			continue
		}
		leader := "no leader"
		if s.Leader != "" {
			leader = "leader " + s.Leader
		}
		fmt.Fprintf(&b, "\n%s: term %d, %s, committed %d, applied %d", s.Node, s.Term, leader, s.Committed, s.Applied)
		if s.InDoubt > 0 || s.Locks > 0 {
			fmt.Fprintf(&b, ", %d in doubt, %d locks", s.InDoubt, s.Locks)
		}
	}
	return b.String()
}

// lacksLeader reports whether the system should have a leader, and most of its running nodes follow none that runs.
func (c *cluster) lacksLeader() bool {
	if c.s.Partitioned || c.s.Leaderless {
		return false
	}
	running, followers := 0, make(map[string]int)
	for _, s := range c.statuses() {
		if s.Up {
			running++
			followers[s.Leader]++
		}
	}
	for leader, n := range followers {
		if 2*n > running && c.Status(leader).Leader == leader && leader != "" {
			return false
		}
	}
	return true
}

// whyNotConverged names the replicas that have applied other commands, or else those that are behind.
func (c *cluster) whyNotConverged() string {
	statuses := c.statuses()
	if c.s.Partitioned {
		return "a node is down, in doubt or holds a lock"
	}
	var furthest uint64
	for _, s := range statuses {
		furthest = max(furthest, s.Applied)
		if s.InDoubt > 0 { // without one log, equal counts then say nothing about the commands
			return s.Node + " has undecided commands"
		}
	}
	results.TraceDivergence(c.host, statuses, c.Nodes())
	if split := results.FindDivergence(statuses); split != nil {
		return split.String()
	}
	var behind []string
	for _, s := range statuses {
		if !s.Up || s.Applied < furthest {
			behind = append(behind, s.Node)
		}
	}
	return "not caught up: " + strings.Join(behind, ", ")
}
