package sliceset

import (
	"fmt"
	"strings"
	"testing"

	"nines/bench/run/assembly"
	"nines/bench/scenario"
)

func TestSlicesMayHaveDifferentCheckouts(t *testing.T) {
	type checkout struct{ workdir, binary string }
	long := "/" + strings.Repeat("long/", 30)
	for _, c := range []struct {
		one, other checkout
		refusal    string
	}{
		{checkout{"/ci/ws", "/ci/ws/v1/etcd"}, checkout{"/ci/a, b@2", "/ci/a, b@2/v1/etcd"}, ""},
		{checkout{"/ci/ws/test", "/ci/ws/etcd"}, checkout{"/ci/ws@2/test", "/ci/ws@2/etcd"}, ""},
		{checkout{"/opt", "/opt/etcd"}, checkout{"/ci/ws", "/opt/etcd"}, ""},
		{checkout{"/ci/ws", "/ci/ws/v1/etcd"}, checkout{"/ci/ws@2", "/ci/ws@2/v2/etcd"}, "systems[0].upgrade-to is /ci/ws/v1/etcd against /ci/ws@2/v2/etcd"},
		{checkout{"/ci/ws", "/ci/ws/etcd"}, checkout{"/ci/ws", "/ci/ws@2/etcd"}, "/ci/ws@2/etcd"},
		{checkout{"/ci", long + "v1/etcd"}, checkout{"/ci", long + "v2/etcd"}, `long/v2/etcd"`},
	} {
		var digests []string
		for _, dirs := range [][]string{{"one", "other"}, {"other", "one"}} {
			set := &Set{Inputs: []Input{{Dir: dirs[0]}, {Dir: dirs[1]}}}
			err := set.Require("scenarios", func(in Input) ([]Property, error) {
				at := map[string]checkout{"one": c.one, "other": c.other}[in.Dir]
				text := fmt.Sprintf("systems: [{system: etcd, upgrade-to: %q}]\nduration: 5s\nload: {rate: 10}\n", at.binary)
				s, err := scenario.Recall("s.yaml", []byte(text), assembly.Catalog())
				if err != nil {
					t.Fatal(err)
				}
				return ScenarioProperties(s, at.workdir)
			})
			if (err == nil) != (c.refusal == "") || err != nil && dirs[0] == "one" && !strings.Contains(err.Error(), c.refusal) {
				t.Errorf("%v and %v: got %v, want %q", c.one, c.other, err, c.refusal)
			}
			digests = append(digests, set.digest())
		}
		if c.one.binary != c.other.binary && digests[0] != digests[1] {
			t.Errorf("%v and %v: the identity of the set depends on its first slice", c.one, c.other)
		}
	}
}
