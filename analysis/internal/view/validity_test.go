package view

import (
	"slices"
	"testing"

	"nines/analysis"
)

// late makes a trial's load generator late enough to move an outage by 40 ms.
func late(all []analysis.Summary, pass bool) []analysis.Summary {
	s := &all[0]
	s.Valid, s.Gates = pass, []analysis.Gate{{Name: analysis.GateLag, Pass: pass, Warn: pass, Scoped: true}}
	s.Episodes[0].Impacts = []analysis.Impact{{Checks: []string{analysis.GateLag}, Metrics: "downtime", Error: 40}}
	return all
}

func TestValidityIsPerValue(t *testing.T) {
	for _, c := range []struct {
		name     string
		downtime float64
		pass     bool
		status   Status
		kinds    []Kind
		affects  bool
	}{
		{"failed, long outage", 30_000, false, Valid, []Kind{CheckFailed}, false},
		{"failed, short outage", 40, false, Invalid, []Kind{CheckFailed}, true},
		{"warned, long outage", 30_000, true, Valid, nil, false},
		{"warned, short outage", 40, true, Valid, []Kind{CheckWarned}, true},
	} {
		all := late(trials("a", c.downtime), c.pass)
		v := downtimeOf(all)
		var kinds []Kind
		affects := false
		for _, f := range Of(all).Findings([]Value{v}) {
			kinds, affects = append(kinds, f.Kind), affects || slices.ContainsFunc(v.Validity.Reasons, f.Covers)
		}
		if v.Validity.Status != c.status || !slices.Equal(kinds, c.kinds) || affects != c.affects {
			t.Errorf("%s: status %v, findings %v, affects the value: %v", c.name, v.Validity.Status, kinds, affects)
		}
	}
}

func TestVoidEpisodeIsAlwaysReported(t *testing.T) {
	all := late(trials("a", 1000), true)
	all[0].Episodes[0].Impacts[0] = analysis.Impact{Checks: []string{analysis.GateLag}, Metrics: "all"}
	if found := Of(all).Findings(nil); len(found) != 1 || found[0].Kind != CheckWarned {
		t.Errorf("findings: %+v", found)
	}
}
