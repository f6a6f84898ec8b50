// Package sliceset finds the slices that nines merge was given, checks that they belong together, and opens the
// directory that they are merged into. It only reads the slices.
//
// The directory of a slice is recognized by the file that describes it, such as manifest.json. That file has the
// top-level fields "slice", "command" and "started". A series has the last one in each of its runs.
package sliceset

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"nines/cmd/internal/exit"
	"nines/internal/base/slicing"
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

// An Input is the directory of one slice.
type Input struct {
	Dir     string        `json:"-"`
	Kind    Kind          `json:"-"`
	Slice   slicing.Slice `json:"slice"`
	Command []string      `json:"command"` // the command that repeats the slice
	Started time.Time     `json:"started"` // tells two attempts apart; continuing a slice does not change it
}

// maxDepth is how many levels below a given directory slices are looked for.
const maxDepth = 4

// Find returns the slices that are in the given directories or below them. It refuses duplicates, and slices of
// different kinds or counts. Below a given directory, it ignores results that are not slices, hidden directories and
// symbolic links.
func Find(dirs []string) (*Set, error) {
	var all []Input
	for _, dir := range dirs {
		found, err := findIn(dir)
		if err != nil {
			return nil, exit.BadInput(err)
		}
		all = append(all, found...)
	}
	set, err := newSet(all)
	if err != nil {
		return nil, exit.BadInput(err)
	}
	return set, nil
}

func findIn(dir string) ([]Input, error) {
	info, err := os.Stat(dir)
	if err != nil {
		return nil, err
	}
	if !info.IsDir() {
		return nil, fmt.Errorf("%s is not a directory: name the results directories of the slices, and unpack archives first", dir)
	}
	found, err := search(dir, maxDepth)
	if err != nil || len(found) > 0 {
		return found, err
	}
	if in, _ := readInput(dir); in.Kind != "" { // search has read it without an error
		return nil, fmt.Errorf("%s is not a slice: name directories that were made with --slice I/N", dir)
	}
	return nil, fmt.Errorf("%s contains no slice: name directories that were made with --slice I/N, or one that contains them", dir)
}

func search(dir string, depth int) (found []Input, err error) {
	in, err := readInput(dir)
	switch {
	case err != nil:
		return nil, err
	case !in.Slice.IsZero() && in.Kind == Series:
		in.Started, err = startOfSeries(dir)
		return []Input{in}, err
	case !in.Slice.IsZero():
		return []Input{in}, nil
	case in.Kind != "" || depth == 0:
		return nil, nil
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	for _, e := range entries {
		isHidden := strings.HasPrefix(e.Name(), ".") || e.Name() == "lost+found" // only root may read that of a volume
		if !e.IsDir() || isHidden {
			continue
		}
		below, err := search(filepath.Join(dir, e.Name()), depth-1)
		if err != nil {
			return nil, err
		}
		found = append(found, below...)
	}
	return found, nil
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
