package epaxos

import (
	"encoding/binary"
	"fmt"

	"nines/adapters/kv"
	"nines/adapters/replica"
	"nines/bench"
)

// The first byte of a payload.
const (
	payloadRead     byte = iota + 1 // a key follows
	payloadCommand                  // a kv.Command follows; a scan reads consecutive keys
	payloadOpenScan                 // a kv.Command follows, with a scan that may reach any key
)

// A command is an operation, as one node sees it.
type command struct {
	payload []byte
	micros  []bench.Micro
	size    uint32 // of each written value
	txn     bool
	writes  bool
	joins   []lane // the lanes that it belongs to
	meets   []lane // the lanes that it conflicts with

	// An operation on one key needs no further allocation.
	oneMicro [1]bench.Micro
	oneKey   [5]lane
}

// encode returns the payload of a call.
func (s *store) encode(c *replica.Call) []byte {
	if c.Op.Kind == bench.Read {
		return binary.LittleEndian.AppendUint64([]byte{payloadRead}, c.Op.Key)
	}
	cmd := c.Command()
	payload := append(make([]byte, 0, 1+cmd.Len()), payloadCommand)
	if cmd.Kind == bench.Transact {
		// A scan skips absent keys. Keys are never deleted, so its range is certain only if none is absent now.
		if m := cmd.Txn.Micros[0]; m.Kind == bench.Scan && !s.hasAll(m.Key, m.Arg) {
			payload[0] = payloadOpenScan
		}
	}
	return cmd.AppendTo(payload)
}

// decode returns the command of a payload, which it keeps.
func (s *store) decode(payload []byte) (*command, error) {
	c := &command{payload: payload}
	c.micros = c.oneMicro[:]
	switch {
	case len(payload) == 1+8 && payload[0] == payloadRead:
		c.micros[0] = bench.Micro{Kind: bench.Read, Key: binary.LittleEndian.Uint64(payload[1:])}
	case len(payload) > 0 && (payload[0] == payloadCommand || payload[0] == payloadOpenScan):
		cmd, err := kv.Decode(payload[1:])
		if err != nil {
			return nil, err
		}
		c.size = cmd.Size
		c.txn = cmd.Kind == bench.Transact
		if c.txn {
			c.micros = cmd.Txn.Micros
		} else {
			c.micros[0] = bench.Micro{Kind: cmd.Kind, Key: cmd.Key, Arg: cmd.Arg, Expect: cmd.Expect}
		}
	default:
		return nil, fmt.Errorf("%w: a payload of %d bytes has no known type", kv.ErrCommand, len(payload))
	}
	s.assignLanes(c)
	return c, nil
}

// assignLanes defines which commands conflict.
func (s *store) assignLanes(c *command) {
	c.joins, c.meets = c.oneKey[:0:2], c.oneKey[2:2]
	reads := func(a access) {
		c.joins = append(c.joins, a.readers())
		c.meets = append(c.meets, a.writers())
	}
	for _, m := range c.micros {
		switch {
		case modifies(m):
			a := s.item(m.Key).access
			c.writes = true
			c.joins = append(c.joins, a.writers())
			c.meets = append(c.meets, a.writers(), a.readers())
		case m.Kind != bench.Scan:
			reads(s.item(m.Key).access)
		case c.payload[0] == payloadOpenScan:
			reads(s.anyKey)
		default:
			for offset := range m.Arg {
				reads(s.item(m.Key + offset).access)
			}
		}
	}
	if c.writes {
		c.joins = append(c.joins, s.anyKey.writers())
		c.meets = append(c.meets, s.anyKey.readers())
	}
}

func modifies(m bench.Micro) bool {
	return m.Kind != bench.Read && m.Kind != bench.List && m.Kind != bench.Scan
}
