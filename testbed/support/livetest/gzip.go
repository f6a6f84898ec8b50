package livetest

import (
	"bytes"
	"compress/gzip"
	"errors"
	"os"
)

// Uncompressed returns a file in gzip format without compressing it. Compressing a test binary takes many
// seconds under the race detector.
func Uncompressed(path string) ([]byte, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	packed := bytes.NewBuffer(make([]byte, 0, len(data)+len(data)/100))
	w, err := gzip.NewWriterLevel(packed, gzip.NoCompression)
	if err != nil {
		return nil, err
	}
	_, err = w.Write(data)
	err = errors.Join(err, w.Close())
	return packed.Bytes(), err
}
