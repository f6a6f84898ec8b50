// Package golden compares messages and reports with files that the flag -rewrite updates.
//
// A test asserts behavior itself: that there is an error, an exit code, a verdict or a number. It leaves
// the wording to this package, so that a reworded sentence needs only make golden.
package golden

import (
	"errors"
	"flag"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	// It defines the flag -rewrite, which a test binary can define only once.
	_ "github.com/cockroachdb/datadriven"
	"github.com/rogpeppe/go-internal/diff"
)

// Rewrite reports whether the test runs with -rewrite.
func Rewrite() bool {
	return flag.Lookup("rewrite").Value.String() == "true"
}

// File compares a text with the file at path, or replaces the file with -rewrite.
func File(t testing.TB, path, got string) {
	t.Helper()
	if Rewrite() {
		write(t, path, got)
		return
	}
	if want := read(t, path); got != want {
		reportDifference(t, path, want, got)
	}
}

// read returns the text of a golden file, which is empty if the file does not exist yet.
func read(t testing.TB, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		t.Fatal(err)
	}
	return string(text)
}

func write(t testing.TB, path, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

func reportDifference(t testing.TB, where, want, got string) {
	t.Helper()
	t.Errorf("%s differs; if that is intended, run the test with -rewrite:\n%s", where, diff.Diff("want", []byte(want), "got", []byte(got)))
}
