package servicetest

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// snapshot copies a directory to a new one below parent. In real time the files may change meanwhile, and a mixture of
// old and new ones is a state that no crash leaves. It therefore copies again until they have not changed.
func snapshot(from, parent, prefix string) (dir string, err error) {
	const attempts = 100
	for range attempts {
		before := listing(from)
		if dir, err = os.MkdirTemp(parent, prefix); err != nil {
			return "", err
		}
		err = os.CopyFS(dir, os.DirFS(from))
		if listing(from) == before {
			return dir, err
		}
		if err := os.RemoveAll(dir); err != nil {
			return "", err
		}
	}
	return "", errors.New("its files keep changing")
}

// listing returns the name, the size and the modification time of every file below a directory.
func listing(dir string) string {
	var b strings.Builder
	_ = filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error { // a file that vanishes changes the listing
		if err != nil {
			return nil
		}
		if info, err := entry.Info(); err == nil {
			fmt.Fprintln(&b, path, info.Size(), info.ModTime().UnixNano())
		}
		return nil
	})
	return b.String()
}
