package text

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// About estimates the count of a word in plain and in compressed files.
func TestAbout(t *testing.T) {
	var all strings.Builder
	for i := range 400_000 {
		all.WriteString(strings.Repeat("x", 10+i/40_000) + " invoke\n")
	}
	for name, text := range map[string]string{"plain": all.String(), "packed": gzipped(t, all.String()), "short": "invoke\ninvoke\n", "empty": ""} {
		path := filepath.Join(t.TempDir(), name)
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		f, err := Open(path)
		if err != nil {
			t.Fatal(err)
		}
		want, within := int64(400_000), int64(4_000)
		switch name {
		case "packed": // only the beginning is sampled
			within = 150_000
			if f.Size != int64(all.Len()) {
				t.Errorf("%s: %d bytes; want %d", name, f.Size, all.Len())
			}
		case "short":
			want, within = 2, 0
		case "empty":
			want, within = 0, 0
		}
		if got := f.About("invoke"); got < want-within || got > want+within {
			t.Errorf("%s: %d; want %d", name, got, want)
		}
		if err := f.Close(); err != nil {
			t.Error(err)
		}
	}
}
