// Package labelname defines the valid names of scenarios and systems, which become parts of the names of files and benchmarks.
package labelname

import (
	"strconv"
	"strings"
)

// Chars are the characters that a name may have.
const Chars = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-"

// Valid reports whether s has 1 to 100 of [Chars], and begins with a letter or digit.
func Valid(s string) bool {
	return s != "" && len(s) <= 100 && !strings.ContainsAny(s[:1], "._-") && strings.Trim(s, Chars) == ""
}

// WithoutProcs rewrites a dash and a number at the end of a benchmark's name, which benchstat would read as GOMAXPROCS.
func WithoutProcs(name string) string {
	stem, procs, _ := strings.CutLast(name, "-")
	if _, err := strconv.ParseUint(procs, 10, 64); err != nil {
		return name
	}
	return stem + "_" + procs
}
