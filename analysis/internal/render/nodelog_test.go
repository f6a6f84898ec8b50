package render

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
	"unicode/utf8"
)

func TestLogMessage(t *testing.T) {
	for line, want := range map[string]string{
		`level=INFO msg="1:M 19:25:22.899 * Ready"`:                                             "1:M 19:25:22.899 * Ready",
		`level=ERROR msg="node failed" node=n1 err="a \"b\""`:                                   `ERROR node failed node=n1 err="a \"b\""`,
		`level=INFO msg=started`:                                                                "msg=started",
		`level=INFO msg="{\"level\":\"warn\",\"ts\":\"x\",\"msg\":\"lost leader\",\"term\":3}"`: "WARN lost leader term=3",
		`level=INFO msg="cut off`:                                                               `msg="cut off`,
	} {
		if got := logMessage(line); got != want {
			t.Errorf("%s: %q, want %q", line, got, want)
		}
	}
}

func FuzzLogLine(f *testing.F) {
	f.Add(`time=2026-01-01T00:00:00Z level=INFO msg="{\"msg\":\"é\",\"a\":[1]}" k=v`)
	f.Add("time=2026-01-01T00:00:00Z " + strings.Repeat("é", maxLogLine))
	f.Fuzz(func(t *testing.T, line string) {
		_, rest, _ := logTimestamp([]byte(line))
		if got := logMessage(string(rest)); len(got) > maxLogLine+len("…") || !utf8.ValidString(got) {
			t.Errorf("%q gives %q", line, got)
		}
	})
}

// A burst is thinned out before any other line is dropped.
func TestScanThinsOutBursts(t *testing.T) {
	started := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	var log strings.Builder
	write := func(seconds int, text string) {
		fmt.Fprintf(&log, "time=%s level=INFO msg=%q\n", started.Add(time.Duration(seconds)*time.Second).Format(time.RFC3339Nano), text)
	}
	write(7, "too early")
	write(9, "before")
	log.WriteString("no timestamp\n" + strings.Repeat("x", 16<<10))
	write(10, "the rest of a long line")
	write(15, "middle")
	for i := range 1000 {
		write(20, fmt.Sprint("burst", i))
	}
	write(21, "after")
	write(23, "too late")
	path := filepath.Join(t.TempDir(), "n1.log")
	if err := os.WriteFile(path, []byte(log.String()), 0o644); err != nil {
		t.Fatal(err)
	}
	selections := []logSelection{{loggedOutage: loggedOutage{10 * time.Second, 20 * time.Second}, limit: 5}}
	if err := scanLog(path, started, selections); err != nil {
		t.Fatal(err)
	}
	var e logExcerpt
	e.merge(&selections[0])
	var got []string
	for _, entry := range e.Entries {
		got = append(got, entry.Node+":"+entry.Line)
	}
	if want := "[n1:before n1:middle n1:burst0 n1:burst1 n1:after]"; fmt.Sprint(got) != want || e.Omitted != 998 {
		t.Errorf("%v with %d omitted, want %s with 998", got, e.Omitted, want)
	}
}
