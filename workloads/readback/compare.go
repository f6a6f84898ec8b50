package readback

import (
	"maps"
	"math"
	"slices"
	"strconv"

	"nines/results"
)

// A Scan is the data of one node: a hash of each key's value.
type Scan struct {
	Values map[string]uint64
	Err    error
}

// differ reports whether replicas were compared, and one of them has other data than the reference.
func differ(r *results.Replicas) bool {
	return r != nil && slices.ContainsFunc(r.Nodes, results.Replica.Differs)
}

// Compare compares each node with the leader or, if that could not be read, with the node that has
// the most keys. leader is -1 if there is none.
func Compare(nodes []string, scans []Scan, leader int) *results.Replicas {
	reference := leader
	if leader < 0 || scans[leader].Err != nil {
		reference = -1
		for i, s := range scans {
			if s.Err == nil && (reference < 0 || len(s.Values) > len(scans[reference].Values)) {
				reference = i
			}
		}
	}
	r := new(results.Replicas)
	for i, s := range scans {
		if s.Err != nil {
			r.Nodes = append(r.Nodes, results.Replica{Node: nodes[i], Error: s.Err.Error()})
			continue
		}
		r.Reference = nodes[reference]
		replica := difference(nodes[i], s.Values, scans[reference].Values)
		replica.InMajority = replica.Differs() && heldByMajority(s.Values, scans)
		r.Nodes = append(r.Nodes, replica)
	}
	return r
}

func heldByMajority(values map[string]uint64, scans []Scan) bool {
	holders := 0
	for _, s := range scans {
		if s.Err == nil && maps.Equal(s.Values, values) {
			holders++
		}
	}
	return 2*holders > len(scans)
}

func difference(node string, own, reference map[string]uint64) results.Replica {
	r, lowest := results.Replica{Node: node, Keys: len(own)}, uint64(math.MaxUint64)
	count := func(n *int, key string) {
		*n++
		const digits = 16 // every server's key ends in the workload's key, in hexadecimal
		if number, err := strconv.ParseUint(key[max(0, len(key)-digits):], 16, 64); err == nil && number < lowest {
			lowest, r.Example = number, number
		}
	}
	for key, want := range reference {
		if got, ok := own[key]; !ok {
			count(&r.Missing, key)
		} else if got != want {
			count(&r.Different, key)
		}
	}
	for key := range own {
		if _, ok := reference[key]; !ok {
			count(&r.Extra, key)
		}
	}
	return r
}
