package golden

import (
	"errors"
	"path/filepath"
	"testing"
)

// A recorder counts the failures of a test.
type recorder struct {
	testing.TB
	failures int
}

func (r *recorder) Errorf(string, ...any) { r.failures++ }

func TestMessages(t *testing.T) {
	const saved = "-- a --\nold\n-- b --\nkept\n"
	both := func(a string) func(testing.TB, *Messages) {
		return func(t testing.TB, m *Messages) {
			m.Check(t, "b", "kept")
			m.Error(t, "a", errors.New(a))
		}
	}
	onlyB := func(t testing.TB, m *Messages) { m.Check(t, "b", "kept") }
	for name, c := range map[string]struct {
		test             func(testing.TB, *Messages)
		rewrite, partial bool
		failures         int
		file             string
	}{
		"unchanged":               {test: both("old"), file: saved},
		"changed":                 {test: both("new"), failures: 1, file: saved},
		"rewritten":               {test: both("new"), rewrite: true, file: "-- a --\nnew\n-- b --\nkept\n"},
		"unchecked":               {test: onlyB, failures: 1, file: saved},
		"removed":                 {test: onlyB, rewrite: true, file: "-- b --\nkept\n"},
		"left out":                {test: onlyB, partial: true, file: saved},
		"left out and rewritten":  {test: onlyB, rewrite: true, partial: true, file: saved},
		"unknown and empty":       {test: func(t testing.TB, m *Messages) { m.Check(t, "c", "") }, partial: true, failures: 1, file: saved},
		"missing error":           {test: func(t testing.TB, m *Messages) { m.Error(t, "a", nil) }, rewrite: true, partial: true, failures: 1, file: saved},
		"name with a line ending": {test: func(t testing.TB, m *Messages) { m.Check(t, "c\n", "x") }, rewrite: true, file: "-- \"c\\n\" --\nx\n"},
		"same name": {
			test: func(t testing.TB, m *Messages) {
				m.Check(t, "a", "new")
				m.Check(t, "a", "old")
			},
			rewrite: true, partial: true, failures: 1, file: saved,
		},
	} {
		path := filepath.Join(t.TempDir(), "golden.txt")
		write(t, path, saved)
		r := &recorder{TB: t}
		m := load(r, path, c.rewrite)
		c.test(r, m)
		m.finish(r, !c.partial)
		if file := read(t, path); r.failures != c.failures || file != c.file {
			t.Errorf("%s: %d failures and the file %q, want %d and %q", name, r.failures, file, c.failures, c.file)
		}
	}
}

func TestMask(t *testing.T) {
	got := mask(t.TempDir() + "/run: dial 127.0.0.1:43117, not 127.0.0.1:2379")
	if want := "TMP/run: dial 127.0.0.1:PORT, not 127.0.0.1:2379"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestWords(t *testing.T) {
	got := Words("06:44:54.384  n2 was down for 5.10 s ± 106\n  ms, with p99 1m3.5s, in 12 samples")
	if want := "N n2 was down for N ± N, with p99 N, in N samples"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
