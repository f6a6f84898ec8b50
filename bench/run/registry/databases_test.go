package registry_test

import (
	"testing"

	"nines/bench/run/registry"
	"nines/results"
)

func TestDatabaseGuaranteesFollowSettings(t *testing.T) {
	type settings = map[string]string
	for _, c := range []struct {
		system       string
		settings     settings
		linearizable bool
		survives     results.DurabilityLevel
	}{
		{"mongodb", nil, false, results.DurableOnPowerLoss},
		{"mongodb", settings{"read_concern": "linearizable"}, true, results.DurableOnPowerLoss},
		{"mongodb", settings{"read_concern": "linearizable", "write_concern": "1"}, false, results.DurableNever},
		{"mongodb", settings{"endpoints": "127.0.0.1:1"}, false, results.DurableNever},
		{"galera", nil, false, results.DurableOnPowerLoss},
		{"galera", settings{"wsrep_sync_wait": "1"}, true, results.DurableOnPowerLoss},
		{"galera", settings{"wsrep_sync_wait": "2"}, false, results.DurableOnPowerLoss},
		{"mysql", nil, false, results.DurableOnPowerLoss},
		{"mysql", settings{"consistency": "BEFORE"}, true, results.DurableOnPowerLoss},
		{"mysql", settings{"consistency": "BEFORE", "reads": "primary"}, true, results.DurableOnPowerLoss},
		{"mysql", settings{"consistency": "BEFORE", "reads": "any"}, false, results.DurableOnPowerLoss},
		{"mysql", settings{"consistency": "AFTER"}, false, results.DurableOnPowerLoss},
		{"mysql", settings{"endpoints": "127.0.0.1:1"}, false, results.DurableNever},
		{"mariadb", settings{"endpoints": "127.0.0.1:1"}, false, results.DurableNever},
	} {
		s, err := registry.Lookup(c.system)
		if err != nil {
			t.Fatal(err)
		}
		p, err := s.Prepare(s.Effective(c.settings))
		if g := p.Guarantees; err != nil || g.Linearizable() != c.linearizable || g.Survives != c.survives {
			t.Errorf("%s with %v: %+v, %v", c.system, c.settings, g, err)
		}
	}
}
