package assembly

import (
	"strings"
	"testing"

	"nines/adapters/raft"
	"nines/adapters/system"
	"nines/bench/scenario"
)

func declareRaftAs(name string) (Outside, error) {
	s := raft.System()
	s.Name = name
	return Declare("nines-mine", []system.System{s})
}

func TestUnusableNamesAreRefused(t *testing.T) {
	for _, name := range []string{"", "raft", "etcd", "broken-quorum", "a b", "../a", "a.yaml", "a,b", strings.Repeat("a", 101)} {
		if _, err := declareRaftAs(name); err == nil || !strings.Contains(err.Error(), "System.Name") {
			t.Errorf("%q: %v", name, err)
		}
	}
}

func TestRecordedOutsideSystem(t *testing.T) {
	outside, err := declareRaftAs("mine")
	if err != nil {
		t.Fatal(err)
	}
	const text = "{systems: [{system: mine, prevote: true}, {system: mine, label: other, reads: local}], workload: {name: bank}}"
	s, err := scenario.Parse("test", []byte(text), Catalog(outside...))
	if err != nil {
		t.Fatal(err)
	}
	recorded, err := s.YAML()
	if err != nil {
		t.Fatal(err)
	}
	if s, err = scenario.Parse("test", recorded, Catalog(OutsideOf(s)...)); err != nil {
		t.Fatal(err)
	}
	if _, err := Specify(List(s)[0]); err != nil {
		t.Error(err)
	}

	// A built-in system of a later release may have the same name, but is another system.
	for _, name := range []string{"mine", "paxos"} {
		recorded := strings.ReplaceAll(string(recorded), "system: mine", "system: "+name)
		s, err := scenario.Recall("test", []byte(recorded), Catalog())
		if err != nil {
			t.Fatal(err)
		}
		if again, _ := s.YAML(); string(again) != recorded {
			t.Errorf("without the system, the scenario is\n%s\nwant\n%s", again, recorded)
		}
		_, parseErr := scenario.Parse("test", []byte(recorded), Catalog())
		_, runErr := Specify(List(s)[0])
		for _, err := range []error{parseErr, runErr, CheckDeclared(s)} {
			if err == nil || !strings.Contains(err.Error(), "lacks the system "+name+", which another binary named nines-mine") {
				t.Errorf("%s: %v", name, err)
			}
		}
	}
}
