package server

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"nines/adapters/host"
	"nines/internal/command"
)

// A Program describes how to find or build the binary of a server.
type Program struct {
	Name   string // the name on the PATH
	Module string // its Go main package; "" if it cannot be built with Go
	Usual  string // the version that is built by default
	Oldest string // the oldest supported version; "" for any
	Debian string // the Debian package
	Off    string // a glob for its location outside the PATH; the last match wins
	Ask    string // the argument that prints its version, by default --version, or a command line of several words
	Not    string // another product with a binary of the same name, which is a link to its own or names it in its version
}

// Check returns an error if a version of the binary is too old.
func (p *Program) Check(version string) error {
	if p.Oldest == "" || slices.Compare(versionNumbers(version), versionNumbers(p.Oldest)) >= 0 {
		return nil
	}
	return fmt.Errorf("%s %s is too old: want %s or later; set version: %s to have nines build it", p.Name, version, p.Oldest, p.Usual)
}

// versionNumbers returns the numeric components of a version, without any suffix.
func versionNumbers(version string) (n []int) {
	for part := range strings.SplitSeq(strings.TrimPrefix(version, "v"), ".") {
		digits, _, _ := strings.Cut(part, "-")
		i, err := strconv.Atoi(digits)
		if err != nil {
			break
		}
		n = append(n, i)
	}
	return n
}

var released = regexp.MustCompile(`^v\d+\.\d+\.\d+(-[0-9A-Za-z.]+)?$`)

// CheckChoice validates the settings "binary" and "version": at most one may be set, and a version must
// name a release.
func CheckChoice(binary, version string) error {
	switch {
	case binary != "" && version != "":
		return errors.New("binary and version both select the binary to run: remove one")
	case version != "" && !released.MatchString(version):
		return fmt.Errorf("version: %q: want a released version, such as v3.6.7", version)
	}
	return nil
}

// Find returns the path of the binary that the settings select: the given binary, a previously built
// version, or the one on the PATH. The error wraps [os.ErrNotExist] if the binary must be built first.
func (p *Program) Find(binary, version string) (string, error) {
	if binary != "" {
		path, err := host.Program(binary, p.Name)
		if err != nil {
			return "", fmt.Errorf("binary: %w; remove the setting to use the %s on the PATH", err, p.Name)
		}
		return path, nil
	}
	if version == "" {
		path, err := p.findInstalled()
		if err == nil || p.Module == "" {
			return path, err
		}
		version = p.Usual
	}
	path, err := p.cachePath(version)
	if err != nil {
		return "", err
	}
	if _, err := os.Stat(path); err != nil {
		return "", fmt.Errorf("%s %s has not been built yet: %w", p.Name, version, os.ErrNotExist)
	}
	return path, nil
}

// findInstalled looks for the binary on the PATH, and then in its usual place outside it.
func (p *Program) findInstalled() (string, error) {
	off, _ := filepath.Glob(p.Off) // the pattern is valid
	slices.Reverse(off)
	onPath := command.InDirectories(p.Name, filepath.SplitList(os.Getenv("PATH")))
	path, err := command.Namesake(p.Not).Find(append(onPath, off...))
	if err == nil {
		return filepath.Abs(path)
	}
	install := "install it"
	if p.Debian != "" {
		install += " (Debian: apt-get install " + p.Debian + ")"
	}
	return "", fmt.Errorf("%w: %s, or set binary to its path", command.NotOnPath(p.Name, err), install)
}

// cachePath returns the path at which a built version is stored.
func (p *Program) cachePath(version string) (string, error) {
	dir, err := os.UserCacheDir()
	if err != nil {
		return "", fmt.Errorf("find a cache directory for %s: %w", p.Name, err)
	}
	return filepath.Join(dir, "nines", "servers", p.Name+"-"+version), nil
}

// Build builds a version with the go command and stores it for [Program.Find]. An empty version means
// p.Usual.
func (p *Program) Build(ctx context.Context, version string) error {
	if version == "" {
		version = p.Usual
	}
	path, err := p.cachePath(version)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return fmt.Errorf("build %s: %w", p.Name, err)
	}
	scratch, err := os.MkdirTemp(filepath.Dir(path), "build-")
	if err != nil {
		return fmt.Errorf("build %s: %w", p.Name, err)
	}
	defer os.RemoveAll(scratch)
	for _, args := range [][]string{
		{"mod", "init", "scratch"},
		{"get", p.Module + "@" + version},
		{"build", "-o", p.Name, p.Module},
	} {
		cmd := exec.CommandContext(ctx, "go", args...)
		cmd.Dir = scratch
		cmd.Env = append(os.Environ(), "GOWORK=off", "GOFLAGS=-mod=mod")
		if out, err := cmd.CombinedOutput(); err != nil {
			return fmt.Errorf("build %s %s: go %s: %w: %s", p.Name, version, args[0], err, lastLine(out))
		}
	}
	if err := os.Rename(filepath.Join(scratch, p.Name), path); err != nil {
		return fmt.Errorf("build %s: %w", p.Name, err)
	}
	return nil
}

// withOutput adds the last line of a failed command's output to err. A version manager's shim, for
// example, fails without the user's environment.
func withOutput(err error, out []byte) error {
	if line := lastLine(out); line != "" {
		return fmt.Errorf("%w: %s (servers get a minimal environment: if this is a wrapper that needs more, set binary to the server itself)", err, line)
	}
	return err
}

func lastLine(out []byte) string {
	lines := bytes.Split(bytes.TrimSpace(out), []byte("\n"))
	return string(lines[len(lines)-1])
}

var versionPattern = regexp.MustCompile(`\d+\.\d+(\.\d+)?\S*`)

// versionCommand returns the command that prints the version of the binary at path. Another binary that
// p.Ask names is taken from the same directory if it is there.
func (p *Program) versionCommand(path string) []string {
	argv := strings.Fields(cmp.Or(p.Ask, "--version"))
	if len(argv) == 1 {
		return []string{path, argv[0]}
	}
	if argv[0] == p.Name {
		argv[0] = path
	} else if beside, err := exec.LookPath(filepath.Join(filepath.Dir(path), argv[0])); err == nil {
		argv[0] = beside
	}
	return argv
}

// Version returns the version of the binary at path. It leaves no process and no file behind.
func (p *Program) Version(ctx context.Context, path string) (string, error) {
	out, err := command.Probe(ctx, p.versionCommand(path))
	if err != nil {
		return "", fmt.Errorf("query the version of %s: %w", path, cmp.Or(ctx.Err(), withOutput(err, out)))
	}
	version, err := p.parseVersion(string(out))
	if err != nil {
		return "", fmt.Errorf("%s: %w", path, err)
	}
	return version, nil
}

// parseVersion extracts the version from the binary's version output.
func (p *Program) parseVersion(text string) (string, error) {
	if err := command.Namesake(p.Not).CheckVersion(p.Name, text); err != nil {
		return "", err
	}
	if v := versionPattern.FindString(text); v != "" {
		return "v" + v, nil
	}
	first, _, _ := strings.Cut(text, "\n")
	return "", fmt.Errorf("%s printed no version: %q", strings.Join(p.versionCommand(p.Name), " "), first)
}
