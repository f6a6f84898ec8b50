package sliceset

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"nines/cmd/internal/exit"
	"nines/cmd/internal/resultdir"
	"nines/cmd/internal/runner"
	"nines/results"
)

// MarkerFile marks a directory that nines merge has written, and may write again.
const MarkerFile = "merge.json"

type marker struct {
	Schema int    `json:"schema"`
	Of     string `json:"of"` // the digest of what the slices have in common
	Slices []held `json:"slices"`
}

// A held is an attempt that was merged: one execution of a slice, including its continuations.
type held struct {
	Slice   results.Slice `json:"slice"`
	Started time.Time     `json:"started"`
	From    string        `json:"from,omitempty"`
	use
}

// An Out is the locked directory that slices are merged into.
type Out struct {
	Dir  string
	lock *os.File
}

// Close unlocks the directory.
func (o *Out) Close() { _ = o.lock.Close() }

// OpenOut creates and locks the directory for the merged results. An empty dir selects a new directory below results.
// An existing directory must be empty, or hold an earlier merge of some of the same attempts. The caller replaces the
// files that it wrote then, and leaves any others.
func (s *Set) OpenOut(ctx context.Context, dir string) (*Out, error) {
	if dir == "" {
		dir = resultdir.DefaultName("merged", results.Slice{})
	}
	if err := s.CheckOutside(dir); err != nil {
		return nil, exit.BadInput(fmt.Errorf("--out: %w", err))
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, exit.BadInput(fmt.Errorf("--out: %w", err))
	}
	lock, err := runner.LockDir(ctx, dir, 0, nil)
	if err != nil {
		return nil, err
	}
	out := &Out{Dir: dir, lock: lock}
	if err := s.mark(dir); err != nil {
		out.Close()
		return nil, exit.BadInput(fmt.Errorf("--out: %w", err))
	}
	return out, nil
}

// mark writes the marker, unless the merge would replace results that it does not have.
func (s *Set) mark(dir string) error {
	now := marker{Schema: results.Schema, Of: s.digest()}
	for _, in := range s.Inputs {
		now.Slices = append(now.Slices, held{in.Slice, in.Started, in.name, s.uses[in.Dir]})
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	path := filepath.Join(dir, MarkerFile)
	if len(entries) == 0 {
		return results.WriteJSON(path, now)
	}
	var earlier marker
	switch err := results.ReadJSON(path, "record of a merge", &earlier); {
	case errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("%s is not empty (it contains %s): choose a new directory", dir, entries[0].Name())
	case err != nil:
		return err
	case earlier.Of != now.Of:
		return fmt.Errorf("%s holds the merged slices of another run: choose a new directory", dir)
	}
	for _, h := range earlier.Slices {
		switch all := s.Attempts(h.Slice); {
		case len(all) == 0:
			return fmt.Errorf("%s holds slice %s, which would be lost: name all slices again, or choose a new directory", dir, h.Slice)
		case !slices.ContainsFunc(all, func(in Input) bool { return in.Started.Equal(h.Started) }):
			return fmt.Errorf("%s holds slice %s from another attempt than %s, and its results would be lost: "+
				"name both attempts, or choose a new directory", dir, h.Slice, all[0].name)
		}
	}
	return results.WriteJSON(path, now)
}

// CheckOutside returns an error if writing at or below path could change a slice.
func (s *Set) CheckOutside(path string) error {
	resolved, err := resolve(path)
	if err != nil {
		return err
	}
	for _, in := range s.Inputs {
		slice, err := resolve(in.given())
		switch {
		case err != nil:
			return err
		case contains(slice, resolved):
			return fmt.Errorf("%s would change the slice in %s: choose a path outside the slices", path, in.name)
		case contains(resolved, slice):
			return fmt.Errorf("%s contains the slice %s: choose a new directory, such as %s", path, in.name, filepath.Join(path, "merged"))
		}
	}
	return nil
}

// resolve returns an absolute path without symbolic links. The path need not exist.
func resolve(path string) (string, error) {
	path, err := filepath.Abs(path)
	if err != nil {
		return "", err
	}
	resolved, err := filepath.EvalSymlinks(path)
	if !errors.Is(err, fs.ErrNotExist) || filepath.Dir(path) == path {
		return resolved, err
	}
	parent, err := resolve(filepath.Dir(path))
	return filepath.Join(parent, filepath.Base(path)), err
}

// contains reports whether path is dir or below it.
func contains(dir, path string) bool {
	relative, err := filepath.Rel(dir, path)
	return err == nil && filepath.IsLocal(relative)
}
