package server

import (
	"bytes"
	"encoding/json"
	"log/slog"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// An outputLog logs the output of a process line by line and remembers the last lines.
type outputLog struct {
	to        *slog.Logger
	observers []func(line string)

	mu   sync.Mutex
	rest []byte // an incomplete line
	last []string
	// cause is the line that starts a Go panic, or else the first that rejects an argument or option. A usage text
	// or other output may follow it, so the last lines would not show it.
	cause    string
	panicked bool
}

// tailLines is the number of lines that are shown when a server fails to start.
const tailLines = 5

// namesCause reports whether a line rejects an argument or option. It uses no regular expression, because an
// overloaded server may log a line for every request.
func namesCause(line string) bool {
	line = strings.ToLower(line)
	phrases := []string{
		"flag provided but not defined", "invalid value", "invalid boolean value",
		"unrecognized option", "unrecognized argument", "unrecognized configuration parameter",
	}
	return slices.ContainsFunc(phrases, func(phrase string) bool { return strings.Contains(line, phrase) })
}

var startsPanic = regexp.MustCompile(`(?i)^(panic|fatal error): `)

// stackFrame matches the lines of a Go stack trace.
var stackFrame = regexp.MustCompile(`^(goroutine \d+ .*:|created by .*|\S+\(.*\)|\S+\.(go|s):\d+( .*)?)$`)

var refusesRoot = regexp.MustCompile(`(?i)\bas (the )?["']?root\b|\broot["']? (user|execution)`)

// maxLine limits the length of a line of output. A longer one is split.
const maxLine = 1 << 20

func newOutputLog(to *slog.Logger) *outputLog { return &outputLog{to: to} }

// Write implements [io.Writer].
func (l *outputLog) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.rest = append(l.rest, b...)
	for {
		i := bytes.IndexByte(l.rest, '\n')
		if i < 0 && len(l.rest) <= maxLine {
			return len(b), nil
		} else if i < 0 {
			l.rest, i = append(l.rest, '\n'), len(l.rest)
		}
		line := strings.TrimSpace(string(l.rest[:i]))
		l.rest = l.rest[i+1:]
		if line == "" {
			continue
		}
		l.to.Info(line)
		for _, observe := range l.observers {
			observe(line)
		}
		l.remember(line)
	}
}

// remember keeps a line for error messages, unless it is part of a stack trace.
func (l *outputLog) remember(line string) {
	switch {
	case l.panicked && stackFrame.MatchString(line):
		return
	case !l.panicked && startsPanic.MatchString(line):
		l.panicked = true
		l.cause = line
	case l.cause == "" && namesCause(line):
		l.cause = readable(line)
	}
	if l.last = append(l.last, line); len(l.last) > tailLines {
		l.last = l.last[1:]
	}
}

// readableLast returns the last lines. l.mu must be held.
func (l *outputLog) readableLast() (lines []string) {
	for _, line := range l.last {
		lines = append(lines, readable(line))
	}
	return lines
}

// readable returns the level, message and error of a JSON log line. Other lines are returned unchanged.
func readable(line string) string {
	var o struct{ Level, Msg, Error string }
	if json.Unmarshal([]byte(line), &o) != nil || o.Msg == "" {
		return line
	}
	var parts []string
	for _, p := range []string{o.Level, o.Msg, o.Error} {
		if p != "" {
			parts = append(parts, p)
		}
	}
	return strings.Join(parts, ": ")
}

// lastLines returns the last lines in order, after the one that names the cause of a failure.
func (l *outputLog) lastLines() (lines []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	last := l.readableLast()
	if l.cause != "" && !slices.Contains(last, l.cause) {
		lines = []string{l.cause, "..."}
	}
	lines = append(lines, last...)
	if rest := strings.TrimSpace(string(l.rest)); rest != "" {
		lines = append(lines, rest)
	}
	const width = 500
	for i, line := range lines {
		if len(line) > width { // cut between words, because part of a secret would not be redacted
			lines[i] = line[:max(0, strings.LastIndexByte(line[:width], ' '))] + " ..."
		}
	}
	return lines
}

// tail formats the last lines as a suffix for an error. The final line comes first, because it usually
// has the cause.
func (l *outputLog) tail() string {
	if l == nil { // the node has no process
		return ""
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.last) == 0 {
		return ", and printed nothing"
	}
	if l.cause != "" {
		return ": " + l.cause
	}
	lines := l.readableLast()
	before, last := lines[:len(lines)-1], lines[len(lines)-1]
	text := ": " + last
	if len(before) > 0 {
		text += "; before that:\n  " + strings.Join(before, "\n  ")
	}
	return text
}
