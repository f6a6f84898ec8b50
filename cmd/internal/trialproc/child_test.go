package trialproc

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"nines/bench"
	"nines/bench/trial"
	"nines/cmd/internal/console"
	"nines/testbed/support/golden"
)

// TestMessages checks that progress messages are decoded even if they are split across writes or mixed
// with other output.
func TestMessages(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var wire bytes.Buffer
		tell := newProgressReporter(&wire)
		tell.dir("d")
		tell.phase(trial.Measuring)
		if err := tell.live.Record([]bench.Sample{{Class: bench.Main, Outcome: bench.OK}}); err != nil {
			t.Fatal(err)
		}
		tell.setBase(time.Now().Add(-ProgressInterval))
		time.Sleep(ProgressInterval + 1)
		tell.stopRun(fmt.Errorf("full\nand more"))
		tell.stop()
		tell.stop()

		wire.WriteString("a library prints\n{\"half\": ")
		var heard []console.TrialStatus
		c := Child{OnMessage: func(m console.TrialStatus) { heard = append(heard, m) }}
		for b := range bytes.SplitSeq(wire.Bytes(), []byte(`"`)) {
			if n, err := c.Write(append(b, '"')); n != len(b)+1 || err != nil {
				t.Fatal(n, err)
			}
		}
		if len(heard) != 5 { // the count includes a last message with the final state
			t.Fatalf("heard %+v", heard)
		}
		if m := heard[2]; m.Phase != trial.Measuring || m.At != 2*ProgressInterval || m.Counts.OK != 1 || m.Dir != "d" || m.Stop != "" {
			t.Errorf("heard %+v", m)
		}
		if c.Last.Stop != "full" {
			t.Errorf("the last is %+v", c.Last)
		}
	})
}

func TestCrashCause(t *testing.T) {
	for text, want := range map[string]string{
		"":             "",
		"\n \n":        "",
		"one\ntwo\n\n": "two",
		"noise\npanic: no\n\ngoroutine 1 [running]:\nmain.main()\n": "panic: no",
		"fatal error: concurrent map writes\n\ngoroutine 1":         "fatal error: concurrent map writes",
	} {
		if got := causeIn(text); got != want {
			t.Errorf("%q: %q, want %q", text, got, want)
		}
	}
	messages := golden.Open(t)
	for _, d := range []ExitError{{Status: "signal: killed"}, {Status: "exit status 2", Stderr: "panic: no\n\ngoroutine 1"}} {
		if got := d.Error(); !strings.Contains(got, d.Status) || !strings.Contains(got, causeIn(d.Stderr)) || strings.Contains(got, "goroutine") {
			t.Errorf("%q, want the status and the cause", got)
		}
		messages.Error(t, d.Status, &d)
	}
}

func TestTail(t *testing.T) {
	var short, long outputBuffer
	fmt.Fprint(&short, "a", "b")
	if short.String() != "ab" {
		t.Errorf("%q", short.String())
	}
	fmt.Fprint(&long, "first")
	for range 10 {
		fmt.Fprint(&long, strings.Repeat("x", outputLimit))
	}
	fmt.Fprint(&long, "last")
	if s := long.String(); len(s) > 4*outputLimit+10 || !strings.HasPrefix(s, "first") || !strings.HasSuffix(s, "last") {
		t.Errorf("%d bytes, from %q to %q", len(s), s[:10], s[len(s)-10:])
	}
}

// TestMessageIsOneLine checks that a message stays on one line, whatever its reason contains.
func TestMessageIsOneLine(t *testing.T) {
	b, err := json.Marshal(console.TrialStatus{Stop: "a\nb\u2028c"})
	if err != nil || bytes.ContainsAny(b, "\n\r") {
		t.Errorf("%q, %v", b, err)
	}
}
