package scenario

// Guarantees are the properties that the user declares for a system. An empty field was not given, and
// "none" turns a guarantee off.
type Guarantees struct {
	Reads       string
	Durability  string
	Isolation   string
	Convergence string
	Writes      string
}

// guarantees is the codec for a system's guarantees. It writes only those that were given.
func guarantees(g *Guarantees) codec {
	level := func(name string, value *string, levels ...string) field {
		c := oneOf(value, name+" guarantee", append(levels, "none")...)
		return field{name, unlessZero(value, c)}
	}
	return unlessZero(g, section(
		level("reads", &g.Reads, "linearizable", "committed"),
		level("writes", &g.Writes, "linearizable"),
		level("durability", &g.Durability, "corruption", "power-loss", "crash"),
		level("isolation", &g.Isolation, "strict-serializable", "serializable", "snapshot-isolation", "read-committed"),
		level("convergence", &g.Convergence, "eventual"),
	))
}
