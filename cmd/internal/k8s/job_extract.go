package k8s

import (
	"archive/tar"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
)

// Reasons why an intact archive gives no results.
var (
	errNoResults = errors.New("it recorded no results")
	errOmitted   = errors.New("its results did not fit in its log")
)

// extractDir writes the results directory name of an archive to parent/name, either whole or not at all.
func extractDir(archive io.Reader, name, parent string) error {
	temporary, err := os.MkdirTemp(parent, ".fetch-") // nines merge skips hidden directories
	if err != nil {
		return err
	}
	defer os.RemoveAll(temporary)
	unzipped, err := gzip.NewReader(archive)
	if err != nil {
		return err
	}
	if err := extractFiles(tar.NewReader(strictReader{unzipped}), name, temporary); err != nil {
		return err
	}
	if _, err := io.Copy(io.Discard, unzipped); err != nil { // verifies the last checksum
		return err
	}
	err = os.Rename(filepath.Join(temporary, name), filepath.Join(parent, name))
	if errors.Is(err, fs.ErrNotExist) {
		return errNoResults
	}
	return err
}

func extractFiles(entries *tar.Reader, name, dir string) error {
	for {
		h, err := entries.Next()
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return err
		}
		file := strings.TrimPrefix(path.Clean(h.Name), resultsDir+"/")
		switch {
		case file == omittedFile:
			return errOmitted
		case h.Typeflag != tar.TypeReg || !filepath.IsLocal(file):
			return fmt.Errorf("the archive has an entry %q that is no file of the results", h.Name)
		case !strings.HasPrefix(file, name+"/"):
			continue
		}
		if err := writeFile(filepath.Join(dir, file), entries); err != nil {
			return err
		}
	}
}

// A strictReader fails if it is read beyond its end. Package tar accepts an archive that was cut between two files.
type strictReader struct{ io.Reader }

func (r strictReader) Read(p []byte) (int, error) {
	n, err := r.Reader.Read(p)
	if n == 0 && err == io.EOF {
		return 0, io.ErrUnexpectedEOF
	}
	if err == io.EOF {
		return n, nil
	}
	return n, err
}

func writeFile(name string, content io.Reader) error {
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		return err
	}
	f, err := os.Create(name)
	if err != nil {
		return err
	}
	_, err = io.Copy(f, content)
	return errors.Join(err, f.Close())
}
