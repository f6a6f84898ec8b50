package cmd

import (
	"os"
	"path/filepath"
	"testing"

	"nines/cmd/internal/credentials"
)

// TestCredentialsWithByteOrderMark checks that a byte order mark is not part of the first name.
func TestCredentialsWithByteOrderMark(t *testing.T) {
	file := filepath.Join(t.TempDir(), "secrets")
	for _, text := range []string{
		"\ufeffNINES_TEST_A=x y\r\nNINES_TEST_B=z\r\n",
		"\xff\xfeN\x00I\x00N\x00E\x00S\x00_\x00T\x00E\x00S\x00T\x00_\x00A\x00=\x00x\x00 \x00y\x00\r\x00\n\x00",
	} {
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if get, err := credentials.Lookup(file); err != nil || get("NINES_TEST_A") != "x y" {
			t.Errorf("%q: %v", text, err)
		}
	}
}
