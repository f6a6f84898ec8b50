package conventions

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"nines/internal/testenv"
)

// The test module of a service is committed, so it must build in a clone at another path.
func TestServiceGuideWritesRelativePaths(t *testing.T) {
	t.Parallel()
	_, err := exec.LookPath("sh")
	testenv.Require(t, err)
	dir := t.TempDir()
	for name, text := range map[string]string{
		"beside/go.mod":        "module beside\n",
		"beside/a.go":          "package beside\n",
		"service/below/go.mod": "module below\n",
		"service/below/a.go":   "package below\n",
		"service/a.go":         "package service\nimport (_ \"below\"; _ \"beside\")\n",
		"service/go.mod": "module service\ngo 1.23\nrequire below v0.0.0\nrequire beside v0.0.0\n" +
			"replace below => ./below\nreplace beside => ../beside\n",
	} {
		name = filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
			t.Fatal(err)
		}
		write(t, name, text)
	}
	commands := strings.Split(read(t, "docs/guides/go-services.md"), "```")[1]
	got := runCommand(t, filepath.Join(dir, "service"), nil, "sh", "-ec", commands+"cat go.mod")
	for _, want := range []string{"below => .././below\n", "beside => ../../beside\n"} {
		if !strings.Contains(got, want) {
			t.Errorf("go.mod lacks %q:\n%s", want, got)
		}
	}
}
