package recordtest

import (
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"nines/analysis/internal/record"
	"nines/bench"
	"nines/results"
)

// Offered returns a 10 s trial with a fault from 4 s to 6 s, and one write at each due time. A write
// takes 1 ms, counted from the end of the stall if it is due during one.
func Offered(dues []time.Duration, stalls ...record.Period) record.Input {
	in := record.Input{Facts: Facts(10 * time.Second), Samples: make([]bench.Sample, 0, len(dues))}
	for i, due := range dues {
		in.Samples = append(in.Samples, bench.Sample{
			Due: due, Sent: due, Done: DoneAt(due, msec, stalls...), Session: 1, Key: uint64(i), Arg: uint64(i) + 1,
			Kind: bench.Write, Outcome: bench.OK, Class: bench.Main,
		})
	}
	in.Faults = []bench.Interval{{Fault: "f", Start: 4 * time.Second, HealFrom: 6 * time.Second, End: 6100 * msec, Evidence: "e"}}
	return in
}

// ReadBack replaces a history's final reads with reads of every key that was certainly written.
func ReadBack(samples []bench.Sample) []bench.Sample {
	out := make([]bench.Sample, 0, 2*len(samples))
	var end time.Duration
	for _, s := range samples {
		if s.Class != bench.Final {
			out = append(out, s)
			end = max(end, s.Done)
		}
	}
	for i, s := range out {
		if s.Outcome == bench.OK {
			out = append(out, bench.Sample{
				Due: end + 1, Sent: end + 1, Done: end + 2, Session: 1<<40 + uint64(i),
				Key: s.Key, Result: s.Arg, Kind: bench.Read, Outcome: bench.OK, Class: bench.Final,
			})
		}
	}
	return out
}

func agreeing() []results.Final {
	s := bench.Status{Up: true, Applied: 9, Digest: 7}
	return []results.Final{{Node: "n1", Status: s}, {Node: "n2", Status: s}}
}

// StallTrial returns a trial in which both nodes respond within 1 ms, except during a stall of 80 ms.
// The second half of the stall is a fault with evidence.
func StallTrial() record.Input {
	stall := record.Period{From: 5003 * msec, To: 5083 * msec}
	in := record.Input{Facts: Facts(10 * time.Second)}
	in.Samples = ReadBack(slices.Concat(
		Writes(bench.Main, 0, 0, msec, -time.Second, 10*time.Second, msec, stall),
		Writes(bench.Probe, 0, 0, 10*msec, -time.Second, 10*time.Second, msec, stall),
		Writes(bench.Probe, 1, 5*msec, 10*msec, -time.Second, 10*time.Second, msec, stall)))
	in.Facts.Offered = 10_000
	in.Facts.Statuses = agreeing()
	in.Facts.CPU = 12 * time.Second
	in.Facts.Cost = bench.Cost{Messages: 24_000, Bytes: 2_400_000, Syncs: 6000}
	in.Faults = []bench.Interval{{Fault: "stall", Start: 5 * time.Second, Injected: 5 * time.Second,
		HealFrom: 6 * time.Second, End: 6 * time.Second, Evidence: "told so", Nodes: []string{"n1"}}}
	in.Events = []bench.Event{
		{At: -2 * time.Second, Node: "n1", Kind: bench.EventLeader, Term: 1},
		{At: 5050 * msec, Node: "n2", Kind: bench.EventLeader, Term: 2}}
	return in
}

// UncheckedTrial is [StallTrial] without final reads, whose only guarantee is that the replicas agree. It is for
// tests that do not look at consistency, and is faster to analyze.
func UncheckedTrial() record.Input {
	in := StallTrial()
	in.Facts.Guarantees.Reads, in.Facts.Guarantees.Durability = "unchecked", "none"
	in.Samples = slices.DeleteFunc(in.Samples, func(s bench.Sample) bool { return s.Class == bench.Final })
	return in
}

// FailoverTrial lasts 40 s, and has a fault at 5 s that stops the service for the given time.
func FailoverTrial(outage time.Duration) record.Input {
	const end = 40 * time.Second
	down := record.Period{From: 5225 * msec, To: 5225*msec + outage}
	in := UncheckedTrial()
	in.Facts.Duration, in.Facts.Abandon, in.Facts.Offered = end, time.Minute, uint64(end/(2*msec))
	in.Samples = slices.Concat(
		Writes(bench.Main, 0, 0, 2*msec, -time.Second, end, msec, down),
		Writes(bench.Probe, 0, 0, 10*msec, -time.Second, end, msec, down),
		Writes(bench.Probe, 1, 5*msec, 10*msec, -time.Second, end, msec, down))
	return in
}

// StallGenerator holds back the requests of the first 20 ms of every 250 ms in [from, to).
func StallGenerator(in record.Input, from, to time.Duration) record.Input {
	for i := range in.Samples {
		s := &in.Samples[i]
		if phase := s.Due % (250 * msec); s.Class != bench.Final && s.Due >= from && s.Due < to && phase < 20*msec {
			s.Sent += 20*msec - phase
			s.Done = max(s.Done, s.Sent+msec)
		}
	}
	return in
}

// Sharing marks a trial as one that shared the machine with two others.
func Sharing(in record.Input) record.Input {
	in.Facts.Shared = &results.Sharing{Trials: []string{"a-1", "b-1"}, Peak: 2}
	return in
}

// SettlingTrial returns a load of 1000 op/s from -2 s to 10 s, with the first fault at 5 s. took gives
// each operation's latency by due time, and 10% noise is added.
func SettlingTrial(took func(due time.Duration) time.Duration) record.Input {
	in := record.Input{Facts: Facts(10 * time.Second)}
	in.Facts.Warmup = 2 * time.Second
	r := rand.New(rand.NewPCG(3, 4))
	for i, due := range Every(msec, -2*time.Second, 10*time.Second) {
		done := due + time.Duration(float64(took(due))*(0.95+0.1*r.Float64()))
		in.Samples = append(in.Samples, bench.Sample{Due: due, Sent: due, Done: done, Class: bench.Main, Outcome: bench.OK, Kind: bench.Write, Arg: uint64(i + 1)})
	}
	in.Faults = []bench.Interval{{Fault: "f", Start: 5 * time.Second, HealFrom: 6 * time.Second, End: 6 * time.Second, Evidence: "e"}}
	return in
}

// SlowUntil returns the latency of a system that takes 40 ms at first, and 2 ms from a given time on.
func SlowUntil(until time.Duration) func(due time.Duration) time.Duration {
	return func(due time.Duration) time.Duration {
		if due < until {
			return 40 * msec
		}
		return 2 * msec
	}
}

// EverSlower is the latency of a system that never settles.
func EverSlower(due time.Duration) time.Duration {
	return time.Duration(float64(msec) * math.Exp((due+2*time.Second).Seconds()/2))
}

// ThirtyEpisodes returns a trial with 30 injections of a 2 s fault, 5 s apart, starting at 4.003 s.
// Injection k stalls the service for 500 + 50k ms, after which n2 becomes leader in term k + 2. The load
// is 1000 op/s. Three nodes are probed in turn, 100 times per second each.
func ThirtyEpisodes() record.Input {
	const n = 30
	start := func(k int) time.Duration { return 4003*msec + time.Duration(k)*5*time.Second }
	stall := func(k int) time.Duration { return 500*msec + time.Duration(k)*50*msec }
	var stalls []record.Period
	for k := range n {
		stalls = append(stalls, record.Period{From: start(k), To: start(k) + stall(k)})
	}
	length := start(n-1) + 5*time.Second
	in := Offered(Every(msec, 0, length), stalls...)
	in.Facts = Facts(length)
	in.Facts.Guarantees.Reads = "unchecked" // saves the time of the linearizability check
	in.Faults = nil
	in.Events = []bench.Event{{At: -time.Second, Node: "n1", Kind: bench.EventLeader, Term: 1}}
	for k := range n {
		in.Faults = append(in.Faults, bench.Interval{
			Fault: "f", Nodes: []string{"n1"}, Start: start(k), Injected: start(k), HealFrom: start(k) + 2*time.Second,
			End: start(k) + 2*time.Second, Recovered: start(k) + 3*time.Second, Evidence: "e",
		})
		successor := []string{"n2", "n1"}[k%2]
		in.Events = append(in.Events, bench.Event{At: start(k) + stall(k), Node: successor, Kind: bench.EventLeader, Term: uint64(k) + 2})
	}
	in.Facts.Probe = 10 * msec
	for node := range 3 {
		for i, due := range Every(10*msec, time.Duration(node)*10*msec/3, length) {
			in.Samples = append(in.Samples, bench.Sample{
				Due: due, Sent: due, Done: DoneAt(due, msec, stalls...), Session: uint64(2 + node), Key: uint64(1_000_000 + node), Arg: uint64(i + 1),
				Node: uint16(node), Kind: bench.Write, Outcome: bench.OK, Class: bench.Probe,
			})
		}
	}
	return in
}

// Edges returns trials that are edge cases.
func Edges() map[string]record.Input {
	fault := []bench.Interval{{Fault: "f", Start: 5 * time.Second, HealFrom: 6 * time.Second, End: 6 * time.Second}}
	trial := func(change func(*record.Input)) record.Input {
		in := StallTrial()
		change(&in)
		return in
	}
	outcome := func(o bench.Outcome) func(*record.Input) {
		return func(in *record.Input) {
			for i := range in.Samples {
				s := &in.Samples[i]
				s.Outcome = o
				if o == bench.Dropped {
					s.Sent, s.Done = bench.Never, bench.Never
				}
			}
		}
	}
	return map[string]record.Input{
		"no samples":        {Facts: Facts(10 * time.Second), Faults: fault},
		"nothing at all":    {},
		"one sample":        {Facts: Facts(time.Second), Samples: Writes(bench.Main, 0, 0, time.Second, 0, time.Second, msec)},
		"one probe":         {Facts: Facts(time.Second), Samples: Writes(bench.Probe, 0, 0, time.Second, 0, time.Second, msec)},
		"as it should be":   trial(func(*record.Input) {}),
		"all rejected":      trial(outcome(bench.Rejected)),
		"all unknown":       trial(outcome(bench.Unknown)),
		"all dropped":       trial(outcome(bench.Dropped)),
		"not healed":        trial(func(in *record.Input) { in.Faults[0].HealFrom, in.Faults[0].End, in.Faults[0].Evidence = 0, 0, "" }),
		"fault at the base": trial(func(in *record.Input) { in.Faults[0].Start = 0 }),
		"fault after it":    trial(func(in *record.Input) { in.Faults[0].Start = 11 * time.Second }),
		"n/a":               trial(func(in *record.Input) { in.Faults[0].NA = "one node" }),
		"failed":            trial(func(in *record.Input) { in.Facts.Failure = "panic" }),
	}
}
