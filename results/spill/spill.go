// Package spill stores more samples than fit into memory in a temporary file, in partitions that each do
// fit.
//
// This package is an implementation detail of nines.
package spill

import (
	"errors"
	"fmt"
	"os"
	"time"

	"nines/bench"
)

// blockSize is how many bytes a partition buffers before they are written.
const blockSize = 64 << 10

// A File is a temporary file of samples.
type File struct {
	file  *os.File
	named bool // the file could not be unlinked while open
	end   int64
	parts []part
}

type part struct {
	samples int
	due     time.Duration // due time of the previous sample, the base for the next delta
	blocks  []block
	buffer  []byte // buffered and not written yet
}

// A block is a range of the file that holds whole samples.
type block struct {
	at   int64
	size int
}

// Create creates a file in dir, or in the temporary directory if dir is empty. Except on Windows the
// file is unlinked at once, so it disappears even if the process is killed.
func Create(dir string, parts int) (*File, error) {
	file, err := os.CreateTemp(dir, ".samples.*.tmp")
	if err != nil {
		return nil, fmt.Errorf("create a temporary file: %w", err)
	}
	named := os.Remove(file.Name()) != nil
	return &File{file: file, named: named, parts: make([]part, parts)}, nil
}

// AddPart adds an empty partition, and returns its index.
func (f *File) AddPart() int {
	f.parts = append(f.parts, part{})
	return len(f.parts) - 1
}

// Add appends a sample to a partition.
func (f *File) Add(to int, s *bench.Sample) error {
	p := &f.parts[to]
	if p.buffer == nil {
		p.buffer = make([]byte, 0, blockSize+maxSampleSize)
	}
	p.buffer = appendSample(p.buffer, s, p.due)
	p.due = s.Due
	p.samples++
	if len(p.buffer) < blockSize {
		return nil
	}
	if _, err := f.file.WriteAt(p.buffer, f.end); err != nil {
		return fmt.Errorf("write a temporary file: %w", err)
	}
	p.blocks = append(p.blocks, block{f.end, len(p.buffer)})
	f.end += int64(len(p.buffer))
	p.buffer = p.buffer[:0]
	return nil
}

// Len returns the number of samples in a partition.
func (f *File) Len(part int) int { return f.parts[part].samples }

// Read returns the samples of a partition in the order in which they were added. After the last Add, it
// is safe to read several partitions concurrently.
func (f *File) Read(part int) ([]bench.Sample, error) {
	samples := make([]bench.Sample, 0, f.Len(part))
	err := f.Each(part, func(batch []bench.Sample) error {
		samples = append(samples, batch...)
		return nil
	})
	if err != nil {
		return nil, err
	}
	return samples, nil
}

var errCorrupt = errors.New("read a temporary file: the data is corrupt")

// Each is like Read, but passes the samples to do in batches. do must not retain the slice.
func (f *File) Each(part int, do func([]bench.Sample) error) error {
	p := &f.parts[part]
	var d decoder
	left := p.samples
	pass := func(encoded []byte) error {
		d.samples = d.samples[:0]
		d.decode(encoded)
		if d.corrupt {
			return errCorrupt
		}
		left -= len(d.samples)
		return do(d.samples)
	}
	bytes := make([]byte, blockSize+maxSampleSize)
	for _, b := range p.blocks {
		if _, err := f.file.ReadAt(bytes[:b.size], b.at); err != nil {
			return fmt.Errorf("read a temporary file: %w", err)
		}
		if err := pass(bytes[:b.size]); err != nil {
			return err
		}
	}
	if err := pass(p.buffer); err != nil {
		return err
	}
	if left != 0 {
		return errCorrupt
	}
	return nil
}

// Close removes the file.
func (f *File) Close() error {
	err := f.file.Close()
	if f.named {
		err = errors.Join(err, os.Remove(f.file.Name()))
	}
	if err != nil {
		return fmt.Errorf("remove a temporary file: %w", err)
	}
	return nil
}
