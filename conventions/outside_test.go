package conventions

import (
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"nines/internal/testenv"
)

// followGuide writes the Go files of a part of a guide to dir, runs its commands there, and returns their output.
func followGuide(t *testing.T, dir, text string) (output string) {
	t.Helper()
	clone, err := filepath.Abs(root)
	if err != nil {
		t.Fatal(err)
	}
	blocks := regexp.MustCompile("(?s)(?:`(\\w+\\.go)`:\n\n<!--[^>]*>\n```go|```bash)\n(.*?)```")
	for _, block := range blocks.FindAllStringSubmatch(text, -1) {
		if file := block[1]; file != "" {
			write(t, filepath.Join(dir, file), block[2])
			continue
		}
		script := strings.ReplaceAll(block[2], "../nines", `"$CLONE"`) // under another path, Go would compile everything again
		output += runCommand(t, dir, []string{"CLONE=" + clone}, "bash", "-ec", script)
	}
	return output
}

func wantOutput(t *testing.T, output string, patterns ...string) {
	t.Helper()
	joined := strings.Join(strings.Fields(output), " ")
	for _, pattern := range patterns {
		if !regexp.MustCompile(pattern).MatchString(joined) {
			t.Errorf("want %q in:\n%s", pattern, output)
		}
	}
}

// TestEnterTheComparison follows the guide outside the checkout, and then uses its binary and the ordinary one.
func TestEnterTheComparison(t *testing.T) {
	testenv.Integration(t)
	dir := t.TempDir()
	guide, pinning, _ := strings.Cut(read(t, "docs/guides/enter-the-comparison.md"), "## If your library needs another version")
	guide = strings.Replace(guide, "--for 1m", "--trials 10", 1) // enough to show that the command works
	const benchmarked = `BenchmarkCrash/system=mine\S* 1 [^B]*write-downtime-sec`
	wantOutput(t, followGuide(t, dir, guide), benchmarked, "PASS", `mine raft`)

	runCommand(t, root, nil, "go", "build", "-ldflags=-s -w", "-o", filepath.Join(dir, "nines"), "./cmd/nines")
	write(t, filepath.Join(dir, "short.yaml"), "{systems: [mine], time: virtual, duration: 5s, repeat: 2}")
	const missing = "lacks the system mine, which another binary named nines-mine declared"
	for _, step := range []struct {
		script string
		code   int
		want   string
	}{
		{"./nines-mine run short.yaml --out a", 0, "mine"},
		{"./nines-mine run short.yaml --set timing.heartbeat=20ms --out b", 0, "mine"},
		{"./nines-mine saturate --systems mine --dry-run", 0, "mine"},
		{"./nines-mine scorecard --dry-run", 0, "etcdraft.*mine"},
		{"./nines-mine schema", 0, `"mine"`},
		{"./nines-mine explore --resume results/explore-* --for 1s", 0, "mine"},
		{"./nines report results/first --tables", 0, `mine raft.*Load under faults: \d`},
		{"./nines compare a b || true", 0, "timing.heartbeat"},
		{"./nines explore --resume results/explore-*", 2, missing},
		{"rm -r a/trials/mine-2 && ./nines run --resume a", 2, missing},
		{"./nines-mine run --resume a && ls a/trials", 0, "mine-1 mine-2"},
		{"./nines report a && cat a/report.html", 0, "nines-mine run short.yaml"},
	} {
		cmd := exec.CommandContext(t.Context(), "bash", "-c", step.script)
		cmd.Dir = dir
		out, err := cmd.CombinedOutput()
		if cmd.ProcessState.ExitCode() != step.code {
			t.Fatalf("%s: %v, want exit code %d:\n%s", step.script, err, step.code, out)
		}
		wantOutput(t, string(out), step.want)
	}

	wantOutput(t, followGuide(t, dir, pinning), benchmarked)
}

func TestBuildTagsOmitLibraries(t *testing.T) {
	testenv.Slow(t)
	for tag, library := range map[string]string{"nines_no_etcdraft": "go.etcd.io/raft", "nines_no_hashiraft": "github.com/hashicorp/raft"} {
		linked := runCommand(t, root, nil, "go", "list", "-deps", "-tags", tag, "./cmd", "./bench/benchtest", "./adapters/adaptertest")
		if strings.Contains(linked, library) {
			t.Errorf("%s is linked despite the tag %s", library, tag)
		}
		runCommand(t, root, nil, "go", "build", "-tags", tag, "./bench/run/protocols")
	}
}
