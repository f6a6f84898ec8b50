package text

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"io"
)

// measure sets f.Size. A gzip file stores its uncompressed size, modulo 4 GiB, in its last four bytes.
func (f *File) measure() {
	info, err := f.file.Stat()
	if err != nil || !info.Mode().IsRegular() {
		return
	}
	f.Size = info.Size()
	var end [4]byte
	if _, err := f.file.ReadAt(end[:], f.Size-int64(len(end))); err != nil || !f.isGzip() {
		return
	}
	size := int64(binary.LittleEndian.Uint32(end[:]))
	for f.Size > 1<<20 && size < f.Size/2 { // compression never doubles the size, so the value has wrapped
		size += 1 << 32
	}
	f.Size = size
}

func (f *File) isGzip() bool {
	var head [len(magicGzip)]byte
	_, err := f.file.ReadAt(head[:], 0)
	return err == nil && string(head[:]) == magicGzip
}

// The number of samples that [File.About] reads, and the size of each in bytes.
const (
	sampleCount = 64
	sampleSize  = 64 << 10
)

// About estimates how often a word occurs in the text, by sampling. It returns 0 if the size is unknown,
// as for a pipe.
func (f *File) About(word string) int64 {
	if f.Size == 0 {
		return 0
	}
	next := func(at int64) io.Reader { return io.NewSectionReader(f.file, at, sampleSize) }
	if f.isGzip() { // gzip cannot seek, so sample the beginning
		text, err := gzip.NewReader(io.NewSectionReader(f.file, 0, f.Size))
		if err != nil {
			return 0
		}
		next = func(int64) io.Reader { return io.LimitReader(text, sampleSize) }
	}
	var count, looked int64
	for at := int64(0); at < f.Size; at += max(sampleSize, f.Size/sampleCount) {
		text, err := io.ReadAll(next(at))
		count, looked = count+int64(bytes.Count(text, []byte(word))), looked+int64(len(text))
		if err != nil || len(text) == 0 {
			break
		}
	}
	if looked == 0 {
		return 0
	}
	return int64(float64(f.Size) / float64(looked) * float64(count))
}
