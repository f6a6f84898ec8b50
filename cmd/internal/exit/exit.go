// Package exit maps errors and verdicts to the exit codes of nines.
package exit

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strings"
	"syscall"

	"nines/bench/scenario"
	"nines/results"
)

// Exit codes.
const (
	OK          = 0
	Violation   = 1 // a consistency violation was found
	Breached    = 1 // a threshold was breached
	Usage       = 2 // bad input, or an output path that cannot be written
	Internal    = 3
	Invalid     = 4 // a flaw affects what was asked, or a verdict is unknown
	Interrupted = 130
)

// BadInput marks an error as one that the user can fix.
func BadInput(err error) error { return inputError{err} }

type inputError struct{ error }

func (e inputError) Unwrap() error { return e.error }

// Messages is an input error of several lines that each include their own position, such as the errors
// of a scenario file.
type Messages []string

func (c Messages) Error() string { return strings.Join(c, "\n") }

// Status is an error that only sets the exit code, because the reason has already been printed.
type Status int

func (e Status) Error() string { return fmt.Sprintf("exit code %d", int(e)) }

// Report prints err and returns the exit code for it.
func Report(err error, w io.Writer) int {
	if err == nil {
		return OK
	}
	if code := Status(0); errors.As(err, &code) {
		return int(code)
	}
	if lines := Messages(nil); errors.As(err, &lines) {
		fmt.Fprintln(w, lines)
		return Usage
	}
	fmt.Fprintf(w, "nines: %v\n", err)
	var (
		bad    inputError
		errs   scenario.Errors
		format *results.FormatError
	)
	switch {
	case errors.Is(err, ErrInterrupted), errors.Is(err, context.Canceled):
		return Interrupted
	case errors.As(err, &bad), errors.As(err, &errs), errors.As(err, &format), IsUnwritable(err):
		return Usage
	}
	return Internal
}

// IsUnwritable reports whether err means that an output path cannot be written, for example because the
// disk is full, permission is denied or the terminal was closed.
func IsUnwritable(err error) bool {
	if e, ok := errors.AsType[*fs.PathError](err); ok && e.Op == "write" && errors.Is(e, syscall.EIO) {
		return true
	}
	for _, cause := range []syscall.Errno{
		syscall.ENOSPC, syscall.EDQUOT, syscall.EFBIG, syscall.EROFS,
		syscall.EACCES, syscall.EPERM, syscall.ENOTDIR, syscall.ENAMETOOLONG,
	} {
		if errors.Is(err, cause) {
			return true
		}
	}
	return false
}

// IsReadOnly reports whether err means that the user may not write to a directory.
func IsReadOnly(err error) bool {
	return errors.Is(err, syscall.EROFS) || errors.Is(err, fs.ErrPermission)
}

// ErrInterrupted means that the user interrupted the command.
var ErrInterrupted = errors.New("interrupted")
