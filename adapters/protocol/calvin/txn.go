package calvin

import (
	"cmp"
	"slices"

	"nines/adapters/commit"
	"nines/bench"
)

// A position is the place of a transaction in the global order.
type position struct {
	Epoch     uint64
	Sequencer int // a shard
	Index     int // within the batch
}

func (p position) epoch() uint64 { return p.Epoch }

// A ticket identifies the call that waits for a transaction. A position cannot, because the leader that proposed a
// transaction may be deposed, and its successor may give that position to another one.
type ticket struct {
	Node         int
	Term, Serial uint64
}

// A request is the content of a transaction's log entry.
type request struct {
	ticket ticket
	micros []bench.Micro
	size   uint32 // of each written value
}

// A transaction is a request with its position. It is immutable once its epoch is sealed.
type transaction struct {
	position
	request
	parts []part // one for each participant
}

// A part is the share of one shard in a transaction.
type part struct {
	shard    int
	micros   []bench.Micro
	writes   bool // the paper calls such a participant active
	mayAbort bool
}

func writes(m bench.Micro) bool { return m.Kind != bench.Read && m.Kind != bench.List }

// mayAbort reports whether [kv.Execute] fails for some value of the key.
func mayAbort(m bench.Micro) bool {
	return m.Kind == bench.CAS || m.Kind == bench.Add || m.Kind == bench.Append
}

// split is the paper's analysis of the read and write sets.
func split(micros []bench.Micro, shards int) []part {
	parts := make([]part, 0, min(len(micros), shards))
	for _, m := range micros {
		shard := commit.Owner(m.Key, shards)
		i := indexOf(parts, shard)
		if i < 0 {
			i = len(parts)
			parts = append(parts, part{shard: shard})
		}
		p := &parts[i]
		p.micros = append(p.micros, m)
		p.writes = p.writes || writes(m)
		p.mayAbort = p.mayAbort || mayAbort(m)
	}
	return parts
}

func indexOf(parts []part, shard int) int {
	return slices.IndexFunc(parts, func(p part) bool { return p.shard == shard })
}

// awaits reports whether p needs the verdict of another part of its transaction.
func (p *part) awaits(other *part) bool { return p.writes && other.mayAbort && p.shard != other.shard }

// claims returns the locks that a part needs, one for each key.
func (p *part) claims() []claim {
	all := make([]claim, len(p.micros))
	for i, m := range p.micros {
		all[i] = claim{key: m.Key, exclusive: writes(m)}
	}
	slices.SortFunc(all, func(a, b claim) int { return cmp.Compare(a.key, b.key) })
	distinct := all[:1]
	for _, c := range all[1:] {
		if last := &distinct[len(distinct)-1]; last.key == c.key {
			last.exclusive = last.exclusive || c.exclusive
		} else {
			distinct = append(distinct, c)
		}
	}
	return distinct
}
