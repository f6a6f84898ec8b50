package chaos

import "time"

// clockKinds are the clock faults. skew and strobe do not affect a node that uses only timers, and drift
// does not affect one whose timers are independent of the injected clock.
var clockKinds = []kind{
	{
		Name: "skew", Needs: CanSkew, Usage: []string{"skew(T, 200ms)", "skew(T, -200ms)"}, Example: "skew(leader, 200ms)",
		Does:    "Shift the clock forward or back. After a backward shift, the protocol sees time stand still until the clock catches up",
		Params:  []Param{{"200ms", "clock offset", "any duration except 0s"}},
		measure: offset,
		inject:  skewClocks,
		search: Search{
			Weight: 1, Role: RoleClock | RoleSustained,
			Args: func(r *Draw) string { return joinArgs(r.One(), r.Pick("", "-")+r.Around(0.1, 10).String()) },
		},
	},
	{
		Name: "strobe", Needs: CanSkew, Usage: []string{"strobe(T, 200ms, 50ms)"}, Example: "strobe(leader, 200ms, 50ms)",
		Does: "Jump the clock forward and back repeatedly",
		Params: []Param{
			{"200ms", "size of each jump", "more than 0s"},
			{"50ms", "time between jumps", "at least 1ms"},
		},
		measure:  offsetAndPeriod,
		interval: func(a amount) time.Duration { return a.every },
		inject:   strobeClocks,
		search: Search{
			Weight: 1, Role: RoleClock,
			Args: func(r *Draw) string { return joinArgs(r.One(), r.Around(0.1, 10), r.Period()) },
		},
	},
	{
		Name: "drift", Needs: CanDrift, Usage: []string{"drift(T, +20%)", "drift(T, -20%)"}, Example: "drift(leader, -20%)",
		Does:    "Run the clock faster or slower. This affects heartbeats, timeouts and leases. Healing restores the rate, and the accumulated offset remains",
		Params:  []Param{{"-20%", "change in clock rate", "-90% to +900%, except 0%"}},
		measure: driftRate,
		inject:  driftClocks,
		search: Search{
			Weight: 1, Role: RoleClock | RoleSustained,
			Args: func(r *Draw) string { return joinArgs(r.One(), r.Pick("-80%", "-30%", "+50%", "+400%")) },
		},
	},
}
