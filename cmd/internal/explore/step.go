package explore

import (
	"path"
	"path/filepath"

	"nines/analysis/scorecard"
	"nines/bench/explore"
	"nines/cmd/internal/resultdir"
)

// This file has what a scorecard needs for its search of one system.

// Describe checks a new search, and says what it will do with its first system.
func (r Request) Describe() (text string, err error) {
	s := &session{Request: r}
	if s.record, err = newRecord(r); err == nil {
		err = s.makeSpaces()
	}
	if err != nil {
		return "", err
	}
	return s.describe(s.spaces[0]), nil
}

// IsDir reports whether dir is the directory of a search.
func IsDir(dir string) bool { return resultdir.IsFile(filepath.Join(dir, RecordFile)) }

// Result returns what the search in dir has shown so far, or nil if there is none.
func Result(dir string) (*scorecard.Exploration, error) {
	if !IsDir(dir) {
		return nil, nil
	}
	r, err := readRecord(dir)
	if err != nil || len(r.Searches) == 0 {
		return nil, err
	}
	s := &r.Searches[0]
	ranAll := r.Trials > 0 && s.Started >= r.Trials && len(s.Pending) == 0
	e := &scorecard.Exploration{
		Command: r.Command, Trials: s.Coverage.Trials, Conclusive: s.Conclusive(),
		Ended: ranAll || s.Searched() >= r.Budget || r.First && r.hasViolations(),
	}
	for _, f := range s.Findings {
		if f.Class != explore.Allowed || f.IsIgnoredFailure() {
			e.Findings = append(e.Findings, scorecard.Finding{Title: f.Title, Safety: f.Class == explore.Safety, Dir: path.Join(s.System, f.Dir)})
		}
	}
	return e, nil
}
