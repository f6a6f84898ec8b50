package scenario

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	yaml "go.yaml.in/yaml/v4"
)

// ReplacedZeros returns the paths of the fields that were set to 0 although 0 selects their default. For each, it says
// what applies instead.
func (s *Scenario) ReplacedZeros() map[string]string { return maps.Clone(s.zeros) }

// noteZeros records the zeros that select a default. They are no errors, because released scenarios may have them.
func (d *decoder) noteZeros(s *Scenario) {
	note := func(path string, replaced bool, instead string) {
		if !replaced || !d.given(path) {
			return
		}
		if s.zeros == nil {
			s.zeros = make(map[string]string)
		}
		s.zeros[path] = instead
	}
	note("disk.bandwidth", s.Disk.Bandwidth == 0, "the bandwidth is unlimited: remove it, or inject the fault stall to stop a disk")
	note("load.max_in_flight", s.Load.MaxInFlight == 0 && s.Load.ofKnee(), "the limit is rate × abandon: remove it, or set 1 or more")
	if w := &s.Workload; w.Distribution == hotspot {
		const instead = "the load still has hot keys: want more than 0, or distribution: uniform"
		note("workload.hot_keys", w.HotKeys == 0, instead)
		note("workload.hot_ops", w.HotOps == 0, instead)
	}
	for i, f := range s.Faults {
		path := fmt.Sprintf("faults[%d].", i)
		note(path+"every", f.Every == 0 && f.Episodes == 0, "the fault is injected once: remove it, or set an interval")
		note(path+"episodes", f.Episodes == 0, "the fault is still injected: remove it, or remove the step")
		note(path+"jitter", f.Jitter == 0 && f.Episodes > 0, "each episode is delayed by a random time up to rest: set 1ns for no delay")
	}
}

// restoreZeros writes the zeros that select a default, so that a recorded scenario gets the same warnings as its file.
func (s *Scenario) restoreZeros(tree *yaml.Node) {
	for _, path := range slices.Sorted(maps.Keys(s.zeros)) {
		if section := find(tree, parent(path)); section != nil && find(tree, path) == nil {
			name := strings.TrimPrefix(path, parent(path)+".")
			section.Content = append(section.Content, textNode(name), plainNode("0"))
		}
	}
}
