package explore

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"nines/bench/explore"
	"nines/bench/run/assembly"
	"nines/bench/scenario"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/resultdir"
	"nines/cmd/internal/runner"
	"nines/cmd/internal/sliceset"
	"nines/cmd/internal/thresholdreport"
	"nines/results"
)

// isMerged reports whether the record was merged from slices.
func (r *record) isMerged() bool { return r.Slice.IsZero() && len(r.Slices) > 0 }

// ownTrials returns the most trials of each system that this search runs. It is 0 without a budget in trials, and for a slice
// that the budget leaves none.
func (r *record) ownTrials() uint64 {
	if r.Slice.IsZero() {
		return r.Trials
	}
	return explore.TrialsOf(r.Slice, r.Trials)
}

func (r *record) isEmptySlice() bool { return r.Trials > 0 && r.ownTrials() == 0 }

// gaps names the slices that a merged search lacks.
func (r *record) gaps() []string {
	if !r.isMerged() || r.Continued {
		return nil
	}
	return results.SliceGaps(r.Slices)
}

// firstSettings returns the settings with which the search was started.
func (r *record) firstSettings() Settings {
	if r.Original != nil {
		return *r.Original
	}
	return r.Settings
}

// properties returns what all slices of a search have in common, apart from their build.
func (r *record) properties(dir string, outside assembly.Outside) (all []sliceset.Property, err error) {
	s, err := scenario.Recall(filepath.Join(dir, RecordFile), []byte(r.Scenario), thresholdreport.Catalog(outside...))
	if err != nil {
		return nil, err
	}
	if all, err = sliceset.ScenarioProperties(s, r.Workdir); err != nil {
		return nil, err
	}
	return append(all, r.firstSettings().properties()...), nil
}

func (s Settings) properties() []sliceset.Property {
	list := func(words []string) string { return strings.Join(words, ",") }
	given := slices.DeleteFunc(slices.Sorted(slices.Values(s.Given)), func(path string) bool { return path == "seed" }) // its value decides
	all := []sliceset.Property{
		{Name: "the list of fixed fields", Value: list(given)},
		{Name: "--faults", Value: list(s.Only)},
		{Name: "--include", Value: list(s.Include)},
		{Name: "--exclude", Value: list(s.Exclude)},
		{Name: "--maelstrom", Value: list(s.Volatile)},
		{Name: "--plain", Value: strconv.FormatBool(s.Plain)},
		{Name: "--time-scale", Value: s.TimeScale.String()},
		{Name: "--for, per system,", Value: s.Budget.String()},
		{Name: "--trials", Value: strconv.FormatUint(s.Trials, 10)},
		{Name: "--first", Value: strconv.FormatBool(s.First)},
	}
	if s.Shrink != nil {
		all = append(all, sliceset.Property{Name: "--shrink", Value: s.Shrink.String()})
	}
	return all
}

// openSlice creates and locks the directory of a slice. If an earlier attempt at the same slice is there, it continues that one.
func (s *session) openSlice(ctx context.Context) (err error) {
	s.dir = s.Out
	if s.Out == "" || !resultdir.IsFile(filepath.Join(s.Out, RecordFile)) {
		return s.createAndLock(ctx)
	}
	if s.lock, err = sliceset.LockAgain(ctx, s.dir, s.show); err != nil {
		return err
	}
	earlier, err := readRecord(s.dir)
	if err != nil {
		return exit.BadInput(err)
	}
	if err := s.checkSameSlice(earlier); err != nil {
		return exit.BadInput(err)
	}
	if earlier.Slices[0].Complete {
		return runner.FinishedSliceError(s.dir, s.Slice)
	}
	s.record = earlier
	s.show.Line("continuing slice %s", s.Slice)
	return nil
}

func (s *session) checkSameSlice(earlier *record) error {
	if earlier.Slice != s.Slice {
		return fmt.Errorf("%s holds a search that is not slice %s: choose a new directory", s.dir, s.Slice)
	}
	var both [2][]sliceset.Property
	for i, r := range []*record{earlier, s.record} {
		properties, err := r.properties(s.dir, s.Outside)
		if err != nil {
			return err
		}
		both[i] = append(sliceset.Build(r.Versions), properties...)
	}
	if differences := sliceset.Differences(both[0], both[1]); differences != "" {
		return fmt.Errorf("%s holds slice %s of another search (%s): choose a new directory", s.dir, s.Slice, differences)
	}
	return earlier.checkSystems(s.Scenario)
}

// beginSlices records, before the first trial, that a slice runs on this machine or that a merged search goes on.
func (s *session) beginSlices() error {
	switch {
	case s.record.isMerged(): // merging into it again would now lose trials
		s.record.Continued = s.record.Continued || s.More > 0
		return os.RemoveAll(filepath.Join(s.dir, sliceset.MarkerFile))
	case s.record.Slice.IsZero():
		return nil
	}
	s.record.Slices[0].Begin(results.ThisMachine(s.dir))
	return s.record.write(s.dir)
}

// endSlices records that a slice has finished, or that a merged search has made up for the slices that it lacked.
func (s *session) endSlices() error {
	switch {
	case s.record.isMerged():
		hasTrialsLeft := func(state explore.State) bool {
			return s.record.Trials == 0 || state.Started < s.record.Trials || len(state.Pending) > 0
		}
		s.record.Continued = s.record.Continued || !slices.ContainsFunc(s.record.Searches, hasTrialsLeft)
	case s.record.Slice.IsZero():
		return nil
	default:
		s.record.Slices[0].Complete = true
	}
	return s.record.write(s.dir)
}

// describeShare says which of the trials a slice runs.
func describeShare(slice results.Slice, trials uint64) string {
	if slice.IsZero() {
		return ""
	}
	if trials == 0 {
		return fmt.Sprintf(" Slice %s runs other trials than the other slices.", slice)
	}
	return fmt.Sprintf(" Slice %s runs %d of these trials.", slice, explore.TrialsOf(slice, trials))
}
