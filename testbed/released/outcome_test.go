package released

import (
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"nines/internal/environ"
	"nines/results"
)

// An outcome is what a user's program sees of nines run --json.
type outcome struct {
	Dir     string   `json:"dir"`
	Systems []system `json:"systems"`

	exitCode int
	verdicts map[string]map[string]verdict // by threshold and subject
}

type system struct {
	Metrics measured `json:"metrics"`
	Faults  []struct {
		Fault   string   `json:"fault"`
		Metrics measured `json:"metrics"`
	} `json:"faults"`
}

type measured map[string]measurement

type measurement struct {
	Value any `json:"value"` // a number, "inf" or null
}

func (m measured) value(metric string) (value float64, ok bool) {
	value, ok = m[metric].Value.(float64)
	return value, ok
}

// A verdict is the result of a threshold for one subject.
type verdict string

const (
	pass         verdict = "PASS"
	fail         verdict = "FAIL"
	inconclusive verdict = "INCONCLUSIVE"
	absent       verdict = "absent or refused"
)

const exitBadInput = 2

// A runner is a nines binary that runs one scenario file.
type runner struct {
	binary   string
	scenario string
}

func (r runner) execute(t *testing.T, flags []string) (stdout []byte, stderr string, exitCode int) {
	t.Helper()
	var messages strings.Builder
	cmd := exec.CommandContext(t.Context(), r.binary, append([]string{"run", r.scenario}, flags...)...)
	cmd.Dir = filepath.Dir(r.scenario)
	cmd.Env = append(os.Environ(), environ.NoPNG+"=1")
	cmd.Stderr = &messages
	stdout, err := cmd.Output()
	if _, exited := errors.AsType[*exec.ExitError](err); err != nil && !exited {
		t.Fatal(err)
	}
	return stdout, messages.String(), cmd.ProcessState.ExitCode()
}

// thresholdFlags returns the flags for some bounds. baseline is the directory of a run.
func thresholdFlags(bounds []bound, baseline string) (flags []string) {
	for _, b := range bounds {
		flags = append(flags, "--threshold="+b.text)
	}
	if slices.ContainsFunc(bounds, func(b bound) bool { return strings.Contains(b.text, " baseline ") }) {
		flags = append(flags, "--baseline="+baseline)
	}
	return flags
}

// accepted returns the bounds that the binary does not refuse.
func (r runner) accepted(t *testing.T, bounds []bound, baseline string) []bound {
	t.Helper()
	for {
		_, messages, exitCode := r.execute(t, append(thresholdFlags(bounds, baseline), "--dry-run"))
		if exitCode != exitBadInput {
			return bounds
		}
		isRefused := func(b bound) bool { return strings.Contains(messages, strconv.Quote(b.text)) }
		if !slices.ContainsFunc(bounds, isRefused) {
			t.Fatalf("%s refuses the command line, but names no threshold:\n%s", r.binary, messages)
		}
		bounds = slices.DeleteFunc(slices.Clone(bounds), isRefused)
	}
}

// run runs the scenario. The outcome has only an exit code if the run gave no results.
func (r runner) run(t *testing.T, flags ...string) outcome {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "run")
	stdout, messages, exitCode := r.execute(t, append(flags, "--json", "--quiet", "--out="+dir))
	o := outcome{exitCode: exitCode, verdicts: map[string]map[string]verdict{}}
	if err := json.Unmarshal(stdout, &o); err != nil {
		t.Logf("%s exited with %d, and gave no results (%v):\n%s", r.binary, exitCode, err, messages)
		return o
	}
	var file results.Thresholds
	err := results.ReadJSON(filepath.Join(dir, results.ThresholdsFile), "list of thresholds", &file)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		t.Fatal(err)
	}
	for _, result := range file.Results {
		o.add(result)
	}
	return o
}

func (o outcome) add(r results.Threshold) {
	if o.verdicts[r.Threshold] == nil {
		o.verdicts[r.Threshold] = map[string]verdict{}
	}
	v := inconclusive
	switch {
	case r.Passed:
		v = pass
	case r.Failed:
		v = fail
	}
	o.verdicts[r.Threshold][r.Subject] = v
}

// hasParts reports whether a trial of the run continued in a second part.
func (o outcome) hasParts() bool {
	parts, _ := filepath.Glob(filepath.Join(o.Dir, results.TrialsDir, "*-[0-9].2")) // the pattern is well-formed
	return len(parts) > 0
}
