package results

import (
	"strconv"
	"strings"
)

// LabelChars are the characters that a name may have.
const LabelChars = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-"

// ValidLabel reports whether s has 1 to 100 of [LabelChars], and begins with a letter or digit.
func ValidLabel(s string) bool {
	return s != "" && len(s) <= 100 && !strings.ContainsAny(s[:1], "._-") && strings.Trim(s, LabelChars) == ""
}

// WithoutProcs rewrites a dash and a number at the end of a benchmark's name, which benchstat would read as GOMAXPROCS.
func WithoutProcs(name string) string {
	stem, procs, _ := strings.CutLast(name, "-")
	if _, err := strconv.ParseUint(procs, 10, 64); err != nil {
		return name
	}
	return stem + "_" + procs
}
