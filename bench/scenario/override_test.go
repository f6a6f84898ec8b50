package scenario

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"nines/testbed/support/golden"
)

// overrideCatalog has a server with two processes, whose main config implies the setting timeout.
func overrideCatalog() Catalog {
	cat := fakeCatalog()
	cat.Systems = append(cat.Systems, SystemEntry{
		Name: "db", Settings: []string{"timeout"}, Processes: []string{"db", "monitor"},
		Implies: func(_ map[string]string, o map[string]Override) (map[string]string, error) {
			if value, ok := strings.CutPrefix(o[""].Config, "timeout "); ok {
				return map[string]string{"timeout": strings.TrimSpace(value)}, nil
			}
			return nil, nil
		},
	})
	return cat
}

// scenarioBesideConfig returns the name of a scenario in a directory that has db.conf, as saved on Windows.
func scenarioBesideConfig(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "db.conf"), []byte("\ufefftimeout 2000ms\r\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	return filepath.Join(dir, "my.yaml")
}

func TestOverrides(t *testing.T) {
	file := scenarioBesideConfig(t)
	for fields, want := range map[string]map[string]Override{
		`args: --pre-vote`:                       {"": {Args: []string{"--pre-vote"}}},
		`args: "--a 'b c'"`:                      {"": {Args: []string{"--a", "b c"}}},
		`args: {monitor: [--a, 1, ""]}`:          {"monitor": {Args: []string{"--a", "1", ""}}},
		`env: {A: 1, db: on}`:                    {"": {Env: map[string]string{"A": "1", "db": "on"}}},
		`env: {db: {A: b}}, args: [-v]`:          {"db": {Env: map[string]string{"A": "b"}}, "": {Args: []string{"-v"}}},
		`config: db.conf`:                        {"": {Config: "timeout 2000ms\n"}},
		`config: ./db.conf, timeout: 2s`:         {"": {Config: "timeout 2000ms\n"}},
		`config: "a=b"`:                          {"": {Config: "a=b\n"}},
		`config: {monitor: db.conf, db: {a: b}}`: {"monitor": {Config: "timeout 2000ms\n"}, "db": {Config: "{a: b}"}},
		`config: {db: {a: on}, b: 'off'}`:        {"": {Config: "{db: {a: on}, b: 'off'}"}},
	} {
		s, err := Parse(file, []byte("systems: [{system: db, "+fields+"}]"), overrideCatalog())
		if err != nil {
			t.Errorf("%s: %v", fields, err)
			continue
		}
		if got := s.Systems[0].Overrides; !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %+v, want %+v", fields, got, want)
		}
		text, err := s.YAML()
		if err != nil {
			t.Fatal(err)
		}
		if again, err := Recall("manifest.json", text, overrideCatalog()); err != nil || !reflect.DeepEqual(again.Systems, s.Systems) {
			t.Errorf("%s does not survive being written (%v):\n%s", fields, err, text)
		}
	}
}

func TestOverrideErrors(t *testing.T) {
	messages := golden.Open(t)
	file := scenarioBesideConfig(t)
	for _, system := range []string{
		`db, config: other.conf`,
		`db, config: .`,
		`db, config: db.conf, timeout: 1s`,
		`db, args: {monitr: [-v]}`,
		`db, env: [A=b]`,
		`db, env: {A=b: c}`,
		`single, args: [-v]`,
	} {
		_, err := Parse(file, []byte("systems: [{system: "+system+"}]"), overrideCatalog())
		messages.Error(t, system, err)
	}
}

// TestMatrixOfConfigs checks that each cell has the settings of its own file, also in the process
// of a trial, which does not know where the scenario file was.
func TestMatrixOfConfigs(t *testing.T) {
	text := "systems: [{system: db, config: timeout 9s}]\nmatrix:\n  systems[0].config: [db.conf, other thing]\n"
	s, err := Parse(scenarioBesideConfig(t), []byte(text), overrideCatalog())
	if err != nil {
		t.Fatal(err)
	}
	written, err := s.YAML()
	if err != nil {
		t.Fatal(err)
	}
	if s, err = Recall("manifest.json", written, overrideCatalog()); err != nil {
		t.Fatal(err)
	}
	for i, want := range []string{"2s", ""} {
		if got := s.Cells()[i].Systems[0].Settings["timeout"]; got != want {
			t.Errorf("cell %d has the timeout %q, want %q", i, got, want)
		}
	}
}
