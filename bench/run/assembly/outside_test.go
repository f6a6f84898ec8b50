package assembly

import (
	"strings"
	"testing"

	"nines/adapters/protocol/raft"
	"nines/adapters/protocol/twopcraft"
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

// Reports take the conditions of a run from its scenario, so a binary that lacks the system must be able to read that.
func TestScenariosAreRecalledWithoutTheirSystem(t *testing.T) {
	builtin, err := scenario.List()
	if err != nil {
		t.Fatal(err)
	}
	texts := map[string][]byte{"ninth node": []byte("{leader: n9, faults: [{at: 1s, for: 1s, fault: kill(n9)}]}")}
	for _, b := range builtin {
		if _, texts[b.Name], err = scenario.Open(b.Name); err != nil {
			t.Fatal(err)
		}
	}
	recalled := 0
	for _, declaration := range []system.System{raft.System(), twopcraft.System()} {
		declaration.Name = "mine"
		outside, err := Declare("nines-mine", []system.System{declaration})
		if err != nil {
			t.Fatal(err)
		}
		for name, text := range texts {
			s, err := scenario.Parse("test", text, Catalog(outside...), scenario.Set{Path: "systems", Value: "[mine]"})
			if err != nil { // it is for other systems
				continue
			}
			recorded, err := s.YAML()
			if err == nil {
				_, err = scenario.Recall(name, recorded, Catalog())
			}
			if recalled++; err != nil {
				t.Error(err)
			}
		}
	}
	if recalled < len(texts) {
		t.Errorf("only %d of twice %d scenarios suit the systems", recalled, len(texts))
	}
}
