package scenario

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"nines/testbed/support/golden"
)

// A scenario's overrides recreate it from any scenario with the same systems.
func TestSetsMakeTheScenario(t *testing.T) {
	for _, name := range []string{"quickstart", "3-region", "storm"} {
		file, data, err := Open(name)
		if err != nil {
			t.Fatal(err)
		}
		s, err := Parse(file, data, builtinCatalog())
		if err != nil {
			t.Fatal(err)
		}
		sets, err := s.Sets()
		if err != nil {
			t.Fatal(err)
		}
		again, err := Parse("again.yaml", []byte("systems: [single]"), builtinCatalog(), sets...)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if !reflect.DeepEqual(s, again) {
			t.Errorf("%s: the overrides make another scenario:\n%+v\n%+v", name, s, again)
		}
		for _, want := range []string{"links", "load.rate", "timing.election", "faults[0]"} {
			if !slices.ContainsFunc(sets, func(s Set) bool { return s.Path == want && s.Value != "" }) {
				t.Errorf("%s: no %s in %v", name, want, sets)
			}
		}
	}
}

// An override can index a list whose single item was written without brackets.
func TestSetWithoutBrackets(t *testing.T) {
	messages := golden.Open(t)
	s, err := Parse("f.yaml", []byte("systems: etcdraft\nfaults: {at: 1s, for: 1s, fault: kill(all)}"), fakeCatalog(),
		Set{"systems[0].prevote", "false"}, Set{"systems[1]", "single"}, Set{"faults[0].for", "2s"})
	if err != nil || s.Systems[0].Settings["prevote"] != "false" || len(s.Systems) != 2 || s.Faults[0].For != 2*time.Second {
		t.Errorf("%+v, %v", s, err)
	}
	_, err = Parse("f.yaml", []byte("systems: single"), fakeCatalog(), Set{"systems", "etcdraft, single"})
	golden.Error(t, messages, "a list", err, "systems[0]")
}

func TestSetSelectsSystemsByLabel(t *testing.T) {
	const tuned = "{system: etcdraft, label: tuned, prevote: false}"
	for _, c := range []struct{ file, set, want string }{
		{"[single, " + tuned + "]", "[tuned]", tuned},
		{"[single, " + tuned + "]", "[tuned, etcdraft]", "[" + tuned + ", etcdraft]"},
		{tuned, "tuned", tuned},
		{"[{system: etcdraft, label: single}]", "[single]", "single"},
	} {
		got, err := Parse("f.yaml", []byte("systems: "+c.file), fakeCatalog(), Set{"systems", c.set})
		if err != nil {
			t.Fatalf("%s of %s: %v", c.set, c.file, err)
		}
		want, err := Parse("f.yaml", []byte("systems: "+c.want), fakeCatalog())
		if err != nil {
			t.Fatal(err)
		}
		if !reflect.DeepEqual(got.Systems, want.Systems) {
			t.Errorf("%s of %s: %+v, want %+v", c.set, c.file, got.Systems, want.Systems)
		}
	}
}
