package scenario

import (
	"bytes"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	yaml "go.yaml.in/yaml/v4"

	textfile "nines/internal/text"
	"nines/results"
)

// IsSystemFile reports whether the name of a system is the path of a system file, or stands for the one that
// the flag --maelstrom generates.
func IsSystemFile(name string) bool {
	_, generated := results.MaelstromCommand(name)
	return generated || strings.ContainsAny(name, `/\`) || slices.Contains([]string{".yaml", ".yml"}, strings.ToLower(filepath.Ext(name)))
}

// systemFile reads the system file that the node file names, and adds its system to the catalog under the
// file's absolute path. definition is the file's text, or nil. A recorded scenario has it, and so never
// causes a file to be read.
func (d *decoder) systemFile(path string, y *System, file, definition *yaml.Node) *SystemEntry {
	shown := d.resolvePath(file)
	absolute, err := filepath.Abs(shown)
	if _, generated := results.MaelstromCommand(file.Value); generated {
		shown, absolute = file.Value, file.Value
	}
	var data []byte
	switch {
	case err != nil:
	case definition != nil:
		data = []byte(definition.Value)
	case d.checked:
		err = errors.New("the recorded scenario lacks the definition of " + file.Value)
	default:
		data, err = textfile.ReadFile(shown, textfile.MostYAML)
		data = bytes.ReplaceAll(data, []byte("\r\n"), []byte("\n"))
	}
	if err != nil {
		d.failf(path, "system file: %w", err)
		return nil
	}
	e, err := d.cat.File(shown, data)
	if err != nil {
		d.bad[path] = true
		for line := range strings.SplitSeq(err.Error(), "\n") {
			d.errs = append(d.errs, &Error{Text: line}) // the line starts with its position in the system file
		}
		return nil
	}
	y.Name, y.Definition, e.Name = absolute, string(data), absolute
	d.cat.Systems = append([]SystemEntry{e}, d.cat.Systems...)
	d.cat.Hosts = slices.Clone(d.cat.Hosts)
	for i := range d.cat.Hosts {
		if h := &d.cat.Hosts[i]; slices.Contains(e.Hosts, h.Name) {
			h.Systems = append(slices.Clone(h.Systems), absolute)
		}
	}
	return &e
}

// limitProbes lowers the probe rate to the lowest that a system asks for, unless the user has set it. All
// systems get that rate, so that they have the same load, and their downtime has the same resolution.
func (d *decoder) limitProbes(s *Scenario) {
	if n := d.at["probes.rate"]; n != nil {
		if _, overridden := d.sets[n]; overridden || !d.builtin {
			return
		}
	}
	for _, y := range s.Systems {
		if e := d.cat.system(y.Name); e != nil && e.ProbeRate > 0 {
			s.Probes.Rate = min(s.Probes.Rate, e.ProbeRate)
		}
	}
}

// checkSystemFiles rejects a matrix that replaces a system file, or puts one in the place of a system. The
// results record only the files that are listed under systems.
func (d *decoder) checkSystemFiles(s *Scenario) {
	for _, a := range s.Matrix {
		for i, y := range s.Systems {
			item := fmt.Sprintf("systems[%d]", i)
			namesFile := func(value string) bool {
				n := valueOf(value)
				if name := find(n, "system"); n.Kind == yaml.MappingNode && name != nil {
					n = name
				}
				return IsSystemFile(n.Value)
			}
			if (a.Path == item || a.Path == item+".system") && (y.Definition != "" || slices.ContainsFunc(a.Values, namesFile)) {
				d.failf(join("matrix", a.Path), "a matrix cannot vary system files: list each of them under systems")
			}
		}
	}
}

// checkOperations reports systems whose client lacks an operation that the workload needs.
func (d *decoder) checkOperations(s *Scenario) {
	for i, y := range s.Systems {
		path := fmt.Sprintf("systems[%d]", i)
		if e := d.cat.system(y.Name); e != nil && e.Workload != nil && y.takesPart(s.Nodes) && !d.anyBad(path) && !d.anyBad("workload") {
			if err := e.Workload(y.Settings, s.Workload); err != nil {
				d.failf(path, "%s: %w", y.Label, err)
			}
		}
	}
}
