// Package dircopy copies the directory of a running node, as a crash of its process would leave it.
package dircopy

import (
	"bytes"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"syscall"
	"time"
)

// Snapshot copies a directory to a new one below parent. In real time the files may change meanwhile, and a mixture of
// old and new ones is a state that no crash leaves. It therefore copies again until they have not changed. If they
// always have, it returns [ErrChanging].
func Snapshot(from, parent, prefix string) (dir string, err error) {
	const attempts = 100
	return snapshot(from, parent, prefix, attempts, false)
}

// Preserve takes a [Snapshot] beside a directory. restore puts it in the place of that directory. It makes fewer
// attempts, because its caller can stop the writer instead.
func Preserve(dir string) (restore func() error, err error) {
	const attempts = 10
	saved, err := snapshot(dir, filepath.Dir(dir), filepath.Base(dir)+"-saved-", attempts, true)
	if err != nil {
		return nil, err
	}
	return func() error {
		if err := os.RemoveAll(dir); err != nil {
			return err
		}
		return os.Rename(saved, dir)
	}, nil
}

func snapshot(from, parent, prefix string, attempts int, keepLinks bool) (dir string, err error) {
	for range attempts {
		if dir, err = os.MkdirTemp(parent, prefix); err != nil {
			return "", err
		}
		c := copier{from: from, to: dir, keepLinks: keepLinks}
		if err = whileUnchanged(from, c.copyAll); err == nil {
			return dir, nil
		}
		if err := os.RemoveAll(dir); err != nil {
			return "", err
		}
	}
	if errors.Is(err, fs.ErrNotExist) { // a file was listed, and then removed or renamed
		return "", fmt.Errorf("%w: %w", ErrChanging, err)
	}
	return "", err
}

// ErrChanging means that a directory changed while it was copied.
var ErrChanging = errors.New("its files keep changing")

// whileUnchanged calls read, and returns ErrChanging if the directory differs afterwards.
func whileUnchanged(dir string, read func() error) error {
	before, err := fingerprint(dir)
	if err != nil {
		return err
	}
	if err := read(); err != nil {
		return err
	}
	after, err := fingerprint(dir)
	if err == nil && after != before {
		return ErrChanging
	}
	return err
}

// fingerprint covers the contents of the files too. Modification times are coarse, and miss writes through mmap.
func fingerprint(dir string) (uint32, error) {
	sum := crc32.NewIEEE()
	err := filepath.Walk(dir, func(path string, info fs.FileInfo, err error) error {
		if err != nil {
			return err
		}
		fmt.Fprintln(sum, path, info.Mode(), info.Size(), info.ModTime().UnixNano())
		if !info.Mode().IsRegular() {
			return nil
		}
		return eachBlock(path, info.Size(), func(block []byte, offset int64) (int, error) {
			fmt.Fprintln(sum, offset)
			return sum.Write(block)
		})
	})
	return sum.Sum32(), err
}

// eachBlock passes on the blocks of a file that are not all zeros, so that a preallocated log costs little.
func eachBlock(path string, size int64, writeAt func(block []byte, offset int64) (int, error)) error {
	const blockSize = 64 << 10
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	block := make([]byte, min(size, blockSize))
	for offset := int64(0); offset < size; offset += blockSize {
		if !hasData(f, offset, offset+blockSize) {
			continue
		}
		n, err := f.ReadAt(block, offset)
		if err != nil && !errors.Is(err, io.EOF) {
			return err
		}
		if bytes.Count(block[:n], []byte{0}) == n {
			continue
		}
		if _, err := writeAt(block[:n], offset); err != nil {
			return err
		}
	}
	return nil
}

// hasData returns false if a range of a file is known to be a hole.
func hasData(f *os.File, from, to int64) bool {
	const seekData = 3 // SEEK_DATA on Linux
	if runtime.GOOS != "linux" {
		return true
	}
	next, err := f.Seek(from, seekData)
	if err != nil {
		return !errors.Is(err, syscall.ENXIO)
	}
	return next < to
}

// A copier copies a directory with its permissions, modification times, links and holes.
type copier struct {
	from, to  string
	keepLinks bool // absolute links into from stay as they are
	files     []copiedFile
}

type copiedFile struct {
	original fs.FileInfo
	path     string
}

func (c *copier) copyAll() error { return c.copy(c.from, c.to) }

func (c *copier) copy(from, to string) error {
	info, err := os.Lstat(from)
	switch {
	case err != nil:
	case info.IsDir():
		err = c.copyDir(from, to)
	case info.Mode().IsRegular():
		err = c.copyFile(from, to, info)
	case info.Mode()&fs.ModeSymlink != 0:
		return c.copySymlink(from, to)
	default: // a socket or a pipe holds no data
		return nil
	}
	if err != nil {
		return err
	}
	return errors.Join(os.Chtimes(to, time.Time{}, info.ModTime()), os.Chmod(to, info.Mode()))
}

func (c *copier) copyDir(from, to string) error {
	entries, err := os.ReadDir(from)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(to, 0o700); err != nil {
		return err
	}
	for _, e := range entries {
		if err := c.copy(filepath.Join(from, e.Name()), filepath.Join(to, e.Name())); err != nil {
			return err
		}
	}
	return nil
}

func (c *copier) copyFile(from, to string, info fs.FileInfo) error {
	if i := slices.IndexFunc(c.files, func(f copiedFile) bool { return os.SameFile(f.original, info) }); i >= 0 {
		return os.Link(c.files[i].path, to)
	}
	c.files = append(c.files, copiedFile{info, to})
	f, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	err = eachBlock(from, info.Size(), f.WriteAt)
	return errors.Join(err, f.Truncate(info.Size()), f.Close())
}

// copySymlink makes an absolute link into the old directory point into the new one.
func (c *copier) copySymlink(from, to string) error {
	target, err := os.Readlink(from)
	if err != nil {
		return err
	}
	if inside, err := filepath.Rel(c.from, target); err == nil && filepath.IsLocal(inside) && !c.keepLinks {
		target = filepath.Join(c.to, inside)
	}
	return os.Symlink(target, to)
}
