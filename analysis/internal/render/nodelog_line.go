package render

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"
)

// maxLogLine is the length in bytes beyond which a log line is shortened.
const maxLogLine = 300

// logTimestamp splits a line as slog's text handler writes it: time=T level=L msg="..." key=value.
// nines stamps each line when it receives it, so all nodes share one clock.
func logTimestamp(line []byte) (at time.Time, rest []byte, ok bool) {
	field, rest, _ := bytes.Cut(line, []byte(" "))
	value, ok := bytes.CutPrefix(field, []byte("time="))
	if !ok {
		return time.Time{}, nil, false
	}
	at, err := time.Parse(time.RFC3339Nano, string(value))
	return at, rest, err == nil
}

// logMessage returns what the node wrote, without the quoting that slog added.
func logMessage(rest string) string {
	rest = strings.TrimPrefix(rest, "level=INFO ")
	level, msg, found := strings.Cut(rest, "msg=")
	if quoted, err := strconv.QuotedPrefix(msg); found && err == nil {
		if text, err := strconv.Unquote(quoted); err == nil {
			rest = strings.TrimPrefix(level, "level=") + flattened(text) + msg[len(quoted):]
		}
	}
	if len(rest) > maxLogLine {
		rest = rest[:maxLogLine] + "…"
	}
	return strings.ToValidUTF8(rest, "")
}

// flattened puts the message of a JSON log line first, and drops its timestamp and source location,
// which would fill most of maxLogLine.
func flattened(text string) string {
	var fields map[string]json.RawMessage
	var line struct{ Level, Msg string }
	if json.Unmarshal([]byte(text), &fields) != nil || json.Unmarshal([]byte(text), &line) != nil || line.Msg == "" {
		return text
	}
	var flat strings.Builder
	flat.WriteString(strings.TrimSpace(strings.ToUpper(line.Level) + " " + line.Msg))
	for _, key := range slices.Sorted(maps.Keys(fields)) {
		if !slices.Contains([]string{"level", "msg", "ts", "caller"}, key) {
			flat.WriteString(" " + key + "=" + string(fields[key]))
		}
	}
	return flat.String()
}
