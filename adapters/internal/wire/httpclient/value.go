package httpclient

import (
	"encoding/base64"
	"fmt"
	"regexp"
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

// NameKeys implements [wire.KeyNamer].
func (c *Client) NameKeys(start func(key uint64) string) { c.keyStart = start }

// prefixOf returns the text before the digits of a key.
func (s *session) prefixOf(key uint64) string {
	if s.client.keyStart == nil {
		return s.prefix
	}
	return s.client.keyStart(key) + s.prefix
}

func keyName(prefix string, key uint64) string { return fmt.Sprintf("%s%016x", prefix, key) }

// encodeValue returns the text of a value, such as v17xxxxx, or "" for an absent key. The leading letter
// keeps servers from storing it as a number, which could round it.
func encodeValue(id uint64, size uint32) string {
	if id == bench.IdleValue {
		return ""
	}
	text := "v" + strconv.FormatUint(id, 10)
	return text + strings.Repeat("x", max(0, int(size)-len(text)))
}

// damagedValue matches text that begins like a padded value. Other text, such as an error page with status
// 200, may not come from the store at all.
var damagedValue = regexp.MustCompile(`^v[0-9]+xx`)

// decodeValue returns the ID of a value, which may be in quotes and in base64. The base64 form of a value
// begins with d, so the two forms cannot be confused.
func decodeValue(text string) (id uint64, ok bool) {
	text = strings.Trim(text, "\" \t\r\n")
	if strings.HasPrefix(text, "d") {
		plain, err := base64.RawStdEncoding.DecodeString(strings.TrimRight(text, "="))
		if err != nil {
			return 0, false
		}
		text = string(plain)
	}
	digits, ok := strings.CutPrefix(strings.TrimRight(text, "x"), "v")
	id, err := strconv.ParseUint(digits, 10, 64)
	if err != nil && damagedValue.MatchString(text) {
		return bench.CorruptValue, true
	}
	return id, ok && err == nil && id != bench.IdleValue
}
