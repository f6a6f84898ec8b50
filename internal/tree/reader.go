package tree

import (
	"errors"
	"fmt"
	"strings"

	yaml "go.yaml.in/yaml/v4"
)

// A Reader reads values from YAML nodes and collects errors with their positions.
type Reader struct {
	File string

	errs []error
	more int // errors beyond maxErrors
}

// maxErrors is the maximum number of errors that are reported.
const maxErrors = 100

// Failf records an error at the position of a node.
func (r *Reader) Failf(n *yaml.Node, format string, args ...any) {
	r.Fail(fmt.Errorf("%s:%d:%d: %w", r.File, n.Line, n.Column, fmt.Errorf(format, args...)))
}

// Fail records an error that already includes its position.
func (r *Reader) Fail(err error) {
	if len(r.errs) == maxErrors {
		r.more++
		return
	}
	r.errs = append(r.errs, err)
}

// Wrong returns the number of errors so far.
func (r *Reader) Wrong() int { return len(r.errs) + r.more }

// Err returns all errors, or nil.
func (r *Reader) Err() error {
	if r.more > 0 {
		return errors.Join(append(r.errs[:len(r.errs):len(r.errs)], fmt.Errorf("%s: and %d more", r.File, r.more))...)
	}
	return errors.Join(r.errs...)
}

// Fields calls the given function for every field of the mapping n, and records an error for a duplicate
// key. The string argument names the mapping in errors.
func (r *Reader) Fields(n *yaml.Node, of string, each func(key, value *yaml.Node)) {
	n = Resolve(n)
	if n.Kind != yaml.MappingNode {
		r.Failf(n, "%s: want a mapping, with one NAME: VALUE line per field", of)
		return
	}
	seen := map[string]bool{}
	for i := 0; i+1 < len(n.Content); i += 2 {
		key := Resolve(n.Content[i])
		switch {
		case key.Kind != yaml.ScalarNode || key.Value == "":
			r.Failf(key, "%s: want a name before the colon", of)
		case seen[key.Value]:
			r.Failf(key, "%s: %q appears twice", of, key.Value)
		default:
			seen[key.Value] = true
			each(key, Resolve(n.Content[i+1]))
		}
	}
}

// Text returns a scalar with its white space collapsed to single spaces.
func (r *Reader) Text(n *yaml.Node) string {
	if n.Kind != yaml.ScalarNode {
		r.Failf(n, "want a string")
		return ""
	}
	return strings.Join(strings.Fields(n.Value), " ")
}
