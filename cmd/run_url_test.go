//go:build unix

package cmd

import (
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"nines/cmd/internal/exit"
	"nines/testbed/support/clitest"
)

// The server gets only the user's request, the user's command runs, and the key in the URL is not recorded.
func TestRunOnURL(t *testing.T) {
	t.Parallel()
	const secret = "k3y-of-the-shop"
	dir := t.TempDir()
	out, marker, file := filepath.Join(dir, "out"), filepath.Join(dir, "marker"), filepath.Join(dir, "s.yaml")
	var others atomic.Int64
	s := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodGet || r.RequestURI != "/health?api_key="+secret {
			others.Add(1)
		}
	}))
	defer s.Close()
	write(t, file, fmt.Sprintf("duration: 2s\nwarmup: 200ms\nfaults: [{at: 500ms, for: 1s, fault: 'run(\"touch %s\")'}]", marker))
	stdout, stderr, code := nines(t, "run", file, "--systems", s.URL+"/health?api_key="+secret, "--read-only", "--out", out)
	if !strings.Contains(clitest.TrialStates(t, out), " done") || code != exit.OK && code != exit.Invalid { // it is too short for a p99
		t.Errorf("exit code %d:\n%s%s", code, stdout, stderr)
	}
	if _, err := os.Stat(marker); err != nil || others.Load() > 0 {
		t.Errorf("the command's file: %v; %d requests are not the probe", err, others.Load())
	}
	if strings.Contains(stdout+stderr, secret) {
		t.Errorf("the output has the secret:\n%s%s", stdout, stderr)
	}
	err := filepath.WalkDir(out, func(path string, _ fs.DirEntry, err error) error {
		if text, _ := os.ReadFile(path); strings.Contains(string(text), secret) {
			return errors.New(path + " has the secret")
		}
		return err
	})
	if err != nil {
		t.Error(err)
	}
}

func TestRunRefusesURLBeforeItsFaults(t *testing.T) {
	t.Parallel()
	s := httptest.NewServer(http.NotFoundHandler())
	defer s.Close()
	dir := t.TempDir()
	marker, file := filepath.Join(dir, "marker"), filepath.Join(dir, "s.yaml")
	write(t, file, fmt.Sprintf("systems: ['%s']\nfaults: [{at: 1s, for: 1s, fault: 'run(\"touch %s\")'}]", s.URL, marker))
	for set, want := range map[string]string{"repeat=1": "status 404", "systems[0].header='@missing'": "missing"} {
		_, errs, code := nines(t, "run", file, "--set", set, "--out", filepath.Join(t.TempDir(), "out"))
		if _, err := os.Stat(marker); err == nil || code != exit.Usage || !strings.Contains(unwrapped(errs), want) {
			t.Errorf("%s: exit code %d, want 2, %q and no fault:\n%s", set, code, want, errs)
		}
	}
}
