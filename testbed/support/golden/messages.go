package golden

import (
	"flag"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"
)

// Messages are the named texts of one test. They are safe for use by its parallel subtests.
type Messages struct {
	path    string
	rewrite bool
	want    map[string]string

	mu  sync.Mutex
	got map[string]string
}

// Open returns the messages of a test, which are kept in testdata/golden/TESTNAME.txt. The test must check
// every message in that file. If some of its subtests can be skipped, each of them calls Open itself.
func Open(t testing.TB) *Messages {
	t.Helper()
	name := regexp.MustCompile(`[^\w.-]+`).ReplaceAllString(t.Name(), "_")
	path, err := filepath.Abs(filepath.Join("testdata", "golden", name+".txt"))
	if err != nil {
		t.Fatal(err)
	}
	m := load(t, path, Rewrite())
	t.Cleanup(func() { m.finish(t, ranWhole(t)) })
	return m
}

func load(t testing.TB, path string, rewrite bool) *Messages {
	t.Helper()
	m := &Messages{path: path, rewrite: rewrite, want: map[string]string{}, got: map[string]string{}}
	for _, f := range txtar.Parse([]byte(read(t, path))).Files {
		m.want[f.Name] = string(f.Data)
	}
	return m
}

// Check compares a text with the message of that name. Temporary directories and loopback ports are masked
// in both the name and the text. Texts that are checked under the same name must be equal.
func (m *Messages) Check(t testing.TB, name, got string) {
	t.Helper()
	name = entryName(name)
	got = mask(got)
	if got != "" && !strings.HasSuffix(got, "\n") {
		got += "\n"
	}

	m.mu.Lock()
	earlier, repeated := m.got[name]
	m.got[name] = got
	m.mu.Unlock()

	want, known := m.want[name]
	switch {
	case repeated && got != earlier:
		t.Errorf("two texts have the name %q:\n%s%s", name, earlier, got)
	case m.rewrite:
	case !known:
		t.Errorf("%s lacks %q; run the test with -rewrite to add it:\n%s", m.path, name, got)
	case got != want:
		reportDifference(t, m.path+": "+name, want, got)
	}
}

// Error checks the text of an error. A missing error fails the test even with -rewrite.
func (m *Messages) Error(t testing.TB, name string, err error) {
	t.Helper()
	if err == nil {
		t.Errorf("%s: got no error", name)
		return
	}
	m.Check(t, name, err.Error())
}

// finish writes the file, or reports the messages that the test no longer checks. Only a test that ran whole
// shows which those are.
func (m *Messages) finish(t testing.TB, whole bool) {
	t.Helper()
	for _, name := range slices.Sorted(maps.Keys(m.want)) {
		if _, checked := m.got[name]; checked {
			continue
		}
		if !whole {
			m.got[name] = m.want[name]
		} else if !m.rewrite {
			t.Errorf("%s: the test did not check %q; run it with -rewrite to remove that message", m.path, name)
		}
	}
	if !m.rewrite || maps.Equal(m.got, m.want) {
		return
	}
	var archive txtar.Archive
	for _, name := range slices.Sorted(maps.Keys(m.got)) {
		archive.Files = append(archive.Files, txtar.File{Name: name, Data: []byte(m.got[name])})
	}
	write(t, m.path, string(txtar.Format(&archive)))
}

// ranWhole reports whether a test has ended without leaving out any of its cases.
func ranWhole(t testing.TB) bool {
	selectsSubtests := strings.Contains(flag.Lookup("test.run").Value.String(), "/") || flag.Lookup("test.skip").Value.String() != ""
	return !t.Failed() && !t.Skipped() && !testing.Short() && !selectsSubtests
}
