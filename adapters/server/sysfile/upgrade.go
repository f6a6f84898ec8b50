package sysfile

import (
	"maps"
	"reflect"
	"slices"

	"nines/adapters/host"
)

// RestartApplies reports whether a restart of the nodes gives a setting a new value. That is so if the setting
// changes their files or processes, and the client does not use it.
func (f *File) RestartApplies(settings map[string]string, name, value string, nodes int) bool {
	client := *f
	client.Guarantees = nil
	client.Client.Driver = Command{} // it receives all settings, whether or not it uses them
	if slices.Contains(client.ClientSettings(), name) {
		return false
	}
	changed := maps.Clone(settings)
	changed[name] = value
	return !reflect.DeepEqual(f.restarted(settings, nodes), f.restarted(changed, nodes))
}

// restarted returns the processes of all nodes, without the parts that only a first start uses.
func (f *File) restarted(settings map[string]string, nodes int) (all []host.Process) {
	for _, v := range f.sampleValues(settings, nodes) {
		processes, _ := f.layout(v, nil) // Validate reports the error
		for _, p := range processes {
			if p.Init {
				p = host.Process{Files: p.Files}
			}
			p.Bootstrap = nil
			p.Reads = nil
			all = append(all, p)
		}
	}
	return all
}
