package scenario

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"unicode/utf16"

	"nines/testbed/support/golden"
)

// Every equivalent YAML notation is accepted.
func TestFormsOfYAML(t *testing.T) {
	messages := golden.Open(t)
	const head = "systems: [etcdraft]\n"
	for text, same := range map[string]string{
		"nodes: 3.0":                          "nodes: 3",
		"nodes: \"3 \"  # three":              "nodes: 3",
		"nodes:\t5":                           "nodes: 5",
		"duration: 20 s":                      "duration: 20s",
		"workload: {value_size: 1e3}":         "workload: {value_size: 1kB}",
		"probes: {rate: 5, once: No}":         "probes: {rate: 5, once: off}",
		"slo: {target: \" 95 %\"}":            "slo: {target: 0.95}",
		"x-any: &any {rate: 7}\nload: *any":   "load: {rate: 7}",
		"load: {rate: 1e3}":                   "load: {rate: 1000}",
		"workload: {keys: 1e3, preload: yes}": "workload: {keys: 1000, preload: on}",
		"faults:\n  - &kill {at: 5s, for: 1s, fault: kill(leader)}\n  - {<<: *kill, at: 9s}\n":                    "faults: [{at: 5s, for: 1s, fault: kill(leader)}, {at: 9s, for: 1s, fault: kill(leader)}]",
		"faults:\n  - &a {at: 5s, for: 1s, fault: kill(leader)}\n  - {<<: [*a], at: 9s, fault: kill(follower)}\n": "faults: [{at: 5s, for: 1s, fault: kill(leader)}, {at: 9s, for: 1s, fault: kill(follower)}]",
	} {
		got, err := Parse("x.yaml", []byte(head+text), fakeCatalog())
		if err != nil {
			t.Errorf("%s: %v", text, err)
			continue
		}
		want, err := Parse("x.yaml", []byte(head+same), fakeCatalog())
		if err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s is not %s: %v\n%+v\n%+v", text, same, err, got, want)
		}
	}
	for _, text := range []string{
		"load:\n\trate: 5",
		"nodes: 3.5",
		"nodes: 1e30",
		"load: {<<: 5}",
	} {
		_, err := Parse("x.yaml", []byte(head+text), fakeCatalog())
		messages.Error(t, text, err)
	}
}

// The file's text encoding does not affect the scenario.
func TestEncodings(t *testing.T) {
	const text = "systems: [etcdraft]\ndescription: größer\nnodes: 5\n"
	wide := []byte{0xff, 0xfe}
	for _, u := range utf16.Encode([]rune(text)) {
		wide = binary.LittleEndian.AppendUint16(wide, u)
	}
	for name, data := range map[string]string{
		"a mark": "\xef\xbb\xbf" + text, "line ends": strings.ReplaceAll(text, "\n", "\r\n"), "old line ends": strings.ReplaceAll(text, "\n", "\r"), "UTF-16": string(wide),
	} {
		path := filepath.Join(t.TempDir(), "x.yaml")
		if err := os.WriteFile(path, []byte(data), 0o600); err != nil {
			t.Fatal(err)
		}
		file, got, err := Open(path)
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		if s, err := Parse(file, got, fakeCatalog()); err != nil || s.Nodes != 5 || s.Description != "größer" {
			t.Errorf("%s: %+v, %v", name, s, err)
		}
	}
}

// A scenario that is too large to run is rejected quickly.
func TestOversizedScenario(t *testing.T) {
	messages := golden.Open(t)
	numbers := func(n int) string {
		var all strings.Builder
		for i := range n {
			fmt.Fprintf(&all, "%d, ", i+1)
		}
		return "[" + all.String() + "]"
	}
	for name, text := range map[string]string{
		"a long list":    "systems: [" + strings.Repeat("x, ", 20_000) + "]",
		"many errors":    "systems: [" + strings.Repeat("x, ", 200) + "]",
		"a large matrix": "systems: [etcdraft]\nmatrix: {load.rate: " + numbers(200) + ", workload.keys: " + numbers(200) + "}",
	} {
		_, err := Parse("x.yaml", []byte(text), fakeCatalog())
		var list Errors
		if !errors.As(err, &list) || len(list) > 101 {
			t.Errorf("%s: %.300v; want at most 100 errors and a count of the others", name, err)
			continue
		}
		messages.Error(t, name, list[len(list)-1])
	}
}
