package k8s

import (
	"archive/tar"
	"bufio"
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"
	"time"

	"nines/results"
)

// maxArchiveSize is the size of an archive whose encoding still fits in a container's log. The kubelet
// rotates a log at 10 MiB by default, and kubectl logs reads only the newest file.
const maxArchiveSize = 7_000_000

// omittedFile lists the files that did not fit in the archive.
const omittedFile = "OMITTED.txt"

// writeArchive writes the results as a gzip-compressed tar archive, in lines of base64. If it would
// exceed maxSize bytes, it leaves out charts and then the largest files, and lists them in [omittedFile].
func writeArchive(w io.Writer, dir fs.FS, maxSize int) error {
	entries, err := listFiles(dir)
	if err != nil {
		return err
	}
	// Each file is a gzip member of its own, so that one that does not fit can be dropped.
	var archive, omitted bytes.Buffer
	for _, e := range entries {
		before := archive.Len()
		err := e.write(&boundedBuffer{&archive, maxSize}, dir)
		if errors.Is(err, errFull) {
			archive.Truncate(before)
			fmt.Fprintf(&omitted, "%s (%d bytes)\n", e.name, e.info.Size())
		} else if err != nil {
			return err
		}
	}
	if omitted.Len() > 0 {
		note := bytes.NewBufferString("These files did not fit in the container's log. To keep them, put the volume \"results\" on a PersistentVolumeClaim.\n\n" + omitted.String())
		if err := writeMember(&archive, omittedFile, time.Now(), int64(note.Len()), note); err != nil {
			return err
		}
	}
	if err := writeEnd(&archive); err != nil {
		return err
	}
	const bytesPerLine = 3 << 10 // a multiple of 3, so that only the last line has padding
	for chunk := range slices.Chunk(archive.Bytes(), bytesPerLine) {
		if _, err := fmt.Fprintln(w, base64.StdEncoding.EncodeToString(chunk)); err != nil {
			return err
		}
	}
	return nil
}

// writeWhole writes the archive of [writeArchive] without a limit, and without encoding it.
func writeWhole(w io.Writer, dir fs.FS) error {
	entries, err := listFiles(dir)
	if err != nil {
		return err
	}
	buffered := bufio.NewWriter(w)
	for _, e := range entries {
		if err := e.write(buffered, dir); err != nil {
			return err
		}
	}
	return cmp.Or(writeEnd(buffered), buffered.Flush())
}

// fitsArchive reports whether [writeArchive] would leave nothing out.
func fitsArchive(dir fs.FS, maxSize int) (bool, error) {
	err := writeWhole(&boundedBuffer{new(bytes.Buffer), maxSize}, dir)
	if errors.Is(err, errFull) {
		return false, nil
	}
	return err == nil, err
}

// An entry is a file of the results.
type entry struct {
	name string
	info fs.FileInfo
}

// listFiles returns the regular files, in the order in which they get room in an archive.
func listFiles(dir fs.FS) (entries []entry, err error) {
	err = fs.WalkDir(dir, ".", func(name string, d fs.DirEntry, err error) error {
		if errors.Is(err, fs.ErrPermission) { // such as lost+found on a persistent volume
			return nil
		}
		if err != nil || !d.Type().IsRegular() {
			return err
		}
		info, err := d.Info()
		entries = append(entries, entry{name, info})
		return err
	})
	slices.SortStableFunc(entries, func(a, b entry) int {
		return cmp.Or(cmp.Compare(rank(a.name), rank(b.name)), cmp.Compare(a.info.Size(), b.info.Size()))
	})
	return entries, err
}

func (e entry) write(w io.Writer, dir fs.FS) error {
	f, err := dir.Open(e.name)
	if err != nil {
		return err
	}
	defer f.Close()
	return writeMember(w, e.name, e.info.ModTime(), e.info.Size(), f)
}

// writeEnd writes a gzip member with the end marker of a tar archive.
func writeEnd(w io.Writer) error {
	end := gzip.NewWriter(w)
	return errors.Join(tar.NewWriter(end).Close(), end.Close())
}

// rank puts the chart files last, because nines report can draw them again.
func rank(name string) int {
	if path.Base(path.Dir(name)) == results.ChartsDir {
		return 1
	}
	return 0
}

// writeMember writes a gzip member with one tar entry.
func writeMember(w io.Writer, name string, modified time.Time, size int64, content io.Reader) error {
	zipped := gzip.NewWriter(w)
	entry := tar.NewWriter(zipped)
	if err := entry.WriteHeader(&tar.Header{Name: path.Join(resultsDir, name), Mode: 0o644, ModTime: modified, Size: size}); err != nil {
		return err
	}
	if _, err := io.CopyN(entry, content, size); err != nil {
		return err
	}
	return errors.Join(entry.Flush(), zipped.Close())
}

var errFull = errors.New("the archive is full")

// A boundedBuffer fails with errFull rather than grow beyond its limit.
type boundedBuffer struct {
	buffer *bytes.Buffer
	limit  int
}

func (b *boundedBuffer) Write(p []byte) (int, error) {
	if b.buffer.Len()+len(p) > b.limit {
		return 0, errFull
	}
	return b.buffer.Write(p)
}
