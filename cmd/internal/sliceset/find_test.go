package sliceset

import (
	"archive/zip"
	"bytes"
	"context"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"nines/cmd/internal/exit"
	"nines/results"
)

func manifest(slice string, day int) *fstest.MapFile {
	const format = `{"schema": %d, "slice": %q, "command": ["nines", "run"], "started": "2026-01-%02dT00:00:00Z"}`
	return &fstest.MapFile{Data: fmt.Appendf(nil, format, results.Schema, slice, day)}
}

// zipOf takes any names, also those that no file system has.
func zipOf(t *testing.T, files fstest.MapFS) *fstest.MapFile {
	t.Helper()
	var b bytes.Buffer
	archive := zip.NewWriter(&b)
	for name, f := range files {
		header := &zip.FileHeader{Name: name, Method: zip.Deflate}
		header.SetMode(f.Mode)
		w, err := archive.CreateHeader(header)
		if err == nil {
			_, err = w.Write(f.Data)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := archive.Close(); err != nil {
		t.Fatal(err)
	}
	return &fstest.MapFile{Data: b.Bytes()}
}

// enter changes to a directory with the files, and checks at the end that no temporary file is left.
func enter(t *testing.T, files fstest.MapFS) {
	t.Helper()
	t.Chdir(t.TempDir())
	temp := t.TempDir()
	t.Setenv("TMPDIR", temp)
	if err := os.CopyFS(".", files); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if left, err := os.ReadDir(temp); err != nil || len(left) > 0 {
			t.Errorf("temporary files are left: %v, %v", left, err)
		}
	})
}

func TestFindOpensWhatCIDelivers(t *testing.T) {
	litter := &fstest.MapFile{Data: []byte("\x00\x05\x16\x07")}
	enter(t, fstest.MapFS{
		"in/a/home/runner/work/app/app/results/manifest.json": manifest("1/4", 2),
		"in/b.zip":   zipOf(t, fstest.MapFS{"manifest.json": manifest("1/4", 1)}),
		"in/._b.zip": litter,
		"in/c.ZIP": zipOf(t, fstest.MapFS{
			"x/inner.zip":              zipOf(t, fstest.MapFS{`y\manifest.json`: manifest("2/4", 1)}),
			"__MACOSX/x/._inner.zip":   litter,
			"__MACOSX/x/manifest.json": litter,
			"../../z/manifest.json":    manifest("3/4", 1),
			"link":                     {Mode: fs.ModeSymlink, Data: []byte("..")},
		}),
		"in/binary.zip":         zipOf(t, fstest.MapFS{"nines": litter}),
		"in/copy/manifest.json": manifest("1/4", 1),
		"artifact":              zipOf(t, fstest.MapFS{"manifest.json": manifest("4/4", 1)}),
	})
	want := []string{
		"1/4 1 in/b.zip", "1/4 1 in/copy", "1/4 2 in/a/home/runner/work/app/app/results",
		"2/4 1 in/c.ZIP/x/inner.zip/y", "3/4 1 in/c.ZIP/z", "4/4 1 artifact",
	}
	for _, paths := range [][]string{{"in", "artifact"}, {"artifact", "in/copy", "in/c.ZIP", "in"}} {
		set, err := Find(t.Context(), paths)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, in := range set.Inputs {
			got = append(got, fmt.Sprint(in.Slice, " ", in.attempt, " ", filepath.ToSlash(in.name)))
			if _, err := os.Stat(filepath.Join(in.Dir, results.ManifestFile)); err != nil || !strings.HasPrefix(in.Dir, set.dir) {
				t.Errorf("%s is read from %s: %v", in.name, in.Dir, err)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%q: got %q, want %q", paths, got, want)
		}
		for index, want := range map[int]string{1: "--resume in/a/", 2: "--slice 2/4"} {
			if got := strings.Join(set.ToComplete(results.Slice{Index: index, Count: 4}), " "); !strings.Contains(filepath.ToSlash(got), want) {
				t.Errorf("to complete slice %d: %s", index, got)
			}
		}
		if set.CheckOutside("artifact") == nil || set.CheckOutside("in/copy/out") == nil {
			t.Error("the output may change an input")
		}
		set.Close()
	}
}

func TestFindRefusesBadArchives(t *testing.T) {
	good := zipOf(t, fstest.MapFS{"manifest.json": manifest("1/2", 1)})
	changed := bytes.Clone(good.Data)
	changed[60] ^= 0xff // in the compressed manifest
	huge := zipOf(t, fstest.MapFS{"log": {Data: make([]byte, 4<<20)}})
	for want, archive := range map[string]*fstest.MapFile{
		"in/b.zip is not a complete zip":       {Data: good.Data[:len(good.Data)-30]},
		"in/b.zip/c.zip is not a complete zip": zipOf(t, fstest.MapFS{"c.zip": {}}),
		"unpack in/b.zip: manifest.json":       {Data: changed},
		"in/b.zip would unpack to 4 MB":        huge,
		"in/b.zip/c.zip would unpack to 4 MB":  zipOf(t, fstest.MapFS{"c.zip": huge}),
		"in/b.zip/manifest.json: not a":        zipOf(t, fstest.MapFS{"manifest.json": {Data: []byte("{")}}),
		"in/b.zip is slice 1/3":                zipOf(t, fstest.MapFS{"manifest.json": manifest("1/3", 2)}),
	} {
		t.Run(want, func(t *testing.T) {
			enter(t, fstest.MapFS{"in/a.zip": good, "in/b.zip": archive})
			_, err := Find(t.Context(), []string{"in"})
			if exit.Report(err, io.Discard) != exit.Usage || !strings.Contains(filepath.ToSlash(err.Error()), want) {
				t.Errorf("got %v", err)
			}
		})
	}
}

func TestFindCanBeInterrupted(t *testing.T) {
	enter(t, fstest.MapFS{"a.zip": zipOf(t, fstest.MapFS{"manifest.json": manifest("1/2", 1)})})
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := Find(ctx, []string{"a.zip"}); exit.Report(err, io.Discard) != exit.Interrupted {
		t.Errorf("got %v", err)
	}
}
