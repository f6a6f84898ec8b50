package scenario

import (
	"slices"
	"time"

	"nines/bench/internal/earlyend"
)

// schema returns the codec for a scenario file, bound to s. Fields are read, written and documented in the order of
// their declarations.
func schema(s *Scenario, cat *Catalog) codec {
	return section(slices.Concat(headFields(s, cat), clusterFields(s, cat), trialFields(s, cat), evaluationFields(s))...)
}

// headFields say what a scenario is, and what it tests.
func headFields(s *Scenario, cat *Catalog) []field {
	return []field{{
		name:      "name",
		about:     "Name of the run, used for the results directory and the report.",
		codec:     label(&s.Name),
		byDefault: described("the file name"),
		fixed:     true,
	}, {
		name:      "description",
		about:     "A summary of the scenario, shown in the report.",
		codec:     text(&s.Description),
		byDefault: noDefault(),
		fixed:     true,
	}, {
		name:      "family",
		about:     "The group that a built-in scenario belongs to. `nines run FAMILY` runs the whole group.",
		codec:     unlessZero(&s.Family, label(&s.Family)),
		byDefault: noDefault(),
		fixed:     true,
	}, {
		name: "case",
		about: "A name for a cell of the matrix, such as `outage` or `remedy`. Put it first in each entry of `together`. Labels " +
			"then show this name instead of the fields that differ, and a threshold can select it.",
		codec:     unlessZero(&s.Case, label(&s.Case)),
		byDefault: noDefault(),
	}, {
		name: "systems",
		about: "The systems to test. Each item is a name, or a mapping with the name, a label and the system's " +
			"settings.",
		otherNames: "protocol database",
		codec:      listOf(&s.Systems, func(y *System) codec { return systemCodec(y, cat) }),
		required:   true,
		fixed:      true,
	}, {
		name: "application",
		about: "Your HTTP service. It runs in front of each system, in the sandbox or in a Compose project. The workload goes through it, while the probes " +
			"go to the system. Faults can target it as `app` or `app1`. See [the guide](../guides/test-your-application.md).",
		otherNames: "app",
		codec:      optional(&s.Application, applicationCodec),
	}, {
		name:       "compose",
		about:      "A Compose project that has the system's nodes. Each trial runs a private copy of it. See [the guide](../guides/compose.md).",
		otherNames: "docker docker_compose",
		codec:      optional(&s.Compose, composeCodec),
	}}
}

// trialFields say how long and how often the systems run, and under which load and faults.
func trialFields(s *Scenario, cat *Catalog) []field {
	return []field{{
		name:       "duration",
		about:      "Length of the measured period. With `episodes` it is an upper limit.",
		otherNames: "runtime length",
		codec:      duration(&s.Duration, time.Millisecond),
		byDefault:  is(&s.Duration, 20*time.Second).or("long enough for all episodes, or for one ramp, burst or wave of the load"),
	}, {
		name:      "warmup",
		about:     "Time under load before the measured period.",
		codec:     duration(&s.Warmup, 0),
		byDefault: is(&s.Warmup, 2*time.Second),
	}, {
		name:       "repeat",
		about:      "Number of trials per system. A confidence interval needs 6. Use 10 or more to compare systems.",
		otherNames: "trials runs repetitions iterations",
		codec:      count(&s.Repeat, bounds{1, 10_000}),
		byDefault:  is(&s.Repeat, 1),
		fixed:      true,
	}, {
		name:      "restart_invalid",
		about:     "Rerun a trial once if it is invalid before its first fault.",
		codec:     unlessZero(&s.RestartInvalid, onOff(&s.RestartInvalid)),
		byDefault: is(&s.RestartInvalid, false),
	}, {
		name: "seed",
		about: "Seed for arrivals, operations and faults. All systems get the same sequence. Repeat k uses seed + k " +
			"- 1.",
		codec:     count(&s.Seed, atLeast(0)),
		byDefault: is(&s.Seed, 1),
		fixed:     true,
	}, {
		name:  "load",
		about: "The offered load.",
		codec: section(loadFields(s)...),
	}, {
		name:  "workload",
		about: "The operations and their keys.",
		codec: section(workloadFields(&s.Workload, cat)...),
	}, {
		name:  "probes",
		about: "Requests sent to each node at a constant rate, to measure downtime.",
		codec: section(probeFields(s)...),
	}, {
		name:       "faults",
		about:      "The fault schedule.",
		otherNames: "chaos nemesis failures",
		codec:      listOf(&s.Faults, step),
	}, {
		name: "settle",
		about: "How long to wait for a leader at the start, and for the replicas to converge at the end. A real " +
			"server gets at least twice its own failure detection timeout to converge. A restarted server may " +
			"take this long to respond, and at least a minute.",
		codec:     duration(&s.Settle, time.Millisecond),
		byDefault: is(&s.Settle, 30*time.Second),
	}}
}

// evaluationFields say how the results are evaluated, and over which combinations of values.
func evaluationFields(s *Scenario) []field {
	return []field{{
		name:  "slo",
		about: "The availability SLO.",
		codec: section(sloFields(&s.SLO)...),
	}, {
		name:  "reported",
		about: "Published results, which the report shows next to the measured ones.",
		codec: unless(func() bool { return len(s.Reported) == 0 }, listOf(&s.Reported, reported)),
	}, {
		name: "thresholds",
		about: "Conditions that must hold in every trial and fault injection, such as `write_downtime < 5s`. A " +
			"breach exits with code 1. See `nines list metrics`.",
		otherNames: "assertions checks p99",
		codec:      thresholds(&s.Thresholds),
		fixed:      true,
	}, {
		name: "regression",
		about: "Makes the scenario a regression test, like those that `nines explore` writes. `nines run` then " +
			"exits with 1 if any trial has a [finding](../guides/find-faults.md#read-a-finding), and with 0 even " +
			"if the trials are not valid measurements. All repeats use the same seed.",
		codec: unlessZero(&s.Regression, section(regressionFields(&s.Regression)...)),
	}, {
		name: "matrix",
		about: "Run every combination of these values. Keys are field paths, such as `load.rate` or " +
			"`faults[0].for`. `together` lists fields that vary in step.",
		codec:     matrix(&s.Matrix),
		byDefault: noDefault(),
		fixed:     true,
	}}
}

func probeFields(s *Scenario) []field {
	p := &s.Probes
	return []field{{
		name: "rate",
		about: "Probe requests per node per second. 0 turns probes off. A system file can lower the default, and " +
			"the rate of a built-in scenario.",
		codec:     frequency(&p.Rate, bounds{0, maxRate}),
		byDefault: is(&p.Rate, 100).or("100 in total on an existing cluster, or `15` with an application"),
	}, {
		name:      "once",
		about:     "Write a new key with every probe, so that lost writes can be counted.",
		codec:     unless(func() bool { return !p.Once && s.Application == nil }, onOff(&p.Once)),
		byDefault: is(&p.Once, false).or("`on` with an application"),
	}}
}

func sloFields(o *SLO) []field {
	return []field{{
		name:       "target",
		about:      "A time bucket is available if at least this fraction of its operations met `load.deadline`.",
		otherNames: "availability",
		codec:      share(&o.Target, 0.000001),
		byDefault:  is(&o.Target, 0.95),
	}, {
		name:      "bin",
		about:     "Width of a time bucket.",
		codec:     duration(&o.Bin, time.Millisecond),
		byDefault: is(&o.Bin, 100*time.Millisecond),
	}}
}

func regressionFields(r *Regression) []field {
	return []field{{
		name:      "progress_timeout",
		about:     "How long a healthy majority may acknowledge no write.",
		codec:     unlessZero(&r.ProgressTimeout, duration(&r.ProgressTimeout, time.Millisecond)),
		byDefault: zeroMeans(&r.ProgressTimeout, earlyend.DefaultProgressTimeout),
	}, {
		name:      "safety_only",
		about:     "Ignore liveness findings.",
		codec:     unlessZero(&r.SafetyOnly, onOff(&r.SafetyOnly)),
		byDefault: is(&r.SafetyOnly, false),
	}, {
		name: "linger",
		about: "Lets a trial end early, this long after it has shown " +
			"progress. A trial does not end early with episodes or load agents. If the seed fixes the history, " +
			"only a flood of messages ends it. With this field, the cost of the workload is not measured " +
			"separately.",
		codec:     unlessZero(&r.Linger, duration(&r.Linger, time.Millisecond)),
		byDefault: noDefault(),
	}}
}
