package conventions

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"nines/internal/testenv"
)

// newExternalModule creates a separate module with the given main package and additional go.mod lines.
func newExternalModule(t *testing.T, program, requires string) (dir string) {
	t.Helper()
	dir = t.TempDir()
	write(t, filepath.Join(dir, "main.go"), program)
	write(t, filepath.Join(dir, "go.mod"), "module example.org/mine\n\ngo 1.27\n\n"+requires)
	write(t, filepath.Join(dir, "go.sum"), read(t, "go.sum"))
	return dir
}

func write(t *testing.T, name, text string) {
	t.Helper()
	if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// runCommand runs a command in a directory and returns its output.
func runCommand(t *testing.T, dir string, env []string, argv ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), argv[0], argv[1:]...)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), env...)
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", strings.Join(argv, " "), err, out)
	}
	return string(out)
}

// requireThisClone returns the lines of go.mod that docs/extending.md shows, pointed at this clone.
func requireThisClone(t *testing.T) string {
	t.Helper()
	_, requires, _ := strings.Cut(read(t, "docs/extending.md"), "go 1.27\n")
	requires, _, _ = strings.Cut(requires, "```")
	here, err := filepath.Abs(root)
	if err != nil {
		t.Fatal(err)
	}
	const clone = "=> ../nines"
	if !strings.Contains(requires, clone) {
		t.Fatalf("the page does not say %q", clone)
	}
	return strings.Replace(requires, clone, "=> "+here, 1)
}

// TestLibrary runs the program to which docs/extending.md links in its own module, with the go.mod shown there.
func TestLibrary(t *testing.T) {
	testenv.Integration(t)
	t.Parallel()
	dir := newExternalModule(t, read(t, "docs/example/measure/main.go"), requireThisClone(t))
	if out := runCommand(t, dir, nil, "go", "run", "-mod=mod", "."); !strings.Contains(out, "history ok") {
		t.Errorf("it printed %q", out)
	}
}

// TestModule checks that a fork renamed with make module can be fetched under its new module path.
func TestModule(t *testing.T) {
	t.Parallel()
	_, err := os.Stat(filepath.Join(root, ".git"))
	testenv.Require(t, err)
	const address = "github.com/you/nines"
	fork := filepath.Join(t.TempDir(), "fork")
	runCommand(t, root, nil, "git", "clone", "-q", "--no-hardlinks", ".", fork)
	runCommand(t, fork, nil, "git", "checkout", "-qB", "main")
	runCommand(t, fork, nil, "make", "module", "PATH="+address)
	runCommand(t, fork, nil, "go", "-C", "contrib/dragonboat", "list", "-deps", "./...")
	runCommand(t, fork, nil, "git", "-c", "user.name=you", "-c", "user.email=you@example.org", "commit", "-qam", "An address")

	dir := newExternalModule(t, "package main\n\nimport _ \""+address+"/bench\"\n\nfunc main() {}\n", "")
	local := []string{ // redirect the module path to the local clone
		"GOPRIVATE=" + address, "GIT_CONFIG_COUNT=1", "GIT_CONFIG_KEY_0=url." + fork + ".insteadOf", "GIT_CONFIG_VALUE_0=https://" + address,
		"GOMODCACHE=" + runCommand(t, root, nil, "go", "env", "GOMODCACHE"),
	}
	local[4] = strings.TrimSpace(local[4])
	runCommand(t, dir, local, "go", "get", address+"@main")
	runCommand(t, dir, local, "go", "run", ".")
	// With -n, go install fetches the module and resolves all packages, but skips a minute of compiling.
	bin := t.TempDir()
	plan := runCommand(t, dir, append(local, "GOBIN="+bin), "go", "install", "-n", address+"/cmd/nines@main")
	if !strings.Contains(plan, filepath.Join(bin, "nines")) {
		t.Errorf("go install would put no program into %s", bin)
	}
}
