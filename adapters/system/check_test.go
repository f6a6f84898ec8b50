package system_test

import (
	"strings"
	"testing"

	"nines/adapters/system"
	"nines/docs/example/mirror"
)

func TestWrongFieldIsNamed(t *testing.T) {
	configure := func(change func(*system.System)) func(*system.System, map[string]string) error {
		return func(s *system.System, _ map[string]string) error {
			change(s)
			return nil
		}
	}
	nothing := configure(func(*system.System) {})
	for field, s := range map[string]system.System{
		"Open":                 {Configure: configure(func(s *system.System) { s.Open = nil })},
		"Sharded":              {Configure: configure(func(s *system.System) { s.Sharded = true })},
		"Configure":            {Settings: []system.Setting{{Name: "a"}}},
		"Settings[0].Name":     {Settings: []system.Setting{{Name: "endpoints"}}, Configure: nothing},
		"Settings[1].Name":     {Settings: []system.Setting{{Name: "a"}, {Name: "a"}}, Configure: nothing},
		"Library.Defaults":     {Library: system.Library{Defaults: map[string]string{"a": "1"}}},
		"Nodes is -1":          {Nodes: -1},
		"Nodes is 4":           {Nodes: 4, Sharded: true, Replicas: 3},
		"Resizable":            {Resizable: true},
		"Replicas":             {Replicas: 3},
		"Owner":                {Owner: func(uint64, int) int { return 0 }},
		"Quorum has":           {Quorum: system.Quorum{Serve: -2}},
		"Quorum applies":       {Sharded: true, Quorum: system.Quorum{Serve: 2}},
		"Guarantees.Reads":     {Guarantees: system.Guarantees{Reads: "linearisable"}},
		"Guarantees.Isolation": {Guarantees: system.Guarantees{Isolation: "snapshot"}},
		"Guarantees.Survives":  {Guarantees: system.Guarantees{Survives: "fire"}},
		"Elections.Ratio":      {Elections: system.Elections{Ratio: -1}},
		"Failpoints":           {Failpoints: []string{"prepare"}},
	} {
		s.Name, s.Open = "mine", mirror.Open
		if _, err := s.With(nil); err == nil || !strings.Contains(err.Error(), "System."+field) {
			t.Errorf("got %v, want an error about System.%s", err, field)
		}
	}
}
