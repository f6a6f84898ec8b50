package affected

import (
	"fmt"
	"os/exec"
	"strings"
)

// A repository is the directory of a git working tree.
type repository string

func (r repository) git(args ...string) (string, error) {
	var stderr strings.Builder
	cmd := exec.Command("git", args...)
	cmd.Dir = string(r)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("git %s: %w: %s", strings.Join(args, " "), err, strings.TrimSpace(stderr.String()))
	}
	return strings.TrimSuffix(string(out), "\n"), nil
}

// changes returns the files that changed since a base, and the name of that base. Without a base or any change,
// it returns those of the last commit: a main branch without a remote has nothing else to compare with.
func (r repository) changes(base string) (files []string, since string, err error) {
	if _, err := r.git("rev-parse", "HEAD"); err != nil {
		return nil, "", fmt.Errorf("finding changes needs a git clone, so run make lint test instead: %w", err)
	}
	if base != "" {
		files, err = r.changedSince(base)
		return files, base, err
	}
	since = r.firstOf("@{upstream}", "origin/HEAD", "main", "master")
	files, err = r.changedSince(since)
	if err == nil && len(files) == 0 {
		since = r.firstOf("HEAD~1")
		files, err = r.changedSince(since)
	}
	return files, since, err
}

// firstOf returns the first revision that shares history with HEAD, or else HEAD.
func (r repository) firstOf(revisions ...string) string {
	for _, revision := range revisions {
		if _, err := r.git("merge-base", "HEAD", revision); err == nil {
			return revision
		}
	}
	return "HEAD"
}

// changedSince includes uncommitted, untracked and deleted files, and both names of a file that moved.
func (r repository) changedSince(base string) ([]string, error) {
	fork, err := r.git("merge-base", "HEAD", base)
	if err != nil {
		return nil, err
	}
	tracked, err := r.git("diff", "-z", "--name-only", "--no-renames", "--relative", fork, "--")
	if err != nil {
		return nil, err
	}
	untracked, err := r.git("ls-files", "-z", "--others", "--exclude-standard")
	return strings.FieldsFunc(tracked+untracked, func(c rune) bool { return c == 0 }), err
}
