// Package text opens text files in the forms that users have them: UTF-8, or UTF-16 with a byte order
// mark, with any line ending, gzip-compressed, or on standard input. It always returns UTF-8 with line
// feeds. Other kinds of files are rejected with an error that names the format and the remedy.
package text

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
	"golang.org/x/text/unicode/norm"
)

// Stdin is the path that stands for standard input.
const Stdin = "-"

// A File is an open text file. It is not safe for concurrent use.
type File struct {
	io.Reader
	// Size is the approximate uncompressed size in bytes, or 0 if it is unknown.
	Size int64

	file *os.File
}

// Close closes the file, unless it is standard input.
func (f *File) Close() error {
	if f.file == os.Stdin {
		return nil
	}
	return f.file.Close()
}

// Open opens a text file.
func Open(path string) (f *File, err error) {
	if path == Stdin {
		f := &File{file: os.Stdin}
		f.measure()
		f.Reader, err = Decode(os.Stdin)
		return f, err
	}
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	f = &File{file: file}
	f.measure()
	if f.Reader, err = Decode(file); err != nil {
		return nil, errors.Join(withPath(path, err), file.Close())
	}
	return f, nil
}

// withPath makes an error name its file once. An error of the operating system, as for a directory, already does.
func withPath(path string, err error) error {
	if named, ok := errors.AsType[*fs.PathError](err); ok {
		return named
	}
	return fmt.Errorf("%s: %w", path, err)
}

// Size limits for files that are read into memory. Hand-written fault tables and YAML files are far
// smaller, and parsing YAML takes 200 times its size in memory.
const (
	MostLines = 16 << 20
	MostYAML  = 256 << 10
)

// ReadFile reads a whole text file, and fails if it has more than most bytes.
func ReadFile(path string, most int64) ([]byte, error) {
	f, err := Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, most+1))
	if err == nil && int64(len(data)) > most {
		err = fmt.Errorf("the file is larger than %d kB: is this the right file?", most>>10)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return data, nil
}

const (
	magicGzip      = "\x1f\x8b"
	tarMagicOffset = 257 // offset of the magic number in a tar archive
)

// binaryFormats lists the magic numbers of formats that are not text, each with a remedy.
var binaryFormats = []struct{ begins, is string }{
	{"PK\x03\x04", "a spreadsheet (xlsx, ods) or another zip archive: save the sheet as CSV, or extract the archive"},
	{"\xd0\xcf\x11\xe0", "an Excel 97-2003 spreadsheet: save the sheet as CSV"},
	{"%PDF", "a PDF: use the text that it was made from"},
	{"BZh", "compressed with bzip2: decompress it, or use gzip"},
	{"\xfd7zXZ", "compressed with xz: decompress it, or use gzip"},
	{"\x28\xb5\x2f\xfd", "compressed with zstd: decompress it, or use gzip"},
	{"```", "a Markdown code block: remove the ``` lines"},
	{"PAR1", "a Parquet file: save it as CSV"},
	{"JEPSEN", "Jepsen's binary store: use the history.edn in the same directory"},
	{"SQLite format 3", "an SQLite database: export the table as CSV"},
}

// sniffLen is the number of bytes that are examined to detect the format.
const sniffLen = 4096

// maxGzipDepth limits nested compression, because an archive can contain itself.
const maxGzipDepth = 2

// Decode returns the text of r as UTF-8 with line feeds.
func Decode(r io.Reader) (io.Reader, error) { return decode(r, 0) }

func decode(r io.Reader, unpacked int) (io.Reader, error) {
	in := bufio.NewReaderSize(r, 1<<16)
	head, err := in.Peek(sniffLen)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, fmt.Errorf("read: %w", err)
	}
	for _, f := range binaryFormats {
		if bytes.HasPrefix(head, []byte(f.begins)) {
			return nil, fmt.Errorf("the file is %s", f.is)
		}
	}
	switch {
	case bytes.HasPrefix(head, []byte(magicGzip)):
		if unpacked == maxGzipDepth {
			return nil, fmt.Errorf("the file is compressed more than %d times: decompress it", maxGzipDepth)
		}
		text, err := gzip.NewReader(in)
		if err != nil {
			return nil, fmt.Errorf("decompress: %w", err)
		}
		return decode(text, unpacked+1)
	case bytes.Contains(head[:min(len(head), 16)], []byte("\x01\x06Result\x01")): // the type's name in Go's gob encoding
		return nil, errors.New("the file is vegeta's binary output: convert it with vegeta encode --to csv")
	case bytes.HasPrefix(head, []byte{0, 0, 0, 0}) && len(head) > 7 && head[4] < 16 && head[5] == '3' && head[6] == '.': // a run record, and its version
		return nil, errors.New("the file looks like Gatling's binary simulation.log, and only its text form is read: convert it to CSV, and name the columns with --columns")
	case len(head) > tarMagicOffset && bytes.HasPrefix(head[tarMagicOffset:], []byte("ustar")):
		return nil, errors.New("the file is a tar archive: extract it, and pass the file inside")
	}
	decoder := transform.Chain(unicode.BOMOverride(transform.Nop), new(validator))
	return normalizeLineEndings(bufio.NewReaderSize(transform.NewReader(in, decoder), 1<<16))
}

// normalizeLineEndings converts carriage returns to line feeds if the text has no line feeds, as on classic Mac OS.
// CRLF is left alone, since it already ends in a line feed.
func normalizeLineEndings(in *bufio.Reader) (io.Reader, error) {
	head, err := in.Peek(sniffLen)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	if bytes.IndexByte(head, '\r') < 0 || bytes.IndexByte(head, '\n') >= 0 {
		return in, nil
	}
	return crReader{in}, nil
}

type crReader struct{ in io.Reader }

func (r crReader) Read(b []byte) (int, error) {
	n, err := r.in.Read(b)
	for i, c := range b[:n] {
		if c == '\r' {
			b[i] = '\n'
		}
	}
	return n, err
}

// A cutOffError says that the input ends within a character. It matches [io.ErrUnexpectedEOF].
type cutOffError struct{ error }

func (cutOffError) Unwrap() error { return io.ErrUnexpectedEOF }

// A validator is [encoding.UTF8Validator] with an error that names the line and the byte.
type validator struct{ lineFeeds int }

func (v *validator) Reset() { v.lineFeeds = 0 }

func (v *validator) Transform(dst, src []byte, atEOF bool) (nDst, nSrc int, err error) {
	nDst, nSrc, err = encoding.UTF8Validator.Transform(dst, src, atEOF)
	v.lineFeeds += bytes.Count(src[:nSrc], []byte("\n"))
	if err == encoding.ErrInvalidUTF8 {
		err = fmt.Errorf("line %d: the byte %#02x is not valid UTF-8: the file has another encoding, such as Windows-1252; save it as UTF-8",
			v.lineFeeds+1, src[nSrc])
		if !utf8.FullRune(src[nSrc:]) {
			err = cutOffError{err}
		}
	}
	return nDst, nSrc, err
}

// Composed returns the text in Unicode normalization form C, so that texts that look the same compare
// equal.
func Composed(text []byte) []byte { return norm.NFC.Bytes(text) }
