//go:build linux

package ssh

import (
	"bufio"
	"errors"
	"os/exec"
	"strings"
	"testing"

	"nines/adapters/host/internal/remote"
	"nines/testbed/support/golden"
)

// A machine whose platform cannot run this binary is rejected.
func TestReadGreeting(t *testing.T) {
	messages := golden.Open(t)
	read := func(output string) error {
		c := client{out: bufio.NewReader(strings.NewReader("Welcome!\n\x1b]0;title\a" + greeting + output + "\n")), cmd: new(exec.Cmd)}
		_, err := c.readGreeting()
		return err
	}
	if err := read(platform() + " 10.0.0.1 40000 10.0.0.2 22"); err != nil {
		t.Error(err)
	}
	for name, output := range map[string]string{"another platform": "Darwin arm64 ::1 40000 ::1 22", "no connection": platform()} {
		err := read(output)
		if err == nil {
			t.Fatalf("%s was accepted", name)
		}
		messages.Check(t, name, strings.ReplaceAll(err.Error(), platform(), "PLATFORM"))
	}
}

// The error is the last line of the output of ssh, with a remedy if one is known.
func TestReason(t *testing.T) {
	messages := golden.Open(t)
	for _, output := range []string{
		"",
		"a@b: Permission denied (publickey).\r\n",
		"@ WARNING: REMOTE HOST IDENTIFICATION HAS CHANGED! @\nHost key verification failed.\n",
		"Host key verification failed.\n",
		"ssh: Could not resolve hostname b\n",
		"ssh: connect to host b port 22: Connection refused\n",
		"ssh: connect to host b port 22: No route to host\n",
		"channel 0: open failed: connect failed: Connection refused\n",
		"sudo: a password is required\n",
		"backup timed out" + loginEnd + "\n",
		"nines: not so\n",
	} {
		var w stderrTail
		if _, err := w.Write([]byte(output)); err != nil {
			t.Fatal(err)
		}
		err := w.reason("a@b")
		messages.Error(t, output, err)
		if silent := output == "" || strings.Contains(output, loginEnd); errors.Is(err, remote.ErrLost) != silent {
			t.Errorf("%q: %v; want a lost connection: %t", output, err, silent)
		}
	}
	var w stderrTail
	_, _ = w.Write([]byte(strings.Repeat("x", 2*maxTail) + "\nthe end"))
	if got := w.reason("a@b").Error(); got != "the end" || len(w.text) != maxTail {
		t.Errorf("%d bytes are kept: %s", len(w.text), got)
	}
}
