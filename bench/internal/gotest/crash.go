package gotest

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
)

// A crashWatch shows the current trial if the process ends abruptly. A panic in a goroutine of the system cannot be
// recovered, so a shell outside the process does that.
type crashWatch struct {
	file  *os.File
	shell *exec.Cmd // nil if there is no shell
	alive io.WriteCloser
}

// crashScript gets the file that describes the trial, and the directory to save it in. Its input ends without a line only if the
// process has died. An interrupt from the terminal is no crash.
const crashScript = `trap 'rm -f "$1"; exit' INT TERM HUP
if ! read -r line && [ -s "$1" ]; then
	printf '\nThe process ended during this trial:\n'
	cat "$1"
	saved="$2/crash-$(cksum <"$1" | cut -d' ' -f1).yaml"
	[ -n "$2" ] && mkdir -p "$2" && cat "$1" >"$saved" && echo "Saved as $saved, which now runs as a regression test."
fi
rm -f "$1"`

// watchForCrash starts the watch. If saveIn names a directory, a crash also saves the trial's text there.
func watchForCrash(saveIn string) (*crashWatch, error) {
	f, err := os.CreateTemp("", "nines-trial-*.yaml")
	if err != nil {
		return nil, err
	}
	w := &crashWatch{file: f}
	shell := exec.Command("sh", "-c", crashScript, "sh", f.Name(), filepath.ToSlash(saveIn))
	shell.Stdout = os.Stderr
	if w.alive, err = shell.StdinPipe(); err == nil {
		err = shell.Start()
	}
	if err != nil {
		fmt.Printf("If the process crashes, its last trial is in %s\n", f.Name())
		return w, nil
	}
	w.shell = shell
	return w, nil
}

// note records the trial that starts next.
func (w *crashWatch) note(text string) error {
	_, err := w.file.WriteAt([]byte(text), 0)
	return errors.Join(err, w.file.Truncate(int64(len(text))))
}

// close ends the watch. It ignores errors, which affect no result.
func (w *crashWatch) close() {
	if w.shell != nil {
		_, _ = io.WriteString(w.alive, "\n")
		_ = w.shell.Wait()
	}
	_ = w.file.Close()
	_ = os.Remove(w.file.Name())
}
