// Package longjson writes JSON documents with very long lists. encoding/json holds several copies of a whole
// document in memory, and the timeline of a day takes over 100 MB.
package longjson

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"strings"
)

const indent = "  "

// Write writes v as an indenting [json.Encoder] would. lists point to the slices in v that have the given name and
// level of indentation, in their order. They are encoded one element at a time, and are empty until Write returns.
func Write[T any](w io.Writer, v any, name string, level int, lists ...*[]T) error {
	var taken [][]T
	for _, at := range lists {
		if list := *at; list != nil {
			taken = append(taken, list)
			*at = list[:0]
			defer func() { *at = list }()
		}
	}
	rest, err := json.MarshalIndent(v, "", indent)
	if err != nil {
		return err
	}
	out := bufio.NewWriter(w) // Flush returns its first error
	margin := strings.Repeat(indent, level)
	opening := fmt.Appendf(nil, "\n%s%q: [", margin, name) // no JSON string contains a line break
	for _, list := range taken {
		before, after, found := bytes.Cut(rest, opening)
		if !found {
			return fmt.Errorf("encode JSON: no list %s at level %d", name, level)
		}
		out.Write(before)
		out.Write(opening)
		if err := writeElements(out, list, margin); err != nil {
			return err
		}
		rest = after
	}
	out.Write(rest)
	out.WriteByte('\n')
	return out.Flush()
}

func writeElements[T any](out *bufio.Writer, list []T, margin string) error {
	inner := margin + indent
	for i := range list {
		element, err := json.MarshalIndent(&list[i], inner, indent)
		if err != nil {
			return err
		}
		out.WriteString("\n" + inner)
		out.Write(element)
		if i < len(list)-1 {
			out.WriteByte(',')
		} else {
			out.WriteString("\n" + margin)
		}
	}
	return nil
}
