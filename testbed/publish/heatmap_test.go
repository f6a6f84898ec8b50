package main

import (
	"path/filepath"
	"testing"
)

func TestHeatMapUsesOnlyPublishedRuns(t *testing.T) {
	repository := t.TempDir()
	run := func(dir, day string) string {
		dir = filepath.Join(repository, dir)
		write(t, filepath.Join(dir, "manifest.json"), `{"started": "2026-01-`+day+`T00:00:00Z"}`)
		return dir
	}
	run(publishedDir+"/"+failoverPart, "02")
	run(workDir+"/a/"+failoverPart+"-1", "01")
	if got, err := sourceOf(failoverPart, repository); err == nil {
		t.Errorf("%s was never published", got)
	}
	want := run(workDir+"/b/"+failoverPart+"-1", "02")
	if got, err := sourceOf(failoverPart, repository); got != want {
		t.Errorf("got %q, %v: want %q", got, err, want)
	}
}
