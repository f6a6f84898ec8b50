package requestlog

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"nines/internal/table"
)

// eachLine calls do with each line that is not blank. A line is unterminated if the file ends within it.
func (l *Log) eachLine(in *bufio.Reader, do func(line int, text []byte, unterminated bool) error) error {
	lines, unterminated := bufio.NewScanner(in), false
	lines.Buffer(nil, table.MaxLine)
	lines.Split(func(data []byte, atEOF bool) (int, []byte, error) {
		unterminated = atEOF && bytes.IndexByte(data, '\n') < 0
		return bufio.ScanLines(data, atEOF)
	})
	n := 1
	for ; !l.book.Enough(n) && lines.Scan(); n++ {
		if text := bytes.TrimSpace(lines.Bytes()); len(text) > 0 {
			if err := do(n, text, unterminated); err != nil {
				return err
			}
		}
	}
	if errors.Is(lines.Err(), bufio.ErrTooLong) {
		return fmt.Errorf("line %d is longer than %d MB", n, table.MaxLine>>20)
	}
	return lines.Err()
}

// eachObject decodes the lines of a file for which wanted is true, and calls do with each.
func eachObject[T any](l *Log, in *bufio.Reader, wanted func(line []byte) bool, do func(line int, object *T) error) error {
	return l.eachLine(in, func(line int, text []byte, unterminated bool) error {
		if text[0] == '{' && !wanted(text) {
			return nil
		}
		object := new(T)
		switch err := json.Unmarshal(text, object); {
		case err == nil:
			return do(line, object)
		case unterminated:
			l.noteTruncated(line)
		default:
			l.book.Add(line, 0, "", "%v: want one JSON object per line", err)
		}
		return nil
	})
}

// sinceEpoch returns a time as the duration since 1970. It saturates, so that [Log.add] can reject it.
func sinceEpoch(t time.Time) time.Duration { return t.Sub(time.Unix(0, 0)) }

// A vegetaResult is one line of vegeta encode --to json.
type vegetaResult struct {
	Timestamp          time.Time
	Latency            time.Duration
	Error, Method, URL string
}

func (l *Log) readVegetaJSON(in *bufio.Reader) error {
	return eachObject(l, in, func([]byte) bool { return true }, func(line int, r *vegetaResult) error {
		_, err := l.add(line, request{
			stamp: sinceEpoch(r.Timestamp), latency: r.Latency, outcome: outcomeOf(r.Error == ""), method: r.Method,
			label: l.labels.of([]byte(r.Method), []byte(r.URL)),
		})
		return err
	})
}
