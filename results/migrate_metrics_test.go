package results

import "testing"

func TestMigrateThresholds(t *testing.T) {
	for stored, want := range map[string]string{
		"median(out(a)) < 90% of median(out(b))":       "median(full_downtime(a)) < 90% of median(full_downtime(b))",
		"out_slo(a) > median( out_slo(b))":             "slo_outage(a) > median( slo_outage(b))",
		"writes_lost = 0":                              "lost_writes = 0",
		" out_ms<5s":                                   " full_downtime_ms<5s",
		"median(out_slo(a)) <= out_writes(b) + 10%":    "median(slo_outage(a)) <= write_downtime(b) + 10%",
		"out(out) > 90% of out(fault=cut(a -> out))":   "full_downtime(out) > 90% of full_downtime(fault=cut(a -> out))",
		"partial_outage(system=partial) < baseline":    "partial_outage(system=partial) < baseline",
		"out(system=outcome-cache) < 1s":               "full_downtime(system=outcome-cache) < 1s",
		"outcome = out until healed or out on healing": "outcome = out until healed or out on healing",
	} {
		if got := MigrateThresholds([]string{stored})[0]; got != want {
			t.Errorf("%q became %q, want %q", stored, got, want)
		}
	}
}
