// Package quorum has the rule that says which nodes a system needs to accept writes.
//
// This package is an implementation detail of nines.
package quorum

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// A Size is a number of voters, or one of the sizes that depend on their number.
type Size int

const (
	majority Size = -1
	all      Size = -2
)

func (s Size) of(voters int) int {
	switch s {
	case majority:
		return voters/2 + 1
	case all:
		return voters
	}
	return int(s)
}

// String returns "majority", "all" or a number.
func (s Size) String() string {
	switch s {
	case majority:
		return "majority"
	case all:
		return "all"
	}
	return strconv.Itoa(int(s))
}

// A Rule says how many nodes of a cluster, or of each of its shards, must be running and connected. The zero value
// means that no rule was declared.
type Rule struct {
	Elect  Size // the voters that it takes to elect a leader
	Serve  Size // the voters that a leader needs to accept writes, including itself
	Voters int  // if not 0, only that many nodes vote, which are the first ones
}

// Of returns the rule that needs the same number of nodes with and without a leader.
func Of(size Size) Rule { return Rule{Elect: size, Serve: size} }

// Majority returns the rule of a consensus protocol.
func Majority() Rule { return Of(majority) }

// All returns the rule of a system that needs every node.
func All() Rule { return Of(all) }

// ElectedPrimary returns the rule of a primary that a majority elects, and that waits for a number of replicas.
func ElectedPrimary(replicas int) Rule { return Rule{Elect: majority, Serve: Size(1 + replicas)} }

// Declared reports whether r is not the zero value.
func (r Rule) Declared() bool { return r != Rule{} }

// Sizes is a rule for a known number of nodes. Elect is at least Serve, because a new leader must serve too.
type Sizes struct{ Voters, Elect, Serve int }

// For applies the rule to a number of nodes. If none was declared, it assumes a majority. Two nodes are then taken
// for a primary and its standby, because a majority of two would survive no failure.
func (r Rule) For(nodes int) Sizes {
	switch {
	case r.Declared():
	case nodes == 2:
		r = Of(1)
	default:
		r = Majority()
	}
	if r.Voters > 0 {
		nodes = min(nodes, r.Voters)
	}
	serve := r.Serve.of(nodes)
	return Sizes{Voters: nodes, Elect: max(serve, r.Elect.of(nodes)), Serve: serve}
}

// Fits returns an error if that many nodes can never meet the rule.
func (r Rule) Fits(nodes int) error {
	if need := max(r.Voters, r.For(nodes).Elect); need > nodes {
		return fmt.Errorf("the quorum %q needs %d nodes, but the cluster or shard has only %d", r, need, nodes)
	}
	return nil
}

// Serves reports whether some running, connected nodes are enough for the group, which is a cluster or a shard. leads
// says whether its leader is among them.
func (r Rule) Serves(group, connected []string, leads bool) bool {
	sizes := r.For(len(group))
	votes := r.Votes(group, connected)
	if leads {
		return votes >= sizes.Serve
	}
	return votes >= sizes.Elect
}

// Votes returns how many of the connected nodes are voters of the group.
func (r Rule) Votes(group, connected []string) (votes int) {
	for _, voter := range group[:r.For(len(group)).Voters] {
		if slices.Contains(connected, voter) {
			votes++
		}
	}
	return votes
}

// Parse reads a rule such as "majority", "all", "1", "4/2" or "majority of 3".
func Parse(text string) (Rule, error) {
	sizes, voters, limited := strings.Cut(text, " of ")
	elect, serve, flexible := strings.Cut(sizes, "/")
	if !flexible {
		serve = elect
	}
	r := Rule{Elect: parseSize(elect), Serve: parseSize(serve), Voters: int(parseSize(voters))}
	badVoters := limited && r.Voters < 1
	if r.Elect == 0 || r.Serve == 0 || badVoters {
		return Rule{}, fmt.Errorf(`%q is not a quorum: want majority, all, a number of nodes such as 1, `+
			`the numbers to elect and to serve such as 4/2, or one of those with the number of voters, such as "majority of 3"`, text)
	}
	if limited && r.Fits(r.Voters) != nil {
		return Rule{}, fmt.Errorf("%q needs more votes than there are voters: want at most %d", text, r.Voters)
	}
	return r, nil
}

// parseSize returns 0 if the text is not a size.
func parseSize(text string) Size {
	text = strings.TrimSpace(text)
	for _, s := range []Size{majority, all} {
		if text == s.String() {
			return s
		}
	}
	n, err := strconv.Atoi(text)
	if err != nil {
		return 0
	}
	return Size(max(0, n))
}

// String returns the text that [Parse] reads, or "" if no rule was declared.
func (r Rule) String() string {
	if !r.Declared() {
		return ""
	}
	text := r.Elect.String()
	if r.Serve != r.Elect {
		text += "/" + r.Serve.String()
	}
	if r.Voters > 0 {
		text += " of " + strconv.Itoa(r.Voters)
	}
	return text
}

// MarshalText returns the result of String.
func (r Rule) MarshalText() ([]byte, error) { return []byte(r.String()), nil }

// UnmarshalText is like [Parse], but an empty text declares no rule.
func (r *Rule) UnmarshalText(text []byte) (err error) {
	*r = Rule{}
	if len(text) > 0 {
		*r, err = Parse(string(text))
	}
	return err
}

// RaftSource is where the quorums of Raft are published.
const RaftSource = "Ongaro and Ousterhout 2014, In Search of an Understandable Consensus Algorithm, section 5: a majority elects and commits"
