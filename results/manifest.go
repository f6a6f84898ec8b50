package results

import (
	"cmp"
	_ "embed" // for the go:embed directive of archived
	"fmt"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"nines/internal/buildid"
	"nines/internal/humanize"
)

// Manifest is the content of manifest.json: what a run was and how to repeat it. It is written when the
// run begins and whenever a trial begins or ends, so that an interrupted run can be resumed.
type Manifest struct {
	Schema   int        `json:"schema"`
	Name     string     `json:"name"`     // the scenario's name
	Scenario string     `json:"scenario"` // the effective scenario in YAML, with all defaults and overrides
	Command  []string   `json:"command"`  // the command that repeats the run
	Seed     uint64     `json:"seed"`
	Versions Versions   `json:"versions"`
	Machine  Machine    `json:"machine"`
	Started  time.Time  `json:"started"`
	Ended    *time.Time `json:"ended,omitempty"`  // absent while the run is in progress, or if it was interrupted
	Search   *Search    `json:"search,omitempty"` // set for a saturation search, whose trials are added as it runs
	Trials   []Entry    `json:"trials"`

	// ThresholdFlags is absent in older files: see [Run.ThresholdFlags].
	ThresholdFlags *ThresholdFlags `json:"threshold_flags,omitempty"`

	Resumed []time.Time `json:"resumed,omitempty"` // when the run was resumed after an interruption
	Kernels []Kernel    `json:"kernels,omitempty"` // kernel changes found when resuming
	// OtherBuilds has the times at which a binary resumed the run that is not known to be the same version.
	OtherBuilds []time.Time `json:"other_builds,omitempty"`
	// ResumedOn is the machine on which the run was last resumed.
	ResumedOn *Machine `json:"resumed_on,omitempty"`

	Slice  Slice         `json:"slice,omitzero"`   // set if Trials are only one slice of the scenario's
	Merged []MergedSlice `json:"merged,omitempty"` // set if the run was merged from slices
	// Workdir is the working directory in which a slice was started.
	Workdir string `json:"workdir,omitempty"`

	// ScenarioWarnings describe the fields of the scenario that cannot mean what they say.
	ScenarioWarnings []string `json:"scenario_warnings,omitempty"`

	Kubernetes *KubernetesTarget `json:"kubernetes,omitempty"` // absent if the run does not use Kubernetes

	// Gaps are the trials whose results are missing. They are found whenever the results are opened.
	Gaps []Gap `json:"-"`
}

// A Kernel records that a run was resumed on a different kernel, after a reboot.
type Kernel struct {
	Since   time.Time `json:"since"`
	Release string    `json:"release"`
}

// CommandLine returns Command as a shell command line, quoted where necessary.
func (m *Manifest) CommandLine() string {
	return humanize.ShellWords(m.Command...)
}

func (m *Manifest) kernel() string {
	if n := len(m.Kernels); n > 0 {
		return m.Kernels[n-1].Release
	}
	return m.Machine.Kernel
}

// Warnings returns one line for each warning about the run as a whole: those about its scenario, and
// that its trials ran on different kernels or builds.
func (m *Manifest) Warnings() (lines []string) {
	const timestamp = "2006-01-02 15:04:05 UTC"
	lines = slices.Clone(m.ScenarioWarnings)
	was := m.Machine.Kernel
	for _, k := range m.Kernels {
		lines = append(lines, fmt.Sprintf("the machine was rebooted during the run: trials before %s ran on kernel %s, and later ones on %s",
			k.Since.UTC().Format(timestamp), cmp.Or(was, "unknown"), k.Release))
		was = k.Release
	}
	for _, at := range m.OtherBuilds {
		lines = append(lines, fmt.Sprintf("another build of nines resumed the run at %s, so its trials may not be comparable", at.UTC().Format(timestamp)))
	}
	return lines
}

// Versions identifies the binary that made the run.
type Versions struct {
	Nines    string            `json:"nines"` // module version, or (devel)
	Revision string            `json:"revision,omitempty"`
	Modified bool              `json:"modified,omitempty"` // the work tree had uncommitted changes
	Go       string            `json:"go"`
	Modules  map[string]string `json:"modules"` // the versions of its dependencies, and its own ID if Revision does not identify it
}

// Entry is one trial of a run.
type Entry struct {
	Trial  string `json:"trial"`
	System string `json:"system"`
	Repeat int    `json:"repeat"`
	State  State  `json:"state"`
	Why    string `json:"why,omitempty"` // why the trial failed

	// For a trial that was added during the run, Set holds its overrides of scenario fields, by path,
	// and Variant the values that distinguish it. Other trials are defined by the scenario alone.
	Set     []Variable `json:"set,omitempty"`
	Variant []Variable `json:"variant,omitempty"`
}

// ended marks the trial as done, or as failed if failure is not empty.
func (e *Entry) ended(failure string) {
	e.State, e.Why = Done, failure
	if failure != "" {
		e.State = Failed
	}
}

// State is the progress of a trial.
type State string

// The states of a trial.
const (
	Planned State = "planned"
	Running State = "running"
	Done    State = "done"
	Failed  State = "failed" // ended early; its recorded data is kept
)

// archived is the revision, filled in by git archive. A binary built from an archive
// has no other version control information.
//
//go:embed archived.txt
var archived string

// BuildVersions returns the versions of the running binary.
func BuildVersions() Versions {
	v := Versions{Nines: "(devel)", Go: runtime.Version(), Modules: map[string]string{}}
	if !strings.HasPrefix(archived, "$") {
		v.Revision = strings.TrimSpace(archived)
	}
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return v
	}
	if info.Main.Version != "" {
		v.Nines = info.Main.Version
	}
	for _, s := range info.Settings {
		switch s.Key {
		case "vcs.revision":
			v.Revision = s.Value
		case "vcs.modified":
			v.Modified = s.Value == "true"
		}
	}
	usesDirectory := false // the revision does not cover a module that is replaced by a directory
	for _, dep := range info.Deps {
		switch to := dep.Replace; {
		case to == nil:
			v.Modules[dep.Path] = dep.Version
		case to.Version == "" || to.Version == "(devel)":
			v.Modules[dep.Path] = "(devel)"
			usesDirectory = true
		default:
			v.Modules[to.Path] = to.Version
		}
	}
	if v.Revision == "" || v.Modified || usesDirectory {
		v.Modules[buildid.Module] = buildid.Self()
	}
	return v
}
