package console

import (
	"io"

	"nines/internal/humanize"
)

// Escaped returns the terminal with the control characters of all output escaped, because any message may
// quote a server or a file.
func (t Terminal) Escaped() Terminal {
	return Terminal{In: t.In, Out: escaper{t.Out}, Err: escaper{t.Err}}
}

type escaper struct{ to io.Writer }

func (e escaper) Write(b []byte) (int, error) {
	if _, err := io.WriteString(e.to, humanize.Printable(string(b))); err != nil {
		return 0, err
	}
	return len(b), nil
}

// Styled returns a writer whose colours and cursor movements reach w, if that is a terminal. The caller
// removes the control characters of the text that it quotes, as package report does.
func Styled(w io.Writer) io.Writer {
	if e, ok := w.(escaper); ok && IsTerminal(e.to) {
		return e.to
	}
	return w
}
