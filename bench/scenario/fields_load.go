package scenario

import (
	"time"

	"nines/bench"
	"nines/results"
)

// maxRate exceeds what any load generator can do.
const maxRate = 100_000_000

func loadFields(s *Scenario) []field {
	l := &s.Load
	deriveMaxInFlight := func() bool {
		if l.Arrivals == Closed || l.ofKnee() { // a closed loop has no such limit, and Scenario.For derives it from a knee
			return false
		}
		l.MaxInFlight = l.defaultMaxInFlight(s.Duration)
		return true
	}
	return []field{{
		name:      "arrivals",
		about:     "Arrival process. `constant` and `poisson` are open loop, and `closed` is closed loop.",
		codec:     arrivals(&l.Arrivals),
		byDefault: is(&l.Arrivals, Poisson),
	}, {
		name:       "rate",
		about:      "Operations per second in open loop, or a percentage of each system's knee, such as `60% of knee`.",
		otherNames: "qps rps tps throughput",
		codec:      unless(func() bool { return len(l.Schedule) > 0 }, rateIn(&l.Rate, &l.OfKnee)),
		byDefault:  is(&l.Rate, 2000).or("`0` on an existing cluster, or `50` with an application"),
	}, {
		name:  "ramp",
		about: "Change the rate linearly. Use at most one of `ramp`, `burst`, `diurnal` and `schedule`.",
		codec: optional(&l.Ramp, ramp),
	}, {
		name:  "burst",
		about: "Multiply the rate at the end of every period.",
		codec: optional(&l.Burst, burst),
	}, {
		name:  "diurnal",
		about: "Vary the rate as a sine wave.",
		codec: optional(&l.Diurnal, diurnal),
	}, {
		name:  "schedule",
		about: "Set the rate in steps, instead of `load.rate`.",
		codec: unless(func() bool { return len(l.Schedule) == 0 }, listOf(&l.Schedule, change)),
	}, {
		name: "knee",
		about: "Maximum sustainable throughput of each system by label, for rates such as `60% of knee`. `nines " +
			"saturate` writes it to knee.yaml.",
		codec:     knees(&l.Knee),
		byDefault: noDefault(),
	}, {
		name:       "sessions",
		about:      "Number of concurrent clients. Required for `closed` arrivals, and not allowed otherwise.",
		otherNames: "clients concurrency connections threads workers vus",
		codec:      count(&l.Sessions, atLeast(0)),
		byDefault:  is(&l.Sessions, 0).called("none"),
	}, {
		name:      "max_in_flight",
		about:     "Maximum number of operations in flight in open loop. Further operations are dropped and counted.",
		codec:     unless(func() bool { return l.MaxInFlight == 0 && l.ofKnee() }, count(&l.MaxInFlight, atLeast(0))),
		byDefault: is(&l.MaxInFlight, 0).derivedBy(deriveMaxInFlight).called("peak rate × `load.abandon`"),
	}, {
		name:       "deadline",
		about:      "Latency SLO. An operation is good if it succeeds within this time of its scheduled send time.",
		otherNames: "latency_slo",
		codec:      duration(&l.Deadline, time.Microsecond),
		byDefault:  is(&l.Deadline, 100*time.Millisecond).or("`1s` with an application"),
	}, {
		name:       "abandon",
		about:      "Client timeout, counted from the scheduled send time.",
		otherNames: "timeout client_timeout request_timeout",
		codec:      duration(&l.Abandon, time.Microsecond),
		byDefault:  is(&l.Abandon, 10*time.Second).or("long enough for the deadline and all attempts of `load.policy`"),
		condition:  true,
	}, {
		name:      "policy",
		about:     "Client-side load balancing, retries and hedging. See `nines list policies`.",
		codec:     text(&l.Policy),
		byDefault: is(&l.Policy, results.DefaultPolicy),
		condition: true,
	}, {
		name: "forward",
		about: "Whether followers forward requests to the leader. If off, they reject them with a leader hint. The " +
			"preload, the probes and the final reads follow the hint, and the workload follows `load.policy`.",
		codec:     onOff(&l.Forward),
		byDefault: is(&l.Forward, true),
		condition: true,
	}, {
		name: "agents",
		about: "Number of separate load generator processes, for real servers. With 0, the trial's process " +
			"generates the load.",
		codec:     unlessZero(&l.Agents, count(&l.Agents, bounds{0, bench.MostAgents})),
		byDefault: is(&l.Agents, 0),
	}}
}

func ramp(r *Ramp) codec {
	return section([]field{{
		name:     "to",
		about:    "The final rate.",
		codec:    rate(&r.To),
		required: true,
	}, {
		name:      "over",
		about:     "How long the ramp takes.",
		codec:     duration(&r.Over, time.Millisecond),
		byDefault: described("`duration`"),
	}}...)
}

func burst(b *bench.Burst) codec {
	return section([]field{{
		name:     "times",
		about:    "The factor during a burst.",
		codec:    number(&b.Times, bounds{0, 1000}),
		required: true,
	}, {
		name:     "every",
		about:    "The period.",
		codec:    duration(&b.Every, minPeriod),
		required: true,
	}, {
		name:     "for",
		about:    "Length of each burst, shorter than the period.",
		codec:    duration(&b.For, time.Millisecond),
		required: true,
	}}...)
}

func diurnal(d *bench.Diurnal) codec {
	return section([]field{{
		name:     "amplitude",
		about:    "Amplitude, as a fraction of `load.rate`.",
		codec:    share(&d.Amplitude, 0),
		required: true,
	}, {
		name:     "period",
		about:    "Period of the wave.",
		codec:    duration(&d.Period, minPeriod),
		required: true,
	}}...)
}

func change(c *Change) codec {
	return section([]field{{
		name:     "at",
		about:    "Start of the step, from the start of the measured period. The first is `0s`.",
		codec:    duration(&c.At, 0),
		required: true,
	}, {
		name:     "rate",
		about:    "The rate from then on.",
		codec:    rate(&c.Rate),
		required: true,
	}}...)
}
