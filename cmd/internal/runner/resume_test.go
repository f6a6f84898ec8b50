package runner

import (
	"path/filepath"
	"strings"
	"testing"

	"nines/cmd/internal/console"
	"nines/internal/buildid"
	"nines/results"
	"nines/testbed/support/golden"
)

func TestOtherVersion(t *testing.T) {
	messages := golden.Open(t)
	is := results.Versions{Go: "go1.26.1", Modules: map[string]string{"go.etcd.io/raft/v3": "v3.6.0"}}
	if how := otherVersion(is, is); how != "" {
		t.Errorf("a build differs from itself: %s", how)
	}
	for name, was := range map[string]results.Versions{
		"go1.26.0":        {Go: "go1.26.0"},
		"v3.5.0":          {Go: is.Go, Modules: map[string]string{"go.etcd.io/raft/v3": "v3.5.0"}},
		"example.org/old": {Go: is.Go, Modules: map[string]string{"example.org/old": "v1.0.0"}},
	} {
		how := otherVersion(was, is)
		if !strings.Contains(how, name) {
			t.Errorf("the difference %q does not name %s", how, name)
		}
		messages.Check(t, name, how)
	}
}

func TestOnlyTheSameBuildAndMachineResume(t *testing.T) {
	messages := golden.Open(t)
	here, build := results.Machine{CPU: "Z80", Cores: 2}, results.BuildVersions()
	older := build
	older.Go = "go1.0"
	for name, m := range map[string]results.Manifest{
		"CPU":   {Versions: build, Machine: results.Machine{CPU: "6502", Cores: 2}},
		"cores": {Versions: build, Machine: results.Machine{CPU: "Z80", Cores: 9}},
		"Go":    {Versions: older, Machine: here},
	} {
		m.Command, m.Scenario = []string{"nines", "run"}, "systems: [single]"
		run, err := results.Create(filepath.Join(t.TempDir(), "run"), m)
		if err != nil {
			t.Fatal(err)
		}
		if _, err = resumableScenario(run, here); err == nil {
			t.Fatalf("resumed in spite of the %s", name)
		}
		messages.Check(t, name, strings.ReplaceAll(err.Error(), build.Go, "VERSION"))
	}
}

// A test binary records no revision, so only its ID tells it from another release.
func TestResumeWithoutARevision(t *testing.T) {
	for name, c := range map[string]struct {
		id              string
		refused, warned bool
	}{
		"the same binary":       {id: buildid.Self()},
		"another binary":        {id: "0123456789abcdef", warned: true},
		"a release without IDs": {refused: true},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			m := results.Manifest{Scenario: "systems: [single]", Versions: results.BuildVersions(), Machine: results.ThisMachine(dir)}
			m.Versions.Modules[buildid.Module] = c.id
			if _, err := results.Create(dir, m); err != nil {
				t.Fatal(err)
			}
			runs, err := pendingIn(dir)
			if (err != nil) != c.refused {
				t.Fatalf("error: %v", err)
			}
			if c.refused {
				return
			}
			var printed strings.Builder
			quiet := Options{Output: console.Mode{Quiet: true}, Yes: true}
			if _, err := quiet.Preflight(t.Context(), console.Terminal{Err: &printed}, runs); err != nil {
				t.Fatal(err)
			}
			var held LockedRun
			if _, err := held.open(dir); err != nil {
				t.Fatal(err)
			}
			m = held.Run.Manifest()
			for where, text := range map[string]string{"printed": printed.String(), "recorded": strings.Join(m.Warnings(), "\n")} {
				if strings.Contains(text, "another build") != c.warned {
					t.Errorf("%s: %q", where, text)
				}
			}
		})
	}
}
