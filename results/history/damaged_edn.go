package history

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"slices"
	"strings"
	"time"

	"nines/bench"
	"nines/results/history/internal/edn"
)

// intactLines reads a history that has one operation per line, as Jepsen writes it, and blanks its damaged
// lines. A parser cannot skip them, because an open bracket or quote swallows the lines after it. As soon as
// the history turns out to have another layout, the rest is passed on unchanged.
type intactLines struct {
	in     *bufio.Reader
	skip   func(line int) bool
	line   bytes.Buffer // the unread part of the current line
	number int
	start  byte // the first byte of an operation; 0 before the first one
	done   bool
}

// lookAhead is how many bytes after a line are searched for the next one that is not blank.
const lookAhead = 16

func (r *intactLines) Read(p []byte) (int, error) {
	if r.line.Len() == 0 && !r.done {
		if err := r.next(); err != nil {
			return 0, err
		}
	}
	if r.line.Len() == 0 {
		return r.in.Read(p)
	}
	return r.line.Read(p)
}

func (r *intactLines) next() error {
	line, err := r.in.ReadSlice('\n')
	r.line.Write(line)
	r.number++
	if r.done = err != nil; r.done { // a very long line, or the last one
		if err == io.EOF || errors.Is(err, bufio.ErrBufferFull) {
			return nil
		}
		return err
	}
	whole := isWholeLine(line)
	if line[0] == '{' || line[0] == '#' && whole {
		r.start = line[0]
	}
	if whole {
		return nil
	}
	ahead, err := r.in.Peek(lookAhead)
	following := bytes.TrimLeft(ahead, "\r\n")
	if len(following) == 0 && err == io.EOF && r.start != 0 { // let the input end where the line was cut
		_, _ = r.in.Discard(len(ahead))
		r.line.Truncate(len(bytes.TrimRight(r.line.Bytes(), "\r\n")))
	}
	damaged := r.start != 0 && bytes.HasPrefix(following, []byte{r.start})
	if r.done = !damaged || !r.skip(r.number); !r.done {
		r.line.Reset()
		r.line.WriteByte('\n')
	}
	return nil
}

// isWholeLine reports whether a line is blank, a comment, or a map whose brackets and quotes are closed.
func isWholeLine(line []byte) bool {
	line = bytes.TrimLeft(line, " \t\r\n,")
	if len(line) == 0 || line[0] == ';' {
		return true
	}
	depth, quoted, closed := 0, false, false
	for i := 0; i < len(line); i++ {
		switch c := line[i]; {
		case c == '\\':
			i++
		case c == '"':
			quoted = !quoted
		case quoted:
		case c == ';':
			i = len(line)
		case c == '{' || c == '[' || c == '(':
			depth++
		case c == '}' || c == ']' || c == ')':
			depth, closed = depth-1, true
		}
	}
	return closed && depth == 0 && !quoted && strings.IndexByte("{#^", line[0]) >= 0
}

// cutOff reports whether a syntax error is only an incomplete last line, and returns that line. A quote or
// bracket that was left open earlier also reaches the end of the input, but has swallowed other lines.
func (j *jepsen) cutOff(e *edn.SyntaxError) (line int, ok bool) {
	if len(j.samples) == 0 || !strings.HasPrefix(e.Text, "unexpected end of input") {
		return 0, false
	}
	if line = e.Line; e.Col == 1 { // the line has a terminator
		line--
	}
	return line, line == j.lastLine+1 || strings.Contains(e.Text, "outermost list")
}

// lastLineOf returns the line on which the last item of v begins.
func lastLineOf(v *edn.Value) int {
	for len(v.Items) > 0 {
		v = &v.Items[len(v.Items)-1]
	}
	return v.Line
}

// skipZeroTime skips an event at time 0 if its process, or a clock of Unix timestamps, is past that time.
func (j *jepsen) skipZeroTime(v *edn.Value, process string, at time.Duration) bool {
	return at == 0 && (j.lastInvoked[process] > 0 || j.latest > maxPeriod) && j.skip(&Problem{Line: v.Line, Text: zeroTime})
}

// checkOneRun returns an error if an invocation begins another run. The times of a process also go back in
// a history that is sorted by key, but then the key is new.
func (j *jepsen) checkOneRun(v *edn.Value, process string, s *bench.Sample) error {
	last, seen := j.lastInvoked[process]
	if j.wentBack || !seen || s.Sent >= last || !startsOver(j.samples[0].Sent, last, s.Sent) {
		return nil
	}
	j.wentBack = true
	if slices.ContainsFunc(j.samples, func(earlier bench.Sample) bool { return earlier.Key == s.Key }) {
		return valueErrorf(v, "the times of process %s start over: want one run per file", process)
	}
	return nil
}
