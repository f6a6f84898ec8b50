// Package sliceset finds the slices that nines merge was given, checks that they belong together, and opens the
// directory that they are merged into. It only reads the slices. Those in zip archives, and those with several attempts,
// are read from temporary copies.
//
// The directory of a slice is recognized by the file that describes it, such as manifest.json. That file has the
// top-level fields "slice", "command" and "started". A series has the last one in each of its runs.
package sliceset

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"nines/cmd/internal/exit"
	"nines/cmd/internal/resultdir"
	"nines/results"
)

// A Kind is the kind of a results directory. Its value is the name of the file that describes the directory.
type Kind string

// The kinds of directory that can be slices.
const (
	Run       Kind = results.ManifestFile
	Series    Kind = results.SeriesFile
	Scorecard Kind = "scorecard.json"
	Search    Kind = "explore.json"
)

// noun names the kind in a message.
func (k Kind) noun() string {
	return map[Kind]string{Run: "a run", Series: "a run of several scenarios", Scorecard: "a scorecard", Search: "a search"}[k]
}

// An Input is the directory of one attempt at a slice.
type Input struct {
	Dir     string        `json:"-"` // it may be temporary: see [Set.Explain]
	Kind    Kind          `json:"-"`
	Slice   results.Slice `json:"slice"`
	Command []string      `json:"command"` // the command that repeats the slice
	Started time.Time     `json:"started"` // tells two attempts apart; continuing a slice does not change it
	IsCopy  bool          `json:"-"`       // the previous input is the same attempt; either may have been continued since

	name    string // the path that the user knows, which may lead through archives
	archive string // the outermost archive that it is in, if any
	attempt int    // from 1
}

// given returns the directory or the archive on the user's disk.
func (in Input) given() string { return cmp.Or(in.archive, in.name) }

// Find returns the slices that are in the given directories and zip archives, at any depth. It refuses slices of
// different kinds or counts. Below a given path, it ignores results that are not slices, hidden files and directories,
// and symbolic links. The caller must close the set.
func Find(ctx context.Context, paths []string) (set *Set, err error) {
	var f finder
	defer func() {
		if err != nil {
			f.Close()
			set, err = nil, exit.BadInput(f.Explain(err))
		}
	}()
	for _, path := range paths {
		if err := f.findIn(ctx, path); err != nil {
			return nil, err
		}
	}
	if set, err = newSet(f.found); err != nil {
		return nil, err
	}
	for i, in := range set.Inputs {
		if in.archive != "" || len(set.Attempts(in.Slice)) == 1 {
			continue
		}
		// Choosing among attempts analyses their trials, which may write summaries.
		if set.Inputs[i].Dir, err = f.newDir(in.name); err != nil {
			return nil, err
		}
		if err := Copy(ctx, in.Dir, ".", set.Inputs[i].Dir); err != nil {
			return nil, err
		}
	}
	set.scratch = f.scratch
	return set, nil
}

type finder struct {
	scratch
	found []Input

	archive string  // the outermost archive that is being searched, if any
	room    float64 // how many more bytes it may unpack to
}

func (f *finder) findIn(ctx context.Context, path string) error {
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	before := len(f.found)
	switch {
	case info.IsDir():
		err = f.search(ctx, path)
	case info.Mode().IsRegular():
		err = f.searchArchive(ctx, path, info)
	default:
		err = fmt.Errorf("%s is neither a directory nor a file: save the archive first", path)
	}
	if err != nil || len(f.found) > before {
		return err
	}
	if in, err := readInput(path); err == nil && in.Kind != "" {
		return fmt.Errorf("%s is not a slice: name directories that were made with --slice I/N", path)
	}
	return fmt.Errorf("%s contains no slice: name directories that were made with --slice I/N, or directories or zip archives "+
		"that contain them; unpack other archives first", path)
}

func (f *finder) search(ctx context.Context, dir string) error {
	in, err := readInput(dir)
	if err == nil && !in.Slice.IsZero() && in.Kind == Series {
		in.Started, err = startOfSeries(dir)
	}
	switch {
	case ctx.Err() != nil:
		return exit.ErrInterrupted
	case err != nil:
		return err
	case !in.Slice.IsZero():
		in.name, in.archive = f.reword(dir), f.archive
		f.found = append(f.found, in)
		return nil
	case in.Kind != "":
		return nil
	case resultdir.HasTrials(dir) && !resultdir.IsFile(filepath.Join(dir, MarkerFile)): // an interrupted merge has no manifest either
		// Another attempt at the slice must not take its place unnoticed.
		return fmt.Errorf("%s has trials, but its %s is missing: restore it, or leave that directory out", dir, results.ManifestFile)
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	// Only root may read lost+found on a volume, and macOS puts the attributes of a zip's files in __MACOSX.
	ignored := []string{"lost+found", "__MACOSX"}
	for _, e := range entries {
		switch path := filepath.Join(dir, e.Name()); {
		case strings.HasPrefix(e.Name(), ".") || slices.Contains(ignored, e.Name()):
		case e.IsDir():
			err = f.search(ctx, path)
		case e.Type().IsRegular() && strings.EqualFold(filepath.Ext(path), ".zip"):
			var info fs.FileInfo
			if info, err = e.Info(); err == nil {
				err = f.searchArchive(ctx, path, info)
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (f *finder) searchArchive(ctx context.Context, path string, info fs.FileInfo) error {
	if f.archive == "" {
		f.archive, f.room = path, mostExpansion*float64(info.Size())
		defer func() { f.archive = "" }()
	}
	dir, err := f.unpack(ctx, path, &f.room)
	if err != nil {
		return err
	}
	return f.search(ctx, dir)
}

// readInput returns an Input without a kind if dir is not a results directory.
func readInput(dir string) (Input, error) {
	for _, kind := range []Kind{Scorecard, Search, Series, Run} {
		in := Input{Dir: dir, Kind: kind}
		err := results.ReadJSON(filepath.Join(dir, string(kind)), "results file of nines", &in)
		if !errors.Is(err, fs.ErrNotExist) {
			return in, err
		}
	}
	return Input{}, nil
}

// startOfSeries returns when the first run of a series was created.
func startOfSeries(dir string) (time.Time, error) {
	head, err := results.OpenSeries(dir)
	if err != nil || len(head.Runs) == 0 {
		return time.Time{}, err
	}
	first, err := readInput(filepath.Join(dir, results.TrialName(head.Runs[0])))
	return first.Started, err
}
