package percolator

import (
	"encoding/binary"
	"maps"
	"slices"

	"nines/adapters/commit"
	"nines/adapters/kv"
	"nines/adapters/replica/step"
)

// Entries and snapshots are little-endian. A list begins with its length, and a command with its kind.
const (
	kindPrewrite byte = iota + 1
	kindFinish
	kindCollect
)

const shardSize = 4 // bytes

func appendInt(b []byte, n int) []byte { return binary.LittleEndian.AppendUint32(b, uint32(n)) }

func appendNumbers[N ~uint64](b []byte, numbers ...N) []byte {
	for _, n := range numbers {
		b = binary.LittleEndian.AppendUint64(b, uint64(n))
	}
	return b
}

func appendShards(b []byte, shards []int) []byte {
	b = appendInt(b, len(shards))
	for _, shard := range shards {
		b = appendInt(b, shard)
	}
	return b
}

func appendOutcome(b []byte, o outcome) []byte { return appendNumbers(append(b, byte(o.status)), o.at) }

func appendPrewrite(b []byte, p *prewrite) []byte {
	b = appendNumbers(b, uint64(p.start), p.label, p.term)
	b = appendInt(b, p.coordinator)
	b = appendShards(b, p.shards)
	return kv.AppendWrites(b, p.writes)
}

func (p *prewrite) appendTo(b []byte) []byte { return appendPrewrite(append(b, kindPrewrite), p) }

func (f *finish) appendTo(b []byte) []byte {
	b = appendNumbers(append(b, kindFinish), f.start)
	return appendOutcome(b, f.outcome)
}

func (c *collect) appendTo(b []byte) []byte {
	b = appendNumbers(append(b, kindCollect), c.safePoint)
	return appendNumbers(b, c.resolved...)
}

func appendEntry(b []byte, commands []command) []byte {
	b = appendInt(b, len(commands))
	for _, c := range commands {
		b = c.appendTo(b)
	}
	return b
}

// encode returns a snapshot, which is the same on all replicas that have applied the same entries.
func (s *store) encode() []byte {
	b := appendNumbers(nil, s.digest, uint64(s.safePoint))
	b = appendInt(b, len(s.versions))
	for _, key := range slices.Sorted(maps.Keys(s.versions)) {
		b = appendNumbers(b, key)
		b = appendInt(b, len(s.versions[key]))
		for _, v := range s.versions[key] {
			b = appendNumbers(b, v.committed)
			b = appendInt(b, len(v.value))
			b = append(b, v.value...)
		}
	}
	b = appendInt(b, len(s.locks))
	for _, start := range slices.Sorted(maps.Keys(s.locks)) {
		b = appendPrewrite(b, s.locks[start].prewrite)
	}
	b = appendInt(b, len(s.records))
	for _, start := range slices.Sorted(maps.Keys(s.records)) {
		b = appendNumbers(b, start)
		b = appendOutcome(b, s.records[start].outcome)
		b = appendShards(b, s.records[start].secondaries)
	}
	return b
}

// A decoder is a reader whose nodes are shards.
type decoder struct{ *commit.Reader }

func (d *decoder) reject(what string, value int) { d.Failf("%d is not a valid %s", value, what) }

func (d *decoder) timestamp() timestamp { return timestamp(d.Uint64()) }

// value returns a copy, so that a version does not keep a whole entry or snapshot in memory.
func (d *decoder) value() []byte {
	size := d.Count(1)
	if size > 0 && size < step.NumberSize {
		d.reject("value size", size)
	}
	return slices.Clone(d.Bytes(size))
}

func (d *decoder) shards() []int {
	shards := make([]int, d.Count(shardSize))
	for i := range shards {
		shards[i] = d.Node()
	}
	return shards
}

func (d *decoder) outcome() outcome {
	o := outcome{status(d.Byte()), d.timestamp()}
	if o.status != committed && o.status != withdrawn && o.status != aborted {
		d.reject("outcome", int(o.status))
	}
	return o
}

func (d *decoder) prewrite() *prewrite {
	p := &prewrite{start: d.timestamp(), label: d.Uint64(), term: d.Uint64(), coordinator: d.Node(), shards: d.shards()}
	if len(p.shards) == 0 {
		d.reject("number of shards", 0)
	}
	for range d.Count(step.NumberSize) {
		p.writes = append(p.writes, kv.Write{Key: d.Uint64(), Value: d.value()})
	}
	return p
}

func decodeEntry(entry []byte, shards int) ([]command, error) {
	d := decoder{Reader: commit.NewReader(entry, shards)}
	commands := make([]command, d.Count(step.NumberSize))
	for i := range commands {
		switch kind := d.Byte(); kind {
		case kindPrewrite:
			commands[i] = d.prewrite()
		case kindFinish:
			commands[i] = &finish{d.timestamp(), d.outcome()}
		case kindCollect:
			c := &collect{safePoint: d.timestamp()}
			for range shards {
				c.resolved = append(c.resolved, d.timestamp())
			}
			commands[i] = c
		default:
			d.reject("kind of command", int(kind))
		}
	}
	return commands, d.Err()
}

func decodeStore(snapshot []byte, shards, now int) (*store, error) {
	d := decoder{Reader: commit.NewReader(snapshot, shards)}
	s := newStore()
	s.digest = d.Uint64()
	s.safePoint = d.timestamp()
	for range d.Count(step.NumberSize) {
		key := d.Uint64()
		for range d.Count(step.NumberSize) {
			s.addVersion(key, version{d.timestamp(), d.value()})
		}
	}
	for range d.Count(step.NumberSize) {
		s.addLock(&lock{d.prewrite(), now})
	}
	for range d.Count(step.NumberSize) {
		start := d.timestamp()
		s.records[start] = record{d.outcome(), d.shards()}
	}
	return s, d.Err()
}
