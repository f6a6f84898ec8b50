package trialproc

import (
	"os"
	"path/filepath"
	"testing"
)

// A trial writes a profile only on request.
func TestProfile(t *testing.T) {
	for _, asked := range []string{"", "1"} {
		t.Setenv(profileVar, asked)
		dir := t.TempDir()
		end, err := profile(dir)
		if err == nil {
			err = end()
		}
		if data, _ := os.ReadFile(filepath.Join(dir, profileFile)); err != nil || (len(data) > 0) != (asked != "") {
			t.Errorf("%s=%s: %d bytes, %v", profileVar, asked, len(data), err)
		}
	}
}
