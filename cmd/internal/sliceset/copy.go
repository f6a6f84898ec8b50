package sliceset

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"nines/cmd/internal/exit"
)

// Copy copies a directory of a slice to a new one, with the modification times of its files. from is relative to the
// slice's directory, and may come from one of its files: neither it nor a symbolic link can lead out of the slice.
// Only directories and regular files are copied.
//
// It makes no hard links, because the slice would then change with a merged file that is edited.
func Copy(ctx context.Context, slice, from, to string) error {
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
	if err := copyTree(ctx, source.FS(), to); err != nil {
		return fmt.Errorf("copy %s: %w", filepath.Join(slice, from), err)
	}
	return nil
}

// copyTree is like [os.CopyFS], but keeps the times of files, skips symbolic links, and stops when ctx ends.
func copyTree(ctx context.Context, source fs.FS, to string) error {
	if err := os.MkdirAll(to, 0o755); err != nil {
		return err
	}
	target, err := os.OpenRoot(to)
	if err != nil {
		return err
	}
	defer target.Close()
	return fs.WalkDir(source, ".", func(name string, e fs.DirEntry, err error) error {
		switch {
		case ctx.Err() != nil:
			return exit.ErrInterrupted
		case err != nil:
			return err
		case e.IsDir():
			return target.MkdirAll(name, 0o755)
		case e.Type().IsRegular():
			return copyFile(source, target, name)
		}
		return nil
	})
}

func copyFile(source fs.FS, target *os.Root, name string) error {
	from, err := source.Open(name)
	if err != nil {
		return err
	}
	defer from.Close()
	info, err := from.Stat()
	if err != nil {
		return err
	}
	to, err := target.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if err != nil {
		return err
	}
	_, err = io.Copy(to, from)
	if err := errors.Join(err, to.Close()); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return target.Chtimes(name, time.Time{}, info.ModTime())
}
