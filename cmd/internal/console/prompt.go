package console

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"strings"

	"golang.org/x/term"

	"nines/cmd/internal/exit"
)

// Confirm asks a question, and fails unless the user responds with yes.
func Confirm(ctx context.Context, t Terminal, question string) error {
	fmt.Fprintf(t.Err, "%s [y/N] ", question)
	response := make(chan string, 1)
	go func() { // a read cannot be canceled, so this may run until the process exits
		line, _ := bufio.NewReader(t.In).ReadString('\n') // the end of the input means no
		response <- strings.ToLower(strings.TrimSpace(line))
	}()
	select {
	case <-ctx.Done():
		fmt.Fprintln(t.Err)
	case line := <-response:
		if line == "y" || line == "yes" {
			return nil
		}
	}
	fmt.Fprintln(t.Err, "Cancelled: nothing was changed. --yes skips this question.")
	return exit.Status(exit.Interrupted)
}

// ReadSecret reads a line from an interactive terminal without echo.
func ReadSecret(ctx context.Context, t Terminal, prompt string) (string, error) {
	in := t.In.(*os.File)
	state, err := term.MakeRaw(int(in.Fd())) // before the prompt, so that nothing typed after it is echoed
	if err != nil {
		return "", fmt.Errorf("turn off the terminal's echo: %w", err)
	}
	defer func() { _ = term.Restore(int(in.Fd()), state) }() // fails if the terminal was closed
	type response struct {
		line string
		err  error
	}
	done := make(chan response, 1)
	go func() { // a read cannot be canceled, so this may run until the process exits
		fmt.Fprint(t.Err, strings.ReplaceAll(prompt, "\n", "\r\n"))
		line, err := term.NewTerminal(struct {
			io.Reader
			io.Writer
		}{in, Styled(t.Err)}, "").ReadPassword("")
		done <- response{line, err}
	}()
	select {
	case r := <-done:
		if r.err == nil {
			return r.line, nil
		}
	case <-ctx.Done():
	}
	fmt.Fprint(t.Err, "\r\n")
	return "", fmt.Errorf("%w before the first trial", exit.ErrInterrupted) // Ctrl-C and Ctrl-D end the read
}
