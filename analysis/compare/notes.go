package compare

import (
	"fmt"
	"slices"
	"strings"
)

func (c *Comparison) note(format string, args ...any) {
	if n := fmt.Sprintf(format, args...); !slices.Contains(c.Notes, n) {
		c.Notes = append(c.Notes, n)
	}
}

// sayOnce has one note for what is said alike of each of several pairs.
func (c *Comparison) sayOnce() {
	if len(c.Pairs) < 2 {
		return
	}
	var common []string
	for _, n := range slices.Clone(c.Notes) {
		says, ok := strings.CutPrefix(n, c.Pairs[0].Name+": ")
		if !ok || slices.ContainsFunc(c.Pairs, func(p Pair) bool { return !slices.Contains(c.Notes, p.Name+": "+says) }) {
			continue
		}
		common = append(common, says)
		c.Notes = slices.DeleteFunc(c.Notes, func(n string) bool { return strings.HasSuffix(n, ": "+says) })
	}
	c.Notes = append(common, c.Notes...)
}
