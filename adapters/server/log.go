package server

import (
	"bytes"
	"log/slog"
	"regexp"
	"strings"
	"sync"

	"nines/internal/command"
)

// An outputLog logs the output of a process line by line and remembers those that explain a failure.
type outputLog struct {
	to        *slog.Logger
	observers []func(line string)

	mu      sync.Mutex
	rest    []byte // an incomplete line
	excerpt command.Excerpt
}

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
		raw := string(l.rest[:i])
		line := strings.TrimSpace(raw)
		l.rest = l.rest[i+1:]
		if line == "" {
			continue
		}
		l.to.Info(line)
		for _, observe := range l.observers {
			observe(line)
		}
		l.excerpt.Add(raw)
	}
}

// explain returns the [command.Excerpt.Lines] of the output so far, which include an incomplete line.
func (l *outputLog) explain() (cause string, lines []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	e := l.excerpt
	e.Add(string(l.rest))
	return e.Lines()
}

// tail formats the output as a suffix for an error. The cause comes first, because summaries show only one line.
func (l *outputLog) tail() string {
	if l == nil { // the node has no process
		return ""
	}
	switch cause, lines := l.explain(); len(lines) {
	case 0:
		return ", and printed nothing"
	case 1:
		return ": " + cause
	default:
		return ": " + cause + "; last output:\n  " + strings.Join(lines, "\n  ")
	}
}
