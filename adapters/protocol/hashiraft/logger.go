package hashiraft

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// logger forwards the library's log to slog. Failed RPCs are expected under injected faults, so it
// demotes errors to warnings and everything else to debug.
type logger struct {
	hclog.Logger // a null logger, for the methods that the library does not use
	to           *slog.Logger
}

func newLogger(to *slog.Logger) hclog.Logger { return logger{hclog.NewNullLogger(), to} }

func (l logger) Trace(msg string, args ...any) { l.write(slog.LevelDebug, msg, args) }
func (l logger) Debug(msg string, args ...any) { l.write(slog.LevelDebug, msg, args) }
func (l logger) Info(msg string, args ...any)  { l.write(slog.LevelDebug, msg, args) }
func (l logger) Warn(msg string, args ...any)  { l.write(slog.LevelDebug, msg, args) }
func (l logger) Error(msg string, args ...any) { l.Log(hclog.Error, msg, args...) }

func (l logger) Log(level hclog.Level, msg string, args ...any) {
	if level >= hclog.Error && !slices.ContainsFunc(args, nothingToSnapshot) {
		l.write(slog.LevelWarn, msg, args)
	} else {
		l.write(slog.LevelDebug, msg, args)
	}
}

// nothingToSnapshot recognizes an error that is no failure. A restarted node with a long log reports it
// at every snapshot check, until a leader tells it what is committed.
func nothingToSnapshot(arg any) bool {
	err, ok := arg.(error)
	return ok && errors.Is(err, raft.ErrNothingNewToSnapshot)
}

// With preserves the attributes that the library adds to its snapshot messages.
func (l logger) With(args ...any) hclog.Logger {
	if !l.to.Enabled(context.Background(), slog.LevelWarn) {
		return l
	}
	return logger{l.Logger, l.to.With(printable(args)...)}
}

func (l logger) write(level slog.Level, msg string, args []any) {
	if l.to.Enabled(context.Background(), level) {
		l.to.Log(context.Background(), level, msg, printable(args)...)
	}
}

// printable converts to strings the values that a slog handler would otherwise expand, such as a whole
// node.
func printable(args []any) []any {
	out := make([]any, len(args))
	for i, a := range args {
		switch v := a.(type) {
		case hclog.Format:
			if f, ok := v[0].(string); ok {
				out[i] = fmt.Sprintf(f, v[1:]...)
			}
		case fmt.Stringer:
			out[i] = v.String()
		case error:
			out[i] = v.Error()
		default:
			out[i] = a
		}
	}
	return out
}
