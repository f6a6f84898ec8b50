package cmd

import (
	"io"
	"runtime"
	"strings"
)

// fatalOnly is an output of the standard logger that keeps only the messages of log.Fatal. They are all that explains
// why an adapter has ended its process.
type fatalOnly struct{ to io.Writer }

func (w fatalOnly) Write(message []byte) (int, error) {
	var callers [8]uintptr // the logger has only a few frames
	frames := runtime.CallersFrames(callers[:runtime.Callers(2, callers[:])])
	for more := true; more; {
		var frame runtime.Frame
		frame, more = frames.Next()
		if strings.HasPrefix(frame.Function, "log.Fatal") || strings.HasPrefix(frame.Function, "log.(*Logger).Fatal") {
			return w.to.Write(message)
		}
	}
	return len(message), nil
}
