package conventions

import (
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"nines/results"
)

const (
	publishedDir      = "results/reference"
	maxPublishedBytes = 4_000_000
)

// TestPublishedResults checks that published results can be traced to their code and command, and that
// each is cited.
func TestPublishedResults(t *testing.T) {
	var cited []string
	for _, d := range documents(t) {
		for _, m := range link.FindAllStringSubmatch(d.text, -1) {
			cited = append(cited, path.Join(path.Dir(d.name), m[1]))
		}
	}
	tree, index, size := os.DirFS(root), read(t, publishedDir+"/README.md"), int64(0)
	var runs []string
	err := fs.WalkDir(tree, publishedDir, func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		if path.Ext(name) == ".svg" && !slices.Contains(cited, name) {
			t.Errorf("%s: no page links to this chart", name)
		}
		if dir := strings.TrimSuffix(path.Dir(name), "/"+results.ChartsDir); dir != publishedDir && !slices.Contains(runs, dir) {
			runs = append(runs, dir)
		}
		info, err := e.Info()
		if err == nil {
			size += info.Size()
		}
		return err
	})
	if err != nil || len(runs) == 0 {
		t.Fatalf("%d runs, %v", len(runs), err)
	}
	if size > maxPublishedBytes {
		t.Errorf("%s has %d bytes: want at most %d", publishedDir, size, maxPublishedBytes)
	}
	for _, dir := range runs {
		if !slices.ContainsFunc(cited, func(target string) bool { return strings.HasPrefix(target+"/", dir+"/") }) {
			t.Errorf("%s: no page links to this run", dir)
		}
		name := strings.TrimPrefix(dir, publishedDir+"/")
		if !strings.Contains(index, "[`"+name+"`]") {
			t.Errorf("%s: README.md has no row with its command", dir)
		}
		if err := checkRevision(filepath.Join(root, dir)); err != nil {
			t.Errorf("%s: %v", dir, err)
		}
	}
}

// checkRevision returns an error unless a run came from a build with a clean revision. A series has one
// manifest for each of its runs, and a scorecard records the build in its own file.
func checkRevision(dir string) error {
	files, err := fs.Glob(os.DirFS(dir), "*"+results.ManifestFile)
	if err != nil {
		return err
	}
	if len(files) == 0 {
		files = []string{"scorecard.json"}
	}
	for _, name := range files {
		data, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			return err
		}
		var m struct{ Versions results.Versions }
		if err := json.Unmarshal(data, &m); err != nil {
			return err
		}
		if m.Versions.Revision == "" || m.Versions.Modified {
			return errors.New("the build has no revision, or had uncommitted changes: publish the run with make reference")
		}
	}
	return nil
}

func TestCheckRevision(t *testing.T) {
	for manifest, ok := range map[string]bool{
		`{"versions": {"revision": "abc"}}`:                   true,
		`{"versions": {}}`:                                    false,
		`{"versions": {"revision": "abc", "modified": true}}`: false,
		`{}`: false,
	} {
		dir := t.TempDir()
		write(t, filepath.Join(dir, results.ManifestFile), manifest)
		if err := checkRevision(dir); (err == nil) != ok {
			t.Errorf("%s: %v", manifest, err)
		}
	}
}
