package bench

import (
	"fmt"
	"strings"

	"nines/internal/base/suggest"
)

// UnknownName returns the error for a name that is not in known. The error lists the known names and
// suggests the one that was meant, if that is clear. what is a noun such as "workload".
func UnknownName(what, name string, known []string) error {
	list := strings.Join(known, ", ")
	if near := suggest.Name(name, known); near != "" {
		return fmt.Errorf("unknown %s %q: did you mean %q? There are %s", what, name, near, list)
	}
	return fmt.Errorf("unknown %s %q: there are %s", what, name, list)
}

// Nearest returns the known name with the smallest edit distance from name (Levenshtein 1966), ignoring
// case. It returns "" if the distance exceeds len(name)/3 + 1, which is too large for a typo.
func Nearest(name string, known []string) string {
	best, fewest := "", len(name)/3+2
	for _, k := range known {
		if d := suggest.EditDistance(strings.ToLower(name), strings.ToLower(k)); d < fewest {
			best, fewest = k, d
		}
	}
	return best
}
