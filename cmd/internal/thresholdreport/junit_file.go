package thresholdreport

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"nines/cmd/internal/exit"
	"nines/internal/redact"
)

// ErrRunning is the failure in the JUnit file of a command that has not ended.
var ErrRunning = errors.New("nines is still running, or was killed before it could write its results")

// Reserve writes a JUnit file that fails with why, for a command that has work to do before it can call [Run].
func Reserve(ctx context.Context, o Options, why error) error {
	c := &Checks{Options: o, secrets: redact.FromContext(ctx)}
	if err := c.reserveJUnit(why); err != nil {
		return exit.BadInput(fmt.Errorf("--junit: %w", err))
	}
	return nil
}

// reserveJUnit refuses a path that cannot or should not be written. It then writes a failing
// report, so that a command that is killed does not leave the passing report of an earlier one.
func (c *Checks) reserveJUnit(why error) error {
	if c.JUnit == "" {
		return nil
	}
	if err := checkReplaceable(c.JUnit); err != nil || c.DryRun {
		return err
	}
	dir := filepath.Dir(c.JUnit)
	if c.Out != "" && contains(c.JUnit, c.Out) {
		return fmt.Errorf("%s will be a directory, because of --out: name a file, such as %s", c.JUnit, filepath.Join(c.Out, "junit.xml"))
	}
	if _, err := os.Stat(c.JUnit); err != nil && c.Out != "" && contains(c.Out, dir) {
		return nil // the results directory must be empty until the command has created it
	}
	if _, err := os.Stat(dir); errors.Is(err, fs.ErrNotExist) && (c.Out == "" || !contains(dir, c.Out)) {
		return fmt.Errorf("the directory %s does not exist: create it, or name a file in the directory of --out", dir)
	}
	return c.writeJUnit(why, c.secrets)
}

// checkReplaceable returns an error if writing the JUnit report would overwrite another kind of file,
// such as a scenario that --junit took as its value by mistake.
func checkReplaceable(path string) error {
	info, err := os.Stat(path)
	switch {
	case errors.Is(err, fs.ErrNotExist) && !os.IsPathSeparator(path[len(path)-1]):
		return nil
	case err != nil:
		return err
	case !info.Mode().IsRegular():
		return fmt.Errorf("%s is not a regular file: name one, such as junit.xml", path)
	case info.Size() == 0:
		return nil
	}
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	head, err := io.ReadAll(io.LimitReader(f, 4096))
	if err := errors.Join(err, f.Close()); err != nil {
		return err
	}
	if !bytes.Contains(head, []byte("<testsuite")) {
		return fmt.Errorf("%s exists and is not a JUnit report, so it is not overwritten: name another file, such as junit.xml", path)
	}
	return nil
}

// contains reports whether path is dir or below it.
func contains(dir, path string) bool {
	dir, err1 := filepath.Abs(dir)
	path, err2 := filepath.Abs(path)
	rel, err3 := filepath.Rel(dir, path)
	return errors.Join(err1, err2, err3) == nil && filepath.IsLocal(rel)
}

func (c *Checks) writeJUnit(ended error, secrets *redact.Secrets) error {
	if c.JUnit == "" || c.DryRun {
		return nil
	}
	text, err := c.junit(ended, secrets)
	if err != nil {
		return err
	}
	if err := checkReplaceable(c.JUnit); err != nil { // check again: the command may have created a result file at this path
		return err
	}
	if err := os.MkdirAll(filepath.Dir(c.JUnit), 0o755); err != nil {
		return err
	}
	return os.WriteFile(c.JUnit, text, 0o644)
}
