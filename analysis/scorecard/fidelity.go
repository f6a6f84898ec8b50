package scorecard

// A Mismatch is a fault under which a simulated system differs from a real server on the same library.
type Mismatch struct {
	Adapter, Fault string
	Real           string // what the real server did instead
}

// Mismatches lists the rows that differ in the table of simulated against real values in docs/protocols.md. A test of
// testbed/publish compares it with the published results.
func Mismatches() []Mismatch {
	return []Mismatch{
		{"etcdraft", "loss(leader, 10%)", "had a longer outage at 10% packet loss"},
		{"hashiraft", "stop(leader)", "failed over as after a crash when its leader stopped"},
	}
}
