package main

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
)

const distDir = "dist"

// release builds an archive for each platform, such as linux/amd64, and a file with their checksums.
func release(ctx context.Context, g goCommand, platforms []string) error {
	if err := errors.Join(os.RemoveAll(distDir), os.Mkdir(distDir, 0o755)); err != nil {
		return err
	}
	// Git must ignore the directory, or Go marks the version as modified.
	if err := os.WriteFile(filepath.Join(distDir, ".gitignore"), []byte("*\n"), 0o644); err != nil {
		return err
	}
	v, err := releaseVersion(ctx)
	if err != nil {
		return err
	}
	var checksums strings.Builder
	for _, platform := range sortedSet(platforms) {
		archive, err := buildArchive(ctx, g, v, platform)
		if err != nil {
			return err
		}
		content, err := os.ReadFile(filepath.Join(distDir, archive))
		if err != nil {
			return err
		}
		fmt.Fprintf(&checksums, "%x  %s\n", sha256.Sum256(content), archive)
	}
	fmt.Print(&checksums)
	return os.WriteFile(filepath.Join(distDir, "checksums.txt"), []byte(checksums.String()), 0o644)
}

// A version names the sources of a release.
type version struct {
	name    string
	fromGit bool // Go can record the revision in the binary
}

// releaseVersion asks git, or reads the revision that git archive has filled in.
func releaseVersion(ctx context.Context) (version, error) {
	if _, err := os.Stat(".git"); err == nil {
		name, err := output(command(ctx, "git", "describe", "--tags", "--always", "--dirty"))
		return version{name: name, fromGit: true}, err
	}
	archived, err := os.ReadFile("results/archived.txt")
	if revision := regexp.MustCompile(`^[0-9a-f]{7}`).Find(archived); revision != nil {
		return version{name: string(revision)}, nil
	}
	return version{name: "unknown"}, err
}

// buildArchive builds the archive for one platform, and returns its name.
func buildArchive(ctx context.Context, g goCommand, v version, platform string) (string, error) {
	system, arch, ok := strings.Cut(platform, "/")
	if !ok {
		return "", fmt.Errorf("TARGETS has %q: want an operating system and an architecture, such as linux/amd64", platform)
	}
	name := fmt.Sprintf("nines-%s-%s-%s", v.name, system, arch)
	dir := filepath.Join(distDir, name)
	defer os.RemoveAll(dir)

	// Given a directory, Go creates it and chooses the name of the binary, which ends with .exe on Windows.
	vcs := "-buildvcs=" + strconv.FormatBool(v.fromGit)
	build := command(ctx, g.args("build", vcs, "-trimpath", "-ldflags=-s -w", "-o", dir+"/", "./cmd/nines")...)
	build.Env = append(build.Environ(), "GOOS="+system, "GOARCH="+arch)
	if err := execute(build); err != nil {
		return "", err
	}
	if err := copyManual(ctx, dir); err != nil {
		return "", err
	}
	archive := name + ".tar.gz"
	return archive, execute(command(ctx, "tar", "-C", distDir, "-czf", filepath.Join(distDir, archive), name))
}

// copyManual copies the README, the license and the manual, with the pages, examples and pictures that they link to.
func copyManual(ctx context.Context, to string) error {
	for _, dir := range []string{"docs", "results/reference"} {
		if err := os.CopyFS(filepath.Join(to, dir), os.DirFS(dir)); err != nil {
			return err
		}
	}
	return execute(command(ctx, "cp", "LICENSE", "README.md", "CONTRIBUTING.md", to))
}
