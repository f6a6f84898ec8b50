package cmd

import (
	"log"
	"runtime"
	"strings"
	"testing"
)

// exitingWriter ends its goroutine after a write, before log.Fatal can end the process.
type exitingWriter struct{ strings.Builder }

func (w *exitingWriter) Write(message []byte) (int, error) {
	w.Builder.Write(message)
	runtime.Goexit()
	return len(message), nil
}

func TestOnlyFatalMessagesAreLogged(t *testing.T) {
	var written exitingWriter
	logger := log.New(fatalOnly{&written}, "", 0)
	done := make(chan struct{})
	go func() {
		defer close(done)
		logger.Print("a library's chatter")
		logger.Fatalf("the log is %s", "corrupt")
	}()
	<-done
	if got := written.String(); got != "the log is corrupt\n" {
		t.Errorf("got %q", got)
	}
}
