package explore

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"nines/bench/explore"
	"nines/bench/scenario"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/resultdir"
	"nines/results"
)

// RecordFile is the file in which a search keeps its settings and its progress.
const RecordFile = "explore.json"

// Settings say what to search, and for how long.
type Settings struct {
	Given    []string `json:"given"` // the paths of the fields that the user has set
	Only     []string `json:"only,omitempty"`
	Include  []string `json:"include,omitempty"`
	Exclude  []string `json:"exclude,omitempty"`
	Volatile []string `json:"volatile,omitempty"` // the labels of the systems without durable state
	Plain    bool     `json:"plain,omitempty"`

	TimeScale time.Duration  `json:"time_scale_ns,omitempty"` // if the user has set it
	Shrink    *time.Duration `json:"shrink_ns,omitempty"`     // for each system, if the user has set it

	Budget time.Duration `json:"budget_ns"`        // for each system
	Trials uint64        `json:"trials,omitempty"` // for each system
	First  bool          `json:"first,omitempty"`
}

// A record is the content of [RecordFile].
type record struct {
	Schema   int              `json:"schema"`
	Versions results.Versions `json:"versions"`
	Scenario string           `json:"scenario"`
	Settings
	Searches []explore.State `json:"searches"` // one for each system
	Command  []string        `json:"command,omitempty"`

	// Only slices and merged searches have the other fields.
	Slice  results.Slice         `json:"slice,omitzero"`
	Slices []results.SliceRecord `json:"slices,omitempty"` // a slice has only its own
	// Started and Workdir say when and in which working directory a slice was started.
	Started time.Time `json:"started,omitzero"`
	Workdir string    `json:"workdir,omitempty"`
	// Original has the settings with which a slice was started, if --resume has changed them.
	Original *Settings `json:"original,omitempty"`
	// Continued means that --resume has made up for the slices that a merged search lacked, or has given it a new budget.
	Continued bool `json:"continued,omitempty"`
}

func newRecord(request Request) (*record, error) {
	s := request.Scenario
	text, err := s.YAML()
	r := &record{Schema: results.Schema, Versions: results.BuildVersions(), Scenario: string(text), Settings: request.Settings, Command: request.Command}
	if slice := request.Slice; !slice.IsZero() {
		r.Slice, r.Command, r.Slices = slice, slice.Command(request.Command), []results.SliceRecord{{Slice: slice}}
		r.Started = time.Now()
		r.Workdir, _ = os.Getwd() // without one, paths are compared as they are
	}
	for _, y := range s.Systems {
		r.Searches = append(r.Searches, explore.State{System: y.Label, Seed: s.Seed})
	}
	return r, err
}

// create makes the directory of a new search. An empty name selects one below results.
func create(dir string, slice results.Slice) (string, error) {
	if dir == "" {
		dir = resultdir.DefaultName("explore", slice)
	}
	if entries, _ := os.ReadDir(dir); len(entries) > 0 { // MkdirAll reports any other problem
		return "", exit.BadInput(fmt.Errorf("%s is not empty: choose a new directory, or continue a search with --resume", dir))
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", exit.BadInput(err)
	}
	return dir, nil
}

func (r *record) write(dir string) error { return results.WriteJSON(filepath.Join(dir, RecordFile), r) }

func readRecord(dir string) (*record, error) {
	path := filepath.Join(dir, RecordFile)
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%s has no %s: want the directory of a search", dir, RecordFile)
	}
	r := new(record)
	if err == nil {
		err = json.Unmarshal(text, r)
	}
	if err == nil && r.Schema != results.Schema {
		err = fmt.Errorf("it has the schema %d: want %d", r.Schema, results.Schema)
	}
	if err == nil {
		err = r.checkPaths()
	}
	if err == nil && !r.Slice.IsZero() && (len(r.Slices) != 1 || r.Slices[0].Slice != r.Slice) {
		err = fmt.Errorf("the field slices does not describe slice %s", r.Slice)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	r.migrate()
	return r, nil
}

// migrate fills in what earlier releases did not record, for a search that is resumed or merged.
func (r *record) migrate() {
	for _, search := range r.Searches {
		for _, f := range search.Violations() {
			f.Confirmed = f.Confirmed || f.Reproduced > 0
		}
	}
}

func (r *record) checkSystems(s *scenario.Scenario) error {
	if len(s.Systems) != len(r.Searches) {
		return fmt.Errorf("%s does not have one search for each system", RecordFile)
	}
	return nil
}

// checkPaths keeps an edited record from directing the search to files outside its directory.
func (r *record) checkPaths() error {
	for _, s := range r.Searches {
		for _, f := range s.Findings {
			if f == nil || !filepath.IsLocal(f.Dir) {
				return errors.New("a finding has no directory below that of the search")
			}
		}
	}
	return nil
}
