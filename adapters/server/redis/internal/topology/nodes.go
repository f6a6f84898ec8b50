// Package topology tracks which node of a Redis Cluster serves each hash slot, and which shard each node belongs
// to. It combines the replies of several nodes to CLUSTER NODES, and does no I/O.
package topology

import (
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
)

// A Node is one line of CLUSTER NODES.
type Node struct {
	ID string
	// IP is empty if the sender does not know it, as after another node has taken that address. Hostname is empty if
	// the node announces none.
	IP, Hostname, Port string
	Primary            string // the ID of the node that it replicates, or "" if it is a primary
	Epoch              uint64 // its config epoch
	Slots              []Range

	Self    bool // it sent the reply
	Failed  bool // a majority of the primaries considers it down
	Suspect bool // it has failed, or the sender of the reply cannot reach it
}

// A Range is the slots from First to Last, inclusive.
type Range struct{ First, Last int }

func contains(ranges []Range, slot int) bool {
	return slices.ContainsFunc(ranges, func(r Range) bool { return r.First <= slot && slot <= r.Last })
}

// Owns reports whether the node claims a slot.
func (n Node) Owns(slot int) bool { return contains(n.Slots, slot) }

// A View is what one node knows of the cluster.
type View []Node

// Self returns the node whose view this is.
func (v View) Self() Node {
	return v[slices.IndexFunc(v, func(n Node) bool { return n.Self })]
}

// Find returns the node with an ID.
func (v View) Find(id string) (n Node, ok bool) {
	if i := slices.IndexFunc(v, func(n Node) bool { return n.ID == id }); i >= 0 {
		return v[i], true
	}
	return n, false
}

// Alone reports whether the node has no slots and knows no other node, as after a restart without its files.
func (v View) Alone() bool { return len(v) == 1 && len(v[0].Slots) == 0 }

// gaps returns the slots that have no owner.
func (v View) gaps() (gaps []Range) {
	owned := []Range{{Slots, Slots}}
	for _, n := range v {
		owned = append(owned, n.Slots...)
	}
	slices.SortFunc(owned, func(a, b Range) int { return a.First - b.First })
	next := 0
	for _, r := range owned {
		if r.First > next {
			gaps = append(gaps, Range{next, r.First - 1})
		}
		next = max(next, r.Last+1)
	}
	return gaps
}

// Parse parses the reply to CLUSTER NODES. It omits the nodes that are still joining, or that have neither an address
// nor slots.
func Parse(text string) (View, error) {
	var v View
	for line := range strings.Lines(text) {
		fields := strings.Fields(line)
		if len(fields) == 0 {
			continue
		}
		n, member, err := parseNode(fields)
		if err != nil {
			return nil, fmt.Errorf("CLUSTER NODES: line %.200q: %w", strings.TrimSpace(line), err)
		}
		if member {
			v = append(v, n)
		}
	}
	if !slices.ContainsFunc(v, func(n Node) bool { return n.Self }) {
		return nil, errors.New("CLUSTER NODES: no line has the flag myself")
	}
	return v, nil
}

// The fields of a line.
const (
	idField = iota
	addressField
	flagsField
	primaryField
	_ // the last ping
	_ // the last pong
	epochField
	linkField
	firstSlotField
)

func parseNode(fields []string) (n Node, member bool, err error) {
	if len(fields) < firstSlotField {
		return n, false, fmt.Errorf("want at least %d fields", firstSlotField)
	}
	flags := strings.Split(fields[flagsField], ",")
	n.ID = fields[idField]
	n.Self = slices.Contains(flags, "myself")
	n.Failed = slices.Contains(flags, "fail")
	n.Suspect = n.Failed || slices.Contains(flags, "fail?") || fields[linkField] != "connected"
	if !n.Self && slices.Contains(flags, "handshake") {
		return n, false, nil
	}
	if fields[primaryField] != "-" {
		n.Primary = fields[primaryField]
	}
	if n.Epoch, err = strconv.ParseUint(fields[epochField], 10, 64); err != nil {
		return n, false, errors.New("the config epoch is not a number")
	}
	if err := n.parseAddress(fields[addressField]); err != nil {
		return n, false, err
	}
	if !n.Self && (n.IP == "" || slices.Contains(flags, "noaddr")) {
		n.IP = ""
		n.Suspect = true
	}
	for _, text := range fields[firstSlotField:] {
		if strings.HasPrefix(text, "[") { // a slot that is being moved, which its owner lists too
			continue
		}
		r, err := parseRange(text)
		if err != nil {
			return n, false, err
		}
		n.Slots = append(n.Slots, r)
	}
	return n, n.Self || n.IP != "" || len(n.Slots) > 0, nil
}

// parseAddress parses IP:PORT@BUS,HOSTNAME. An IPv6 address has no brackets there.
func (n *Node) parseAddress(text string) error {
	parts := strings.Split(text, ",")
	if len(parts) > 1 && !strings.Contains(parts[1], "=") {
		n.Hostname = parts[1]
	}
	address, _, _ := strings.Cut(parts[0], "@")
	var ok bool
	if n.IP, n.Port, ok = splitAddress(address); !ok {
		return errors.New("want an address such as 10.0.0.1:6379@16379")
	}
	return nil
}

func splitAddress(address string) (host, port string, ok bool) {
	host, port, ok = strings.CutLast(address, ":")
	if !ok {
		return "", "", false
	}
	_, err := strconv.ParseUint(port, 10, 16)
	return strings.Trim(host, "[]"), port, err == nil
}

func parseRange(text string) (Range, error) {
	from, to, isRange := strings.Cut(text, "-")
	if !isRange {
		to = from
	}
	first, err1 := strconv.Atoi(from)
	last, err2 := strconv.Atoi(to)
	if err1 != nil || err2 != nil || first > last || last >= Slots {
		return Range{}, fmt.Errorf("want slots from 0 to %d", Slots-1)
	}
	return Range{first, last}, nil
}

// reachable returns the address at which a client reaches a host and port that the node at the address origin has
// named. An empty or loopback host means the machine of that node, which need not be ours.
func reachable(host, port, origin string) string {
	originHost, originPort, _ := net.SplitHostPort(origin)
	if host == "" || host == "?" || isLoopback(host) && !isLoopback(originHost) {
		host = originHost
	}
	if port == "0" { // the node accepts only TLS, and did not say where
		port = originPort
	}
	return net.JoinHostPort(host, port)
}

func isLoopback(host string) bool { return host == "localhost" || net.ParseIP(host).IsLoopback() }
