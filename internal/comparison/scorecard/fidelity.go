package scorecard

// A Mismatch is a fault under which a simulated system differs from a real server on the same library.
type Mismatch struct {
	Adapter, Fault string
	Real           string // what the real server did instead
}

// Mismatches lists the rows that differ in the table of simulated against real values in docs/protocols.md. A test of
// internal/test/publish compares it with the published results.
func Mismatches() []Mismatch {
	return []Mismatch{
		{"etcdraft", "loss(leader, 10%)", "had about twice the outage at 10% packet loss"},
		{"hashiraft", "slow-sync(leader, 200ms)", "replaced a leader with slow fsyncs"},
		{"hashiraft", "stop(leader)", "failed over as after a crash when its leader stopped"},
	}
}
