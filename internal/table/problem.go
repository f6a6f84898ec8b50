package table

import (
	"fmt"
	"strings"
)

// A Problem is one error in an input file, with its position.
type Problem struct {
	File   string
	Line   int    // 1-based, or 0 if unknown
	Col    int    // 1-based byte offset in the line, or 0 if unknown
	Column string // the name of a table's column, if the problem concerns one
	Text   string // what is wrong, and what would be right
}

// Error formats the problem as "file:line: column name: text" or "file:line:col: text".
func (p *Problem) Error() string {
	var b strings.Builder
	b.WriteString(p.File)
	if p.Line > 0 {
		fmt.Fprintf(&b, ":%d", p.Line)
	}
	if p.Col > 0 {
		fmt.Fprintf(&b, ":%d", p.Col)
	}
	b.WriteString(": ")
	if p.Column != "" {
		fmt.Fprintf(&b, "column %s: ", p.Column)
	}
	b.WriteString(p.Text)
	return b.String()
}

// Problems is a non-empty list of the errors in a file.
type Problems []*Problem

// Error returns one line for each problem.
func (ps Problems) Error() string {
	lines := make([]string, len(ps))
	for i, p := range ps {
		lines[i] = p.Error()
	}
	return strings.Join(lines, "\n")
}

const (
	// lastLineChecked is the last line up to which reading continues after a problem. Later lines are likely
	// to repeat the same problems.
	lastLineChecked = 1000
	// MostProblems is the maximum number of problems that are reported.
	MostProblems = 20
)

// A Book collects the problems of one file.
type Book struct {
	File string

	list Problems
	more int
}

// Add records a problem. line, col and column may be zero if they are unknown.
func (b *Book) Add(line, col int, column, format string, args ...any) {
	if len(b.list) == MostProblems {
		b.more++
		return
	}
	b.list = append(b.list, &Problem{b.File, line, col, column, fmt.Sprintf(format, args...)})
}

// Enough reports whether reading should stop at this line because of earlier problems.
func (b *Book) Enough(line int) bool { return len(b.list) > 0 && line >= lastLineChecked }

// Err returns the collected problems, or nil.
func (b *Book) Err() error {
	if len(b.list) == 0 {
		return nil
	}
	if b.more > 0 {
		b.list = append(b.list, &Problem{File: b.File, Text: fmt.Sprintf("%d more problems in the first %d lines", b.more, lastLineChecked)})
	}
	return b.list
}

// Quote quotes the content of a cell for an error message, truncating it if it is long.
func Quote(cell []byte) string {
	const most = 40
	if len(cell) > most {
		return fmt.Sprintf("%q…", cell[:most])
	}
	return fmt.Sprintf("%q", cell)
}

// Empty reports whether no problem has been recorded.
func (b *Book) Empty() bool { return len(b.list) == 0 }
