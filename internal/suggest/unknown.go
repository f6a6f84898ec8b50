package suggest

import (
	"fmt"
	"strings"
)

// Unknown returns the error for a name that is not in known. The error suggests the name that was meant,
// if that is clear. It lists the known names, unless they are so many that they would hide the suggestion.
// what is a noun such as "workload".
func Unknown(what, name string, known []string) error {
	const many = 20
	list := strings.Join(known, ", ")
	switch near := Name(name, known); {
	case near == "":
		return fmt.Errorf("unknown %s %q: there are %s", what, name, list)
	case len(known) > many:
		return fmt.Errorf("unknown %s %q: did you mean %q? There are %d in all", what, name, near, len(known))
	default:
		return fmt.Errorf("unknown %s %q: did you mean %q? There are %s", what, name, near, list)
	}
}

// Nearest returns the known name with the smallest edit distance from name (Levenshtein 1966), ignoring
// case. It returns "" if the distance exceeds len(name)/3 + 1, which is too large for a typo.
func Nearest(name string, known []string) string {
	best, fewest := "", len(name)/3+2
	for _, k := range known {
		if d := editDistance(strings.ToLower(name), strings.ToLower(k)); d < fewest {
			best, fewest = k, d
		}
	}
	return best
}
