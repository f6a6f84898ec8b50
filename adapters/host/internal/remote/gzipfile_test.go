package remote

import (
	"bytes"
	"compress/gzip"
	"io"
	"os"
	"testing"
)

func TestCompress(t *testing.T) {
	want, err := os.ReadFile(os.Args[0])
	if err != nil {
		t.Fatal(err)
	}
	packed, err := Compress(os.Args[0])
	if err != nil {
		t.Fatal(err)
	}
	r, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		t.Fatal(err)
	}
	if got, err := io.ReadAll(r); err != nil || !bytes.Equal(got, want) {
		t.Errorf("%d of %d bytes decompressed: %v", len(got), len(want), err)
	}
}
