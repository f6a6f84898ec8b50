package driver

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strconv"

	"nines/adapters/server/internal/jsonlines"
	"nines/bench"
)

// digits is the length of a key or a value ID in hexadecimal.
const digits = 16

// A codec writes keys and values as strings, because many JSON libraries round 64-bit integers. It has no
// state, so load agents agree on it.
type codec struct {
	prefix []byte                  // the key prefix as a JSON string, without its quotes
	start  func(key uint64) string // the text before the prefix, which needs no escaping; may be nil
}

func newCodec(keys string, start func(key uint64) string) codec {
	quoted, _ := json.Marshal(keys) // marshaling a string cannot fail
	return codec{quoted[1 : len(quoted)-1], start}
}

func appendHex(b []byte, n uint64) []byte {
	var raw [8]byte
	binary.BigEndian.PutUint64(raw[:], n)
	return hex.AppendEncode(b, raw[:])
}

// AppendKey implements [jsonlines.Codec].
func (c codec) AppendKey(b []byte, key uint64) []byte {
	b = append(b, '"')
	if c.start != nil {
		b = append(b, c.start(key)...)
	}
	return append(appendHex(append(b, c.prefix...), key), '"')
}

// AppendValue implements [jsonlines.Codec].
func (codec) AppendValue(b []byte, id uint64, size uint32) []byte {
	if id == bench.IdleValue {
		return append(b, "null"...)
	}
	b = appendHex(append(b, '"'), id)
	b = bench.AppendTextPadding(b, id, int(size)-digits)
	return append(b, '"')
}

// ParseValue implements [jsonlines.Codec].
func (codec) ParseValue(value json.RawMessage) (uint64, error) {
	if len(value) >= digits+2 && value[0] == '"' {
		if id, err := strconv.ParseUint(string(value[1:1+digits]), 16, 64); err == nil {
			if rest, closed := bytes.CutSuffix(value[1+digits:], []byte(`"`)); !closed || !bench.ValidTextPadding(id, rest) {
				return bench.CorruptValue, nil
			}
			return id, nil
		}
	}
	return 0, fmt.Errorf("responded with the value %s, which nines did not write: want the string that was written, unchanged", jsonlines.Excerpt(value))
}

// NameKeys sets the text before each key.
func (c *Client) NameKeys(start func(key uint64) string) { c.keyStart = start }

// WireNames returns how keys and values are written.
func (*Client) WireNames(keys string) *bench.WireNames { return &bench.WireNames{KeyPrefix: keys} }
