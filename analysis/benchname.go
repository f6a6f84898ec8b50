package analysis

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"nines/results"
)

// BenchName is the name of a trial in bench.txt.
// It has a key for everything that can differ between trials, including matrix axes, so that
// benchstat can use any of them for rows or columns. Axes over nodes or faults map to the keys that are
// always present.
func BenchName(s *Summary) []results.Setting {
	f := &s.Facts
	var axes []string
	name := []results.Setting{{}, {Key: "nodes", Value: strconv.Itoa(len(f.Nodes))}, {Key: "workload", Value: f.Workload}}
	faults := results.Setting{Key: "fault", Value: faultNames(s.Episodes)}
	for _, v := range f.Variant {
		axes = append(axes, v.Name)
		if v.Name != "nodes" && v.Name != faults.Key {
			name = append(name, results.Setting{Key: v.Name, Value: v.Value})
		}
	}
	name[0] = results.Setting{Key: "system", Value: LabelWithout(f, axes...)}
	return append(name, faults)
}

// faultNames lists the distinct faults that were injected, in order.
func faultNames(episodes []Episode) string {
	var names []string
	for _, e := range episodes {
		if e.NA == "" && !slices.Contains(names, e.Fault) {
			names = append(names, e.Fault)
		}
	}
	return cmp.Or(strings.Join(names, "+"), "none")
}
