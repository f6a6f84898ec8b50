package sliceset

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"
)

// Copy copies a directory of a slice to a new one, with the modification times of its files. from is relative to the
// slice's directory, and may come from one of its files: neither it nor a symbolic link can lead out of the slice.
// Only directories and regular files are copied.
//
// It makes no hard links, because the slice would then change with a merged file that is edited.
func Copy(slice, from, to string) error {
	root, err := os.OpenRoot(slice)
	if err != nil {
		return err
	}
	defer root.Close()
	source, err := root.OpenRoot(from)
	if err != nil {
		return fmt.Errorf("copy from %s: %w", slice, err)
	}
	defer source.Close()
	err = fs.WalkDir(source.FS(), ".", func(name string, e fs.DirEntry, err error) error {
		switch target := filepath.Join(to, filepath.FromSlash(name)); {
		case err != nil:
			return err
		case e.IsDir():
			return os.MkdirAll(target, 0o755)
		case e.Type().IsRegular():
			return copyFile(source, name, target)
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("copy %s: %w", filepath.Join(slice, from), err)
	}
	return nil
}

func copyFile(source *os.Root, name, target string) error {
	from, err := source.Open(name)
	if err != nil {
		return err
	}
	defer from.Close()
	info, err := from.Stat()
	if err != nil {
		return err
	}
	to, err := os.OpenFile(target, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if err != nil {
		return err
	}
	_, err = io.Copy(to, from)
	if err := errors.Join(err, to.Close()); err != nil {
		return err
	}
	return os.Chtimes(target, time.Time{}, info.ModTime())
}
