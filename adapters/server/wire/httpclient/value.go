package httpclient

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"strconv"
	"strings"

	"nines/bench"
)

// Keys and values consist of letters, digits and hyphens, so they need no escaping in a path, a query, a
// header, JSON or SQL.

// KeyPrefix returns the form that a key prefix has on the server, where keys need no escaping.
func (*Client) KeyPrefix(keys string) string {
	return strings.Map(func(r rune) rune {
		if 'a' <= r && r <= 'z' || 'A' <= r && r <= 'Z' || '0' <= r && r <= '9' {
			return r
		}
		return '-'
	}, keys)
}

// NameKeys sets the text before each key.
func (c *Client) NameKeys(start func(key uint64) string) { c.keyStart = start }

// prefixOf returns the text before the digits of a key.
func (s *session) prefixOf(key uint64) string {
	if s.client.keyStart == nil {
		return s.prefix
	}
	return s.client.keyStart(key) + s.prefix
}

func keyName(prefix string, key uint64) string {
	return prefix + hex.EncodeToString(binary.BigEndian.AppendUint64(nil, key))
}

// separator stands between the ID of a value and its padding. It tells a damaged value from other text, such as an
// error page with status 200, which may not come from the store at all.
const separator = "xx"

// encodeValue returns the text of a value, such as v17xxoW5n, or "" for an absent key. The leading letter
// keeps servers from storing it as a number, which could round it.
func encodeValue(id uint64, size uint32) string {
	if id == bench.IdleValue {
		return ""
	}
	b := append(make([]byte, 0, size), 'v')
	b = strconv.AppendUint(b, id, 10)
	room := max(0, int(size)-len(b))
	b = append(b, separator[:min(room, len(separator))]...)
	return string(bench.AppendTextPadding(b, id, room-len(separator)))
}

// base64Start begins the base64 form of every value, so the two forms cannot be confused.
const base64Start = "dj"

// decodeValue returns the ID of a value, which may be in quotes and in base64.
func decodeValue(text string) (id uint64, ok bool) {
	value := []byte(strings.Trim(text, "\" \t\r\n"))
	if bytes.HasPrefix(value, []byte(base64Start)) {
		var err error
		if value, err = base64.RawStdEncoding.AppendDecode(nil, bytes.TrimRight(value, "=")); err != nil {
			return 0, false
		}
	}
	id, rest := splitValue(value)
	if id != bench.IdleValue && !bench.ValidTextPadding(id, rest) {
		return bench.CorruptValue, true
	}
	return id, id != bench.IdleValue
}

// splitValue returns the ID and the padding of a value, or [bench.IdleValue] for other text.
func splitValue(value []byte) (id uint64, rest []byte) {
	value, ok := bytes.CutPrefix(value, []byte("v"))
	if !ok {
		return bench.IdleValue, nil
	}
	digits, rest, _ := bytes.Cut(value, []byte(separator))
	id, err := strconv.ParseUint(string(bytes.TrimRight(digits, separator)), 10, 64)
	if err != nil {
		return bench.IdleValue, nil
	}
	return id, rest
}

// maskValues overwrites the padding of each intact value in a response with the letter x. Random letters would
// sooner or later spell a word that a system file looks for, such as "nil", and so turn a value into an absent key.
func maskValues(body []byte) {
	for len(body) > 0 {
		n := 0
		for n < len(body) && alphanumeric[body[n]] {
			n++
		}
		word := body[:n]
		body = body[min(n+1, len(body)):]
		if !bytes.HasPrefix(word, []byte(base64Start)) {
			maskValue(word)
		} else if plain, err := base64.RawStdEncoding.AppendDecode(nil, word); err == nil && maskValue(plain) {
			base64.RawStdEncoding.Encode(word, plain)
		}
	}
}

func maskValue(word []byte) (masked bool) {
	id, rest := splitValue(word)
	if id == bench.IdleValue || !bench.ValidTextPadding(id, rest) {
		return false
	}
	for i := range rest {
		rest[i] = 'x'
	}
	return true
}

// alphanumeric has the bytes of a value in both forms. It is a table because a CPU cannot predict comparisons of
// random text.
var alphanumeric = func() (is [256]bool) {
	for c := range is {
		is[c] = 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z' || '0' <= c && c <= '9'
	}
	return is
}()
