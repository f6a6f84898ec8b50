package text

import (
	"bytes"
	"compress/gzip"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/iotest"
	"unicode/utf16"

	"nines/testbed/support/golden"
)

func read(t *testing.T, data string) (string, error) {
	t.Helper()
	r, err := Decode(iotest.OneByteReader(strings.NewReader(data)))
	if err != nil {
		return "", err
	}
	b, err := io.ReadAll(r)
	return string(b), err
}

func utf16Text(text string, big bool) string {
	out := []byte{0xff, 0xfe}
	if big {
		out = []byte{0xfe, 0xff}
	}
	for _, u := range utf16.Encode([]rune(text)) {
		if low, high := byte(u), byte(u>>8); big {
			out = append(out, high, low)
		} else {
			out = append(out, low, high)
		}
	}
	return string(out)
}

func gzipped(t *testing.T, text string) string {
	t.Helper()
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	if _, err := io.WriteString(w, text); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestDecode(t *testing.T) {
	const text = "clé,größe,価\n1,2,3\n"
	for name, data := range map[string]string{
		"plain": text, "with a mark": "\xef\xbb\xbf" + text, "UTF-16": utf16Text(text, false), "big UTF-16": utf16Text(text, true),
		"packed": gzipped(t, text), "packed with a mark": gzipped(t, utf16Text(text, false)), "old line ends": strings.ReplaceAll(text, "\n", "\r"),
	} {
		if got, err := read(t, data); err != nil || got != text {
			t.Errorf("%s: %q, %v", name, got, err)
		}
	}
	if got, err := read(t, "a\r\nb\r\n"); err != nil || got != "a\r\nb\r\n" {
		t.Errorf("line ends of two characters: %q, %v", got, err)
	}
	if got, err := read(t, ""); err != nil || got != "" {
		t.Errorf("nothing: %q, %v", got, err)
	}
}

func TestRefused(t *testing.T) {
	messages := golden.Open(t)
	for name, data := range map[string]string{
		"Latin-1":                "a\nb\ncl\xe9\n",
		"Latin-1 at the end":     "a\nb\n\xe9",
		"Markdown":               "```csv\na,b\n```\n",
		"spreadsheet":            "PK\x03\x04rest",
		"Latin-1 after a mark":   "\xef\xbb\xbfcl\xe9\n",
		"Latin-1 far down":       strings.Repeat("größe,価\n", 9000) + "cl\xe9\n",
		"compressed spreadsheet": gzipped(t, "PK\x03\x04rest"),
		"compressed three times": gzipped(t, gzipped(t, gzipped(t, "a"))),
		"tar archive":            strings.Repeat("\x00", 257) + "ustar",
		"truncated gzip":         gzipped(t, strings.Repeat("abc", 5000))[:40],
	} {
		_, err := read(t, data)
		messages.Error(t, name, err)
	}
}

func TestOpen(t *testing.T) {
	messages := golden.Open(t)
	path := filepath.Join(t.TempDir(), "x.csv")
	if err := os.WriteFile(path, []byte("PK\x03\x04"), 0o600); err != nil {
		t.Fatal(err)
	}
	_, err := Open(path)
	golden.Error(t, messages, "a spreadsheet", err, path)
	if err := os.WriteFile(path, []byte("text"), 0o600); err != nil {
		t.Fatal(err)
	}
	f, err := Open(path)
	if err != nil || f.Size != 4 {
		t.Fatalf("%+v, %v", f, err)
	}
	if err := f.Close(); err != nil {
		t.Error(err)
	}
	if b, err := ReadFile(path, 4); err != nil || string(b) != "text" {
		t.Errorf("%q, %v", b, err)
	}
	_, err = ReadFile(path, 3)
	messages.Error(t, "too large", err)
}

func TestOpenNamesADirectoryOnce(t *testing.T) {
	dir := t.TempDir()
	if _, err := Open(dir); err == nil || strings.Count(err.Error(), dir) != 1 {
		t.Errorf("got the error %v, want one that names %s once", err, dir)
	}
}
