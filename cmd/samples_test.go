package cmd

import (
	"flag"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"nines/internal/testenv"
	"nines/testbed/support/golden"
)

var live = flag.Bool("live", false, "with -rewrite, also regenerate the live samples and the screenshots in the docs")

// directive matches the comments that make a page executable, each with the code block that follows it.
// CONTRIBUTING.md describes them.
var directive = regexp.MustCompile("(?ms)^<!-- (file|sample|live sample|screenshot)((?: \\S+)*?) -->\n(?:```\\w*\n(.*?)^```$)?")

// TestSamples runs the commands of the sample blocks in the docs, and compares their output with the page.
func TestSamples(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	if testing.Short() || runtime.GOOS == "windows" {
		t.Skip("runs trials through a POSIX shell")
	}
	repository, err := filepath.Abs("..")
	if err != nil {
		t.Fatal(err)
	}
	all := pages(t, repository)
	maps.DeleteFunc(all, func(_, text string) bool { return !directive.MatchString(text) })
	if len(all) < 5 {
		t.Fatalf("only %d pages have samples", len(all))
	}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			page := filepath.Join(repository, name)
			text := newSampleDir(t, repository).render(t, page, all[name])
			if golden.Rewrite() && !t.Failed() {
				write(t, page, text)
			}
		})
	}
}

// A sampleDir is the working directory in which the commands of one page run, in order.
type sampleDir struct{ dir, bin string }

func newSampleDir(t *testing.T, repository string) sampleDir {
	self, err := os.Executable() // TestMain makes it act as nines
	if err != nil {
		t.Fatal(err)
	}
	d := sampleDir{dir: t.TempDir(), bin: t.TempDir()}
	if err := os.Mkdir(filepath.Join(d.dir, "results"), 0o755); err != nil {
		t.Fatal(err)
	}
	for link, target := range map[string]string{
		filepath.Join(d.bin, "nines"):                self,
		filepath.Join(d.dir, "docs"):                 filepath.Join(repository, "docs"),
		filepath.Join(d.dir, "results", "reference"): filepath.Join(repository, "results", "reference"),
	} {
		if err := os.Symlink(target, link); err != nil {
			t.Fatal(err)
		}
	}
	return d
}

// render executes the directives of a page, and returns the page with the current output.
func (d sampleDir) render(t *testing.T, page, text string) string {
	return directive.ReplaceAllStringFunc(text, func(match string) string {
		m := directive.FindStringSubmatch(match)
		kind, args, body := m[1], strings.Fields(m[2]), m[3]
		switch {
		case kind == "file" && len(args) == 1 && body != "":
			write(t, filepath.Join(d.dir, args[0]), body)
		case kind == "screenshot" && len(args) == 3:
			if golden.Rewrite() && *live {
				d.screenshot(t, filepath.Join(filepath.Dir(page), args[0]), args[1], args[2])
			}
		case !strings.HasSuffix(kind, "sample") || !strings.HasPrefix(body, "$ "):
			t.Errorf("malformed directive: %s", match)
		case kind == "sample" || golden.Rewrite() && *live:
			got := d.transcript(t, body)
			if got != body && !golden.Rewrite() {
				t.Errorf("a sample is stale; run make docs. The page has:\n%s\nThe output is:\n%s", body, got)
			}
			return strings.Replace(match, body, got, 1)
		}
		return match
	})
}

// transcript runs the lines that begin with "$ ", and returns each with its standard output.
func (d sampleDir) transcript(t *testing.T, block string) string {
	var b strings.Builder
	for line := range strings.Lines(block) {
		command, ok := strings.CutPrefix(line, "$ ")
		if !ok {
			continue
		}
		b.WriteString(line)
		var stderr strings.Builder
		cmd := exec.CommandContext(t.Context(), "sh", "-c", command)
		cmd.Dir, cmd.Stdout, cmd.Stderr = d.dir, &b, &stderr
		cmd.Env = append(os.Environ(), "PATH="+d.bin+string(os.PathListSeparator)+os.Getenv("PATH"))
		if err := cmd.Run(); err != nil {
			t.Fatalf("%v:\n%s%s", err, &b, &stderr)
		}
	}
	return b.String()
}

// screenshot renders a file of the working directory in a window of the given size, such as 1200x800.
func (d sampleDir) screenshot(t *testing.T, image, source, size string) {
	source = filepath.Join(d.dir, source)
	if _, err := os.Stat(source); err != nil {
		t.Fatal(err)
	}
	args := []string{"--headless", "--disable-gpu", "--no-first-run", "--disable-background-networking", "--disable-component-update",
		"--hide-scrollbars", "--user-data-dir=" + t.TempDir(), "--window-size=" + strings.Replace(size, "x", ",", 1), "--screenshot=" + image}
	if os.Getuid() == 0 { // Chromium refuses to start its sandbox as root
		args = append(args, "--no-sandbox")
	}
	cmd := exec.CommandContext(t.Context(), testenv.Program(t, "chromium"), append(args, "file://"+source)...)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("chromium: %v\n%s", err, out)
	}
}
