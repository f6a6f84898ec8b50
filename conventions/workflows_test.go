package conventions

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	yaml "go.yaml.in/yaml/v4"

	"nines/internal/testenv"
)

// A workflow has the fields of a GitHub Actions workflow that the tests read.
type workflow struct {
	text string
	On   any
	Jobs map[string]struct {
		If       string
		Strategy map[string]any
		Steps    []struct {
			If, Uses, Run string
			With          map[string]any
		}
	}
}

// guideWorkflows returns the workflow that compares a pull request with its base, and the one with slices.
func guideWorkflows(t *testing.T) (compare, sliced workflow) {
	t.Helper()
	var all []workflow
	for block := range strings.SplitSeq(read(t, "docs/guides/fail-a-ci-build.md"), "```") {
		if text, ok := strings.CutPrefix(block, "yaml\n"); ok && strings.Contains(text, "\njobs:") {
			w := workflow{text: text}
			if err := yaml.Unmarshal([]byte(text), &w); err != nil {
				t.Fatal(err)
			}
			all = append(all, w)
		}
	}
	if len(all) != 2 {
		t.Fatalf("found %d workflows, want 2", len(all))
	}
	return all[0], all[1]
}

func TestWorkflowForPullRequests(t *testing.T) {
	w, _ := guideWorkflows(t)
	if use := regexp.MustCompile(`\b(vars|secrets)\.\w+`).FindString(w.text); use != "" {
		t.Errorf("%s is empty in a pull request from a fork", use)
	}
	if events, _ := w.On.(map[string]any); events["push"] == nil {
		t.Error("pull requests share only the caches of the main branch, so the workflow must run on push")
	}
}

func TestActionsAreCurrent(t *testing.T) {
	current := map[string]int{
		"actions/checkout": 7, "actions/cache": 6, "actions/setup-go": 7,
		"actions/upload-artifact": 7, "actions/download-artifact": 8, "mamba-org/setup-micromamba": 3,
	}
	compare, sliced := guideWorkflows(t)
	all := compare.text + sliced.text + read(t, ".github/workflows/ci.yml")
	for _, use := range regexp.MustCompile(`uses: (\S+)@v(\d+)`).FindAllStringSubmatch(all, -1) {
		if version, _ := strconv.Atoi(use[2]); version != current[use[1]] {
			t.Errorf("%s: want v%d", use[0], current[use[1]])
		}
	}
}

// With go-version-file, setup-go installs exactly the version of go.mod, which has no security patches.
func TestWorkflowsInstallLatestPatchOfGo(t *testing.T) {
	compare, sliced := guideWorkflows(t)
	for _, job := range []string{"compare", "build"} {
		steps := append(compare.Jobs[job].Steps, sliced.Jobs[job].Steps...)
		found := false
		for _, step := range steps {
			if strings.HasPrefix(step.Uses, "actions/setup-go") {
				found = step.With["go-version"] == goRelease(t) && step.With["check-latest"] == true
			}
		}
		if !found {
			t.Errorf("job %s: want setup-go with go-version %q and check-latest", job, goRelease(t))
		}
	}
}

// goRelease returns the release of Go that the module requires, without its patch.
func goRelease(t *testing.T) string {
	return regexp.MustCompile(`(?m)^go (1\.\d+)`).FindStringSubmatch(read(t, "go.mod"))[1]
}

func TestOneReleaseOfGo(t *testing.T) {
	mention := regexp.MustCompile(`(?:\b[Gg]o |golang:|-go=)(1\.\d+)`)
	for _, file := range []string{
		"testbed/peers/go.mod", "contrib/dragonboat/go.mod", "testbed/kubernetes/go.mod", "Containerfile", ".github/workflows/ci.yml",
		"README.md", "CONTRIBUTING.md", "docs/extending.md", "docs/guides/go-services.md",
	} {
		all := mention.FindAllStringSubmatch(read(t, file), -1)
		if len(all) == 0 || slices.ContainsFunc(all, func(m []string) bool { return m[1] != goRelease(t) }) {
			t.Errorf("%s names %q, want Go %s", file, all, goRelease(t))
		}
	}
}

func TestWorkflowSurvivesFailedSlice(t *testing.T) {
	_, w := guideWorkflows(t)
	slice := w.Jobs["slice"]
	if slice.Strategy["fail-fast"] != false {
		t.Error("a failed slice would cancel the others")
	}
	if !strings.Contains(w.Jobs["merge"].If, "!cancelled()") {
		t.Error("a failed slice would skip the merge")
	}
	upload := slice.Steps[len(slice.Steps)-1]
	name, _ := upload.With["name"].(string)
	// Of two artifacts with the same name, download-artifact takes the higher ID, which need not be the later attempt.
	if upload.If != "always()" || !strings.Contains(name, "matrix.slice") || !strings.Contains(name, "github.run_attempt") {
		t.Errorf("want an artifact for each slice and attempt, even after a failure: %+v", upload)
	}
}

// TestWorkflowMergesAllAttempts runs the step of the merge, with a binary that prints its arguments.
func TestWorkflowMergesAllAttempts(t *testing.T) {
	_, err := exec.LookPath("bash")
	testenv.Require(t, err)
	dir := t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, "bin"), 0o700); err != nil {
		t.Fatal(err)
	}
	write(t, filepath.Join(dir, "bin/nines"), "#!/bin/sh\necho \"$@\"\n") // an artifact loses the permission to execute
	_, w := guideWorkflows(t)
	var script string
	for _, step := range w.Jobs["merge"].Steps {
		script += step.Run
	}
	got := strings.Fields(runCommand(t, dir, nil, "bash", "-ec", script))
	if want := []string{"merge", "slices", "--out", "merged"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
