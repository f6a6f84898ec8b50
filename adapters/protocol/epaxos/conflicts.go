package epaxos

import (
	"fmt"
	"slices"
	"sort"
)

// A lane indexes the commands that use a key in the same way. It has a cell for each row.
type lane []cell

// access holds the two lanes of a key.
type access []cell

func (a access) readers() lane { return lane(a[:len(a)/2]) }
func (a access) writers() lane { return lane(a[len(a)/2:]) }

// A cell indexes the commands of one row in one lane.
type cell struct {
	known uint64 // the highest index
	// executed is the highest index that took effect. Snapshots keep it, because validation must find conflicts with
	// commands that have left the log.
	executed uint64
	pending  []*entry // by index, from the first that is not executed
}

// An entry is a command in a cell. As a vertex, it stands for the cell's commands up to this one, so that one edge
// expresses a dependency on all of them.
type entry struct {
	vertex
	in *instance
}

// upTo returns the number of pending entries up to an index.
func (c *cell) upTo(index uint64) int {
	if index >= c.known {
		return len(c.pending)
	}
	return sort.Search(len(c.pending), func(k int) bool { return c.pending[k].in.index > index })
}

func (c *cell) add(in *instance) {
	k := c.upTo(in.index)
	if k > 0 && c.pending[k-1].in == in { // a transaction may use a key twice
		return
	}
	c.pending = slices.Insert(c.pending, k, &entry{in: in})
	c.known = max(c.known, in.index)
}

// trim removes the executed entries at the front.
func (c *cell) trim() {
	for len(c.pending) > 0 && c.pending[0].in.executed {
		c.pending[0] = nil
		c.pending = c.pending[1:]
	}
	if len(c.pending) == 0 {
		c.pending = nil
	}
}

// dependencies returns the known commands that conflict with c.
func (n *node) dependencies(c *command) deps {
	n.env.Meter.Dependencies(len(c.meets))
	d := make(deps, len(n.rows))
	for r := range d {
		d[r] = n.rows[r].floor
		for _, l := range c.meets {
			d[r] = max(d[r], l[r].known)
		}
	}
	return d
}

// index sets the command of an instance. From now on, this node makes conflicting commands depend on it.
func (n *node) index(in *instance, c *command) {
	n.env.Meter.Dependencies(len(c.joins))
	in.command = c
	for _, l := range c.joins {
		l[in.row].add(in)
	}
}

// learn indexes the command in a payload, unless the payload is empty or the command is known.
func (n *node) learn(in *instance, payload []byte) error {
	if in.command != nil || len(payload) == 0 {
		return nil
	}
	c, err := n.store.decode(payload)
	if err != nil {
		return fmt.Errorf("instance %d of row %d: %w", in.index, in.row, err)
	}
	n.index(in, c)
	return nil
}

// unordered looks for conflicting commands that would violate visibility if an uncommitted instance were committed with
// the dependencies d. It reports whether one is committed, and otherwise returns those that might still be.
func (n *node) unordered(in *instance, d deps) (invalid bool, suspects []id) {
	for _, l := range in.command.meets {
		for r := range l {
			c := &l[r]
			if c.executed > d[r] { // it cannot depend on the instance, or it would have waited
				return true, nil
			}
			for _, e := range c.pending[c.upTo(d[r]):] {
				switch other := e.in; {
				case other == in:
				case other.phase == committed:
					if !other.deps.noop() && !other.deps.has(in.id) {
						return true, nil
					}
				case other.proposed != nil && !other.proposed.has(in.id):
					suspects = append(suspects, other.id)
				}
			}
		}
	}
	return false, suspects
}
