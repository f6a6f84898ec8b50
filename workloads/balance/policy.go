// Package balance implements client-side load balancing: it chooses the node for each operation, and
// handles retries, hedging and circuit breaking.
//
// A [Policy] is written in a scenario as one of
//
//	round-robin              each node in turn
//	random                   a uniformly random node
//	pinned(n2)               always n2
//	weighted(n1=3, n2=1)     random, with n1 three times as likely as n2
//	leader                   the last known leader
//	owner                    the shard that owns the operation's first key
//	two-choices              the less loaded of two random nodes
//	least-loaded             the node with the fewest operations in flight
//
// optionally followed by these additions, each after a plus sign:
//
//	avoid(for=1s)            exclude a node that fails or stops responding
//	retry(tries=3)           repeat requests that failed or timed out
//	hedge(after=p95)         send a slow read to a second node
//
// See [Avoid], [Retry] and [Hedge] for their settings. [Policy.Balance] creates the pickers and clients
// for a load. The policy determines which side of a network partition the load reaches, so every report
// names it.
//
// An operation has exactly one sample of its class, however many requests it takes. The sample has the original due
// time, the time of the first send, the final outcome, the node that responded, and the number of
// requests. Checkers treat the operation as taking effect once between send and completion. This is
// sound because a request with an unknown outcome is repeated only if it is a read, or else as a new
// operation: see [Retry.AddsWork].
//
// If retries add work, each attempt is an operation of its own in the history. It has new value and transaction IDs,
// and an insert has a new key, so a write may take effect once per attempt without a violation. Each attempt but the
// last is due when its request was, and done when the next attempt is sent.
//
// This package is an implementation detail of nines.
package balance

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"nines/internal/suggest"
)

// A Policy determines how nodes are chosen. The zero value is round-robin. Use [Parse] to create others.
type Policy struct {
	kind    kind
	weights []weight // for weighted, each node's weight; for pinned, the one node
	owner   func(key uint64) int
	avoid   *Avoid // nil disables the circuit breaker
	retry   *Retry // nil disables retries
	hedge   *Hedge // nil disables hedging
}

type weight struct {
	node string
	n    uint32
}

// Parse parses a policy in the syntax given in the package comment.
func Parse(text string) (Policy, error) {
	p, err := parse(text)
	if err != nil {
		return Policy{}, fmt.Errorf("balance %q: %w", text, err)
	}
	return p, nil
}

func parse(text string) (Policy, error) {
	parts := strings.Split(text, "+")
	p, err := parseKind(parts[0])
	if err != nil {
		return Policy{}, err
	}
	for _, part := range parts[1:] {
		if err := p.add(strings.TrimSpace(part)); err != nil {
			return Policy{}, err
		}
	}
	return p, nil
}

// Check returns an error if one setting cancels another. [Parse] accepts such a policy, because stored runs may have one.
func (p Policy) Check() error {
	switch r := p.Retry(); {
	case r.Cap < r.Backoff:
		return fmt.Errorf("retry: cap=%v limits every pause, so backoff=%v has no effect: remove cap, or raise it to at least the backoff", r.Cap, r.Backoff)
	case r.Backoff == 0 && r.Cap != 0 && r.Cap != r.defaults().Cap:
		return fmt.Errorf("retry: cap=%v has no effect, because backoff=0s makes no pause: remove one of them", r.Cap)
	case r.Cancel && r.Timeout == 0:
		return errors.New("retry: cancel=on has no effect, because no attempt times out: add a timeout, such as timeout=1s, or remove it")
	case p.hedge != nil && r.Timeout > 0 && p.hedge.After >= r.Timeout:
		return fmt.Errorf("hedge: after=%v has no effect, because an attempt times out after %v: want a delay below that timeout", p.hedge.After, r.Timeout)
	}
	return nil
}

// Longest returns how long the policy's own timeouts, pauses and delays can hold up an operation.
func (p Policy) Longest() time.Duration {
	h, _ := p.Hedge()
	return max(p.Retry().Longest(), h.After)
}

// needsFeedback reports whether the policy reacts to the results of requests, by avoiding nodes,
// retrying or hedging.
func (p *Policy) needsFeedback() bool { return p.avoid != nil || p.retry != nil || p.hedge != nil }

// Blind reports whether the policy ignores leadership and failures: it is not the leader policy and has
// no additions.
func (p Policy) Blind() bool { return p.kind != leader && !p.needsFeedback() }

func parseKind(text string) (Policy, error) {
	name, list, hasList := strings.Cut(strings.TrimSpace(text), "(")
	name = strings.TrimSpace(name)
	i := slices.Index(kindNames(), name)
	if i < 0 {
		return Policy{}, suggest.Unknown("policy", name, kindNames())
	}
	p := Policy{kind: kind(i)}
	takesList := p.kind == pinned || p.kind == weighted
	switch {
	case hasList && !takesList:
		return Policy{}, fmt.Errorf("%s takes no argument", name)
	case !hasList && p.kind == pinned:
		return Policy{}, errors.New("want a node, as in pinned(n1)")
	case !hasList && p.kind == weighted:
		return Policy{}, errors.New("want the nodes' weights, as in weighted(n1=3, n2=1)")
	case !takesList:
		return p, nil
	}
	list, ok := strings.CutSuffix(list, ")")
	if !ok {
		return Policy{}, errors.New("want a closing parenthesis at the end")
	}
	var err error
	if p.kind == pinned {
		p.weights, err = parsePinned(list)
	} else {
		p.weights, err = parseWeights(list)
	}
	return p, err
}

func parsePinned(text string) ([]weight, error) {
	node, err := parseNode(text)
	return []weight{{node, 1}}, err
}

func parseWeights(text string) ([]weight, error) {
	var ws []weight
	var sum uint64
	for item := range strings.SplitSeq(text, ",") {
		name, number, ok := strings.Cut(item, "=")
		if !ok {
			return nil, fmt.Errorf("weight %q: want a node and a number, as in n1=3", strings.TrimSpace(item))
		}
		node, err := parseNode(name)
		if err != nil {
			return nil, err
		}
		n, err := strconv.ParseUint(strings.TrimSpace(number), 10, 32)
		if err != nil {
			return nil, fmt.Errorf("weight of %s: want a whole number from 0 to 4294967295, not %q", node, strings.TrimSpace(number))
		}
		if slices.ContainsFunc(ws, func(w weight) bool { return w.node == node }) {
			return nil, fmt.Errorf("node %s has two weights", node)
		}
		ws, sum = append(ws, weight{node, uint32(n)}), sum+n
	}
	if sum == 0 {
		return nil, errors.New("all weights are 0: want at least one positive weight")
	}
	return ws, nil
}

func parseNode(text string) (string, error) {
	node := strings.TrimSpace(text)
	if node == "" || strings.ContainsAny(node, "(),= \t\r\n") {
		return "", fmt.Errorf("%q is not a valid node name", node)
	}
	return node, nil
}

// ToOwner is the name of the policy that sends a transaction to the owner of its first key, so that a
// participant coordinates it.
const ToOwner = "owner"

// Owned returns a copy of p for a sharded system, where by maps a key to the index of its node. Without
// it, the owner policy is round-robin.
func (p Policy) Owned(by func(key uint64) int) Policy {
	p.owner = by
	return p
}

// String returns p in the syntax of [Parse].
func (p Policy) String() string {
	text := p.base()
	if p.avoid != nil {
		text += " + " + p.avoid.String()
	}
	if p.retry != nil {
		text += " + " + p.retry.String()
	}
	if p.hedge != nil {
		text += " + " + p.hedge.String()
	}
	return text
}

func (p Policy) base() string {
	name := kinds[p.kind].Name
	switch p.kind {
	case pinned:
		return fmt.Sprintf("%s(%s)", name, p.weights[0].node)
	case weighted:
		var items []string
		for _, w := range p.weights {
			items = append(items, fmt.Sprintf("%s=%d", w.node, w.n))
		}
		return fmt.Sprintf("%s(%s)", name, strings.Join(items, ", "))
	default:
		return name
	}
}

// MarshalText implements [encoding.TextMarshaler].
func (p Policy) MarshalText() ([]byte, error) { return []byte(p.String()), nil }

// UnmarshalText implements [encoding.TextUnmarshaler].
func (p *Policy) UnmarshalText(text []byte) error {
	parsed, err := Parse(string(text))
	if err == nil {
		*p = parsed
	}
	return err
}
