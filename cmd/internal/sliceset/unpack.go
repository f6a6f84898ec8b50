package sliceset

import (
	"archive/zip"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"nines/cmd/internal/capacity"
	"nines/internal/reaper"
)

// A scratch is a temporary directory for unpacked archives and for copies of slices. It is created on first use, and
// removed even if nines is killed.
type scratch struct {
	dir        string
	stopReaper func()
	names      []string // each subdirectory, followed by what the user knows it as
}

// newDir returns an unused path that stands for the given name.
func (s *scratch) newDir(name string) (dir string, err error) {
	if s.dir == "" {
		if s.dir, err = os.MkdirTemp("", "nines-merge-"); err != nil {
			return "", err
		}
		if s.stopReaper, err = reaper.Start(s.dir); err != nil {
			return "", err
		}
	}
	dir = filepath.Join(s.dir, fmt.Sprintf("%d.d", len(s.names)/2)) // with the suffix, none is a prefix of another
	s.names = append(s.names, dir, name)
	return dir, nil
}

// reword replaces the temporary paths in a text.
func (s *scratch) reword(text string) string { return strings.NewReplacer(s.names...).Replace(text) }

// Explain returns the error with the paths that the user has given, in place of temporary ones.
func (s *scratch) Explain(err error) error {
	if err == nil || s.reword(err.Error()) == err.Error() {
		return err
	}
	return rewordedError{s.reword(err.Error()), err}
}

type rewordedError struct {
	text  string
	cause error
}

func (e rewordedError) Error() string { return e.text }
func (e rewordedError) Unwrap() error { return e.cause }

// Close removes the temporary files.
func (s *scratch) Close() {
	_ = os.RemoveAll(s.dir)
	if s.stopReaper != nil {
		s.stopReaper()
	}
}

// An archive may unpack to mostExpansion times its size, with all archives inside it. Results expand about tenfold.
// Each entry costs a block of the disk, which also ends an archive that contains itself.
const (
	mostExpansion = 200
	blockSize     = 4096
)

// unpack unpacks a zip archive, and subtracts its size from room, which is in bytes. It leaves out symbolic links, and
// no name in the archive can lead out of the returned directory.
func (s *scratch) unpack(ctx context.Context, path string, room *float64) (dir string, err error) {
	archive, err := zip.OpenReader(path)
	if errors.Is(err, zip.ErrFormat) {
		return "", fmt.Errorf("%s is not a complete zip archive: download it again, or unpack it if it has another format", path)
	} else if err != nil {
		return "", fmt.Errorf("open %s: %w", path, err)
	}
	defer archive.Close()
	var size float64 // reading a file fails as soon as it exceeds its declared size
	for _, f := range archive.File {
		size += blockSize + float64(f.UncompressedSize64)
		f.Name = strings.ReplaceAll(f.Name, `\`, "/") // some tools on Windows write backslashes
	}
	if *room -= size; *room < 0 {
		return "", fmt.Errorf("%s would unpack to %.0f MB, over %d times the size of what was given: if you trust it, unpack it yourself", path, size/1e6, mostExpansion)
	}
	if free := capacity.Here(os.TempDir()).Disk; size > free {
		return "", fmt.Errorf("%s would unpack to %.0f MB, but %s has room for %.0f MB: set TMPDIR to another directory", path, size/1e6, os.TempDir(), free/1e6)
	}
	if dir, err = s.newDir(s.reword(path)); err != nil {
		return "", err
	}
	if err := copyTree(ctx, archive, dir); err != nil {
		return "", fmt.Errorf("unpack %s: %w", path, err)
	}
	return dir, nil
}
