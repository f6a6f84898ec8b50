// Package edn reads the subset of extensible data notation (github.com/edn-format/edn) that Jepsen
// histories use: nil, booleans, numbers, strings, characters, symbols, keywords, vectors, lists, maps
// and sets. Tags, metadata and comments are skipped, so a tagged value is read as the plain value. It
// also reads JSON, whose objects become maps with string keys.
package edn

// Kind is the type of a value.
type Kind uint8

// The kinds. The zero Kind is Nil.
const (
	Nil Kind = iota
	Bool
	Number // Text is as written
	String
	Keyword // Text omits the colon
	Symbol  // also a character
	Vector
	List
	Map // Items are key, value, key, value
	Set
)

var kindNames = [...]string{"nil", "a boolean", "a number", "a string", "a keyword", "a symbol", "a vector", "a list", "a map", "a set"}

// String returns the kind's name with its article.
func (k Kind) String() string { return kindNames[k] }

// A Value is a parsed value with its position in the input.
type Value struct {
	Kind  Kind
	Text  string
	Items []Value
	Line  int // from 1
	Col   int // from 1, in bytes
}

// Get returns the value for a keyword or string key in a map. ok is false if the key is absent or v is
// not a map.
func (v *Value) Get(keyword string) (found *Value, ok bool) {
	if v.Kind != Map {
		return nil, false
	}
	for i := 0; i+1 < len(v.Items); i += 2 {
		if k := &v.Items[i]; (k.Kind == Keyword || k.Kind == String) && k.Text == keyword {
			return &v.Items[i+1], true
		}
	}
	return nil, false
}

// Sequence reports whether v is a vector or a list.
func (v *Value) Sequence() bool { return v.Kind == Vector || v.Kind == List }
