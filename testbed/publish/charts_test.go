package main

import (
	"path/filepath"
	"testing"
)

func TestOnlyThePublishedRunIsRedrawn(t *testing.T) {
	root := t.TempDir()
	published := filepath.Join(root, publishedDir, "balance")
	same, other := t.TempDir(), t.TempDir()
	for dir, year := range map[string]string{published: "2026", same: "2026", other: "2027"} {
		if err := writeFile(filepath.Join(dir, "manifest.json"), []byte(`{"started":"`+year+`-01-01T00:00:00Z"}`)); err != nil {
			t.Fatal(err)
		}
	}
	if got, err := publishedCopy(same, "manifest.json", root); got != published {
		t.Errorf("got %q (%v), want %s", got, err, published)
	}
	if got, err := publishedCopy(other, "manifest.json", root); err == nil {
		t.Errorf("another run would replace the charts in %s", got)
	}
}
