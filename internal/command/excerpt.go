package command

import (
	"cmp"
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// An Excerpt selects the lines of a process's output that explain its failure. The last lines often do not: the
// cause is followed by a stack trace, a usage text or the messages of a shutdown. The zero value is ready for use.
type Excerpt struct {
	lines             []string
	panicked, inTrace bool
}

const (
	keptLines  = 500 // how far back the cause may be
	shownLines = 5   // the length of the tail if it has the cause, and the longest gap between lines of one failure
)

var (
	goFrame = regexp.MustCompile(`^(goroutine \d+ .*:|created by .*|\S+\(.*\)|\S+\.(go|s):\d+( .*)?)$`)
	// errorLevel and fatalLevel match a level, but not the same word in a sentence.
	errorLevel = regexp.MustCompile(`\b(ERROR|ERR|SEVERE)\b|^E: |(?i:(^|\[|level=|: )error(:|\]| \w+=)|\baborting\b)`)
	fatalLevel = regexp.MustCompile(`\b(FATAL|FTL|PANIC|ALERT|EMERG|CRITICAL)\b|^F: |(?i:(^|\[|level=)(fatal|panic|emerg|crit)(:|\]| \w+=))`)
	// reason matches what the operating system says when a server cannot get a port, a file or a connection.
	reason = regexp.MustCompile(`(?i)already in use|cannot assign requested|no such file|not found|permission denied|not permitted|` +
		`read-only file system|no space left|cannot allocate|too many open files|connection refused|authentication failed`)
	// verdict matches an exception, or the rejection of an option.
	verdict = regexp.MustCompile(`^(Caused by: |Exception in thread ".*" )?[\w.$]*(Error|Exception)( \[\w+\])?: |` +
		`(?i:flag provided but not defined|invalid (boolean )?value|(unrecognized|unknown) (option|argument|flag|variable|field|configuration))`)
)

func startsPanic(line string) bool {
	return strings.HasPrefix(line, "panic: ") || strings.HasPrefix(line, "fatal error: ")
}

// Add takes the next line, with its indentation, and drops it if it is part of a stack trace. It leaves the
// search to [Excerpt.Lines], because an overloaded server may log a line for every request.
func (e *Excerpt) Add(raw string) {
	line := strings.TrimSpace(raw)
	indented := !strings.HasPrefix(raw, line)
	e.panicked = e.panicked || startsPanic(line)
	e.inTrace = strings.HasPrefix(line, "Traceback (most recent") || indented && (e.inTrace || strings.HasPrefix(line, "at "))
	hasText := strings.ContainsFunc(line, func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) })
	if e.inTrace || !hasText || e.panicked && goFrame.MatchString(line) {
		return
	}
	e.lines = append(e.lines[max(0, len(e.lines)+1-keptLines):], shorten(line, 16<<10))
}

// Lines returns the line that most likely names the cause, or else the last one. It also returns the last lines
// in order, or the cause with what follows it, "..." and the last few.
func (e *Excerpt) Lines() (cause string, lines []string) {
	for _, line := range e.lines {
		lines = append(lines, shorten(readable(line), 500))
	}
	n := len(lines)
	if n == 0 {
		return "", nil
	}
	// Of equally likely lines, the process has survived those of earlier failures. In the last failure, the
	// first line is the cause and the others are its effects.
	at, best := n-1, 0
	for i := n - 1; i >= 0; i-- {
		if w := weight(lines[i:min(n, i+shownLines)]); w > best || w > 0 && w == best && at-i <= shownLines {
			at, best = i, w
		}
	}
	const context = 3
	if at+2*context < n {
		return lines[at], slices.Concat(lines[at:at+context], []string{"..."}, lines[n-context:])
	}
	return lines[at], lines[max(0, min(at, n-shownLines)):]
}

// weight says how likely the first line names the cause of a failure. Servers also log reasons that they can
// live with, so a reason counts fully only if one of the lines is an error.
func weight(lines []string) int {
	isError := func(line string) bool { return errorLevel.MatchString(line) || fatalLevel.MatchString(line) }
	line := lines[0]
	hasReason := reason.MatchString(line)
	switch {
	case startsPanic(line):
		return 6
	case hasReason && fatalLevel.MatchString(line):
		return 5
	case verdict.MatchString(line), hasReason && slices.ContainsFunc(lines, isError):
		return 4
	case fatalLevel.MatchString(line):
		return 3
	case errorLevel.MatchString(line):
		return 2
	case hasReason:
		return 1
	}
	return 0
}

// readable returns the level, message and error of a JSON log line. Other lines are returned unchanged.
func readable(line string) string {
	var o struct {
		Level, S, Msg, Error string // MongoDB has the level in s, and the details in attr
		Attr                 json.RawMessage
	}
	if json.Unmarshal([]byte(line), &o) != nil || o.Msg == "" {
		return line
	}
	parts := []string{cmp.Or(o.Level, o.S), o.Msg, cmp.Or(o.Error, string(o.Attr))}
	return strings.Join(slices.DeleteFunc(parts, func(p string) bool { return p == "" }), ": ")
}

// shorten cuts a long line between words, because part of a secret would not be redacted.
func shorten(line string, width int) string {
	if len(line) <= width {
		return line
	}
	return line[:max(0, strings.LastIndexByte(line[:width], ' '))] + " ..."
}
