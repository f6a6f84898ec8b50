package cmd

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"testing"

	"go.uber.org/goleak"
	"golang.org/x/sys/unix"

	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/trialproc"
)

// openTerminal returns both ends of a pseudo-terminal. Reading from user ends with EIO once tty is closed.
func openTerminal(t *testing.T, columns, rows uint16) (user, tty *os.File) {
	t.Helper()
	user, err := os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = user.Close() })
	fd := int(user.Fd())
	number, err := unix.IoctlGetInt(fd, unix.TIOCGPTN)
	err = cmp.Or(err, unix.IoctlSetPointerInt(fd, unix.TIOCSPTLCK, 0), unix.IoctlSetWinsize(fd, unix.TIOCSWINSZ, &unix.Winsize{Col: columns, Row: rows}))
	if err == nil {
		tty, err = os.OpenFile(fmt.Sprint("/dev/pts/", number), os.O_RDWR|unix.O_NOCTTY, 0)
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = tty.Close() })
	return user, tty
}

// Every command shows its progress through a console.Display, so one command stands for all.
func TestProgressOnTerminals(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		term          string
		columns, rows uint16
		bars, colour  bool
	}{
		{"xterm", 100, 30, true, true},
		{"xterm", 0, 0, false, true},
		{"xterm", 100, 0, false, true},
		{"xterm", 0, 30, false, true},
		{"dumb", 100, 30, false, false},
		{"", 100, 30, false, false},
	} {
		t.Run(fmt.Sprintf("TERM=%s %dx%d", c.term, c.columns, c.rows), func(t *testing.T) {
			user, tty := openTerminal(t, c.columns, c.rows)
			args := strings.Fields("run steady --systems single --time virtual --duration 1s --rate 20 --repeat 1 --out " + t.TempDir())
			p := exec.CommandContext(t.Context(), trialproc.Executable(), args...)
			p.Env = append(os.Environ(), "TERM="+c.term, "NO_COLOR=")
			p.Stdout, p.Stderr = tty, tty
			if err := cmp.Or(p.Start(), tty.Close()); err != nil {
				t.Fatal(err)
			}
			shown, _ := io.ReadAll(user)
			screen := strings.ReplaceAll(string(shown), "\r\n", "\n")
			if err := p.Wait(); !strings.Contains(screen, "verdict ok") {
				t.Fatalf("%v: %q", err, screen)
			}
			plain := strings.NewReplacer("\x1b[1;31m", "", "\x1b[1;32m", "", "\x1b[1;33m", "", "\x1b[0m", "").Replace(screen)
			movesCursor, hasLines := strings.ContainsAny(plain, "\x1b\r"), strings.Contains(plain, "single: starts")
			if movesCursor != c.bars || hasLines == c.bars || (plain != screen) != c.colour {
				t.Errorf("want bars %t and colour %t: %q", c.bars, c.colour, screen)
			}
		})
	}
}

// TestDisplayEnds checks that the goroutine that draws progress bars on a terminal stops even if the
// command cannot start.
func TestDisplayEnds(t *testing.T) {
	t.Setenv("TERM", "xterm")
	_, tty := openTerminal(t, 100, 30)
	before := goleak.IgnoreCurrent()
	if code := execute(t.Context(), []string{"run", "--resume", t.TempDir()}, console.Terminal{In: strings.NewReader(""), Out: tty, Err: tty}); code != exit.Usage {
		t.Errorf("exit code %d", code)
	}
	goleak.VerifyNone(t, before)
}
