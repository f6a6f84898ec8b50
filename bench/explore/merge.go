package explore

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"nines/results"
)

// A SliceResult is what one slice has left of the search of one system.
type SliceResult struct {
	Slice results.Slice
	State *State
	// Copy copies a directory below the [Search.Dir] of the slice to a new one.
	Copy func(from, to string) error
}

// A sighting is a finding of one slice.
type sighting struct {
	*Finding
	slice *SliceResult
}

// Merge returns the state of a search of which some slices have run, and copies the evidence of its findings to dir.
// The slices ran side by side, so its time is that of the longest. A [Search] that continues it runs no trial twice.
//
// Attempts at the same slice must be adjacent. They repeat each other's trials, so only the first one's count, but all
// supply findings.
func (s *Space) Merge(dir string, parts []SliceResult) (State, error) {
	merged := State{System: s.Label, Seed: parts[0].State.Seed, StartedBySlice: make([]uint64, parts[0].Slice.Count)}
	var sightings []sighting
	var counted []SliceResult
	seen, inSlice := map[string]int{}, map[string]int{}
	for i := range parts {
		part := &parts[i]
		if i == 0 || part.Slice != parts[i-1].Slice {
			merged.addProgress(part)
			counted = append(counted, *part)
			clear(inSlice)
		}
		for kind, n := range part.State.Symptoms { // a slice adds the highest count of its attempts
			more := max(0, n-inSlice[kind])
			seen[kind] += more
			inSlice[kind] += more
		}
		for _, f := range part.State.Findings {
			sightings = append(sightings, sighting{f, part})
		}
	}
	slices.Sort(merged.Pending)
	if merged.Coverage.Trials+merged.Coverage.NotRun > 0 {
		merged.Coverage.Snapshots.Visible = s.snapshotVisibility(&merged.Coverage)
	}
	if err := merged.keepNotStarted(dir, counted); err != nil {
		return merged, err
	}
	slices.SortStableFunc(sightings, func(a, b sighting) int { return cmp.Compare(a.Trial, b.Trial) })
	for _, first := range sightings {
		if !merged.wouldKeep(first.Finding) {
			continue
		}
		alike := slices.DeleteFunc(slices.Clone(sightings), func(other sighting) bool { return other.Kind != first.Kind })
		best := slices.MinFunc(alike, byUsefulness)
		f := *best.Finding
		f.Trial, f.After, f.Seen, f.Beside = first.Trial, first.After, seen[f.Kind], nil
		merged.Findings = append(merged.Findings, &f)
		if err := s.copyEvidence(dir, best); err != nil {
			return merged, err
		}
	}
	return merged, nil
}

// addProgress adds everything of a slice but its findings.
func (s *State) addProgress(part *SliceResult) {
	from := part.State
	s.StartedBySlice[part.Slice.Index-1] = from.Started
	s.Started += from.Started
	s.Pending = append(s.Pending, from.Pending...)
	if from.Spent > s.Spent {
		s.Spent, s.Shrinking = from.Spent, from.Shrinking
	}
	switch scale := from.TimeScale; {
	case s.TimeScale == 0:
		s.TimeScale, s.Failover = scale, from.Failover
	case scale > 0 && scale != s.TimeScale && !slices.Contains(s.OtherTimeScales, scale):
		s.OtherTimeScales = append(s.OtherTimeScales, scale)
	}
	if from.Coverage.Trials+from.Coverage.NotRun > 0 {
		s.Coverage.add(from.Coverage)
	}
	s.Inconclusive = cmp.Or(from.Inconclusive, s.Inconclusive)
}

// wouldKeep reports whether a finding of a slice would have been a new one after those of the state.
func (s *State) wouldKeep(f *Finding) bool {
	listed := slices.ContainsFunc(s.Findings, func(other *Finding) bool { return other.Kind == f.Kind })
	job := Job{Known: s.knownKinds()}
	kept := job.Keeps(&Outcome{Symptoms: append([]Symptom{f.Symptom}, f.Beside...)})
	return !listed && kept != nil && kept.Kind == f.Kind
}

// byUsefulness puts the best regression test first: one that is confirmed, has few faults, and reproduces often.
func byUsefulness(a, b sighting) int {
	trueFirst := func(a, b bool) int {
		switch {
		case a == b:
			return 0
		case a:
			return -1
		}
		return 1
	}
	return cmp.Or(
		trueFirst(a.Confirmed, b.Confirmed),
		cmp.Compare(a.Plan.FaultCount(), b.Plan.FaultCount()),
		trueFirst(a.Shrunk, b.Shrunk),
		cmp.Compare(b.lowChance(), a.lowChance()),
	)
}

// copyEvidence copies the directory of a finding.
func (s *Space) copyEvidence(dir string, f sighting) error {
	to := filepath.Join(dir, f.Dir)
	if err := f.slice.Copy(f.Dir, to); err != nil {
		return err
	}
	if s.options.System.Definition == "" {
		return nil
	}
	asInSlice := *s // the scenario may name a system file that only the slice's machine had
	asInSlice.setTimeScale(cmp.Or(f.slice.State.TimeScale, s.unit))
	return os.WriteFile(filepath.Join(to, ScenarioFile), []byte(asInSlice.File(f.Finding)), 0o644)
}

// keepNotStarted takes over the last slice's trial whose cluster did not start, if any has one.
func (s *State) keepNotStarted(dir string, parts []SliceResult) error {
	for _, part := range slices.Backward(parts) {
		if part.State.NotRun == "" {
			continue
		}
		s.NotRun = part.State.NotRun
		why, _, hasDir := strings.CutLast(s.NotRun, seeDir)
		if !hasDir {
			return nil
		}
		to := filepath.Join(dir, notStartedDir)
		err := part.Copy(notStartedDir, to)
		if errors.Is(err, fs.ErrNotExist) { // the trial had no files
			return nil
		}
		s.NotRun = why + seeDir + to + ")"
		return err
	}
	return nil
}
