package golden

import (
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
)

var (
	// testDirectory matches the results of t.TempDir.
	testDirectory = regexp.MustCompile(regexp.QuoteMeta(filepath.Clean(os.TempDir())) + `/[^/\s]+\d/\d{3,}`)
	// ephemeralPort matches the loopback ports that the kernel assigns.
	ephemeralPort = regexp.MustCompile(`(127\.0\.0\.\d+|localhost|\[::1\]):\d{5}\b`)
	// quantity matches a number that begins a word, with its unit of time or size.
	quantity = regexp.MustCompile(`\b\d+([.,:hm]\d+)*( ?(ns|µs|ms|s|min|h|[kMG]?B)\b)?`)
)

// mask replaces what differs between any two runs of a test.
func mask(text string) string {
	text = testDirectory.ReplaceAllLiteralString(text, "TMP")
	return ephemeralPort.ReplaceAllString(text, "$1:PORT")
}

// Words reduces a text with measured values to its wording. Each number and its unit become N. Each run of
// white space becomes one space, because the width of the numbers decides where lines are wrapped.
func Words(text string) string {
	text = strings.Join(strings.Fields(mask(text)), " ")
	return quantity.ReplaceAllLiteralString(text, "N")
}

// entryName returns a name that fits on one line of a golden file and survives the trimming of its spaces.
func entryName(name string) string {
	name = mask(name)
	if name == "" || name != strings.TrimSpace(name) || !strconv.CanBackquote(strings.ReplaceAll(name, "`", "")) {
		return strconv.Quote(name)
	}
	return name
}
