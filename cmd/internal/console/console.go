// Package console is what the user sees while a command runs: progress bars and lines, prompts, the
// live report, and the Prometheus endpoint.
package console

import (
	"io"
	"os"
	"runtime"
	"time"

	"golang.org/x/term"

	"nines/analysis/report"
)

// Terminal holds the standard streams of a command.
type Terminal struct {
	In       io.Reader
	Out, Err io.Writer
}

// Interactive reports whether a user can both see a prompt and respond to it.
func (t Terminal) Interactive() bool {
	in, ok := t.In.(io.Writer)
	return ok && IsTerminal(in) && IsTerminal(t.Err)
}

// IsTerminal reports whether w is a terminal.
func IsTerminal(w io.Writer) bool {
	f, ok := Styled(w).(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}

// hasEscapes reports whether w is a terminal that interprets escape sequences. One without a type may not, except on
// Windows, whose consoles set none.
func hasEscapes(w io.Writer) bool {
	switch os.Getenv("TERM") {
	case "dumb", "unknown":
		return false
	case "":
		return runtime.GOOS == "windows" && IsTerminal(w)
	}
	return IsTerminal(w)
}

// canRedraw reports whether w can show progress bars. They need cursor movements, a known width, and a row besides the
// cursor's.
func canRedraw(w io.Writer) bool {
	columns, rows := size(w)
	return hasEscapes(w) && columns > 0 && rows > 1
}

// size returns zeros if w is not a terminal, or has no size.
func size(w io.Writer) (columns, rows int) {
	if f, ok := Styled(w).(*os.File); ok {
		if columns, rows, err := term.GetSize(int(f.Fd())); err == nil {
			return columns, rows
		}
	}
	return 0, 0
}

// ReportView returns the width and colour settings for printing a summary to w, with links to further
// output.
func ReportView(w io.Writer, rest ...report.Place) report.View {
	colour := hasEscapes(w) && os.Getenv("NO_COLOR") == ""
	v := report.View{Colour: colour, Rest: rest}
	if IsTerminal(w) {
		v.Width = Width(w)
	} else {
		v.TableWidth = 120 // a log has no width
	}
	return v
}

// A Mode says how a command prints its results.
type Mode struct {
	Quiet   bool // only errors, and the JSON if it was requested
	JSON    bool // JSON instead of the summary
	Tables  bool // all tables before the summary
	Verbose bool // evidence and definitions in the summary

	Histogram    bool // the latency histograms before the summary
	NoChartFiles bool // the charts are only in the page, and not also in files of their own
}

// Width returns the width of the terminal, or 100 if w is not one.
func Width(w io.Writer) int {
	if columns, _ := size(w); columns > 0 {
		return columns
	}
	return 100
}

// FormatSeconds formats a duration, rounded to milliseconds.
func FormatSeconds(seconds float64) string {
	return time.Duration(seconds * float64(time.Second)).Round(time.Millisecond).String()
}
