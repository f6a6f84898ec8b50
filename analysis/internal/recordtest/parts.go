package recordtest

import (
	"fmt"
	"slices"
	"time"

	"nines/analysis/internal/record"
	"nines/bench"
	"nines/results"
)

// A Failover is a period of a trial with one fault, which begins 4 s into it and lasts for 3 s. It hits the leader
// n1, which n2 replaces until a second after the fault.
type Failover struct {
	Length  time.Duration // whole seconds, at least 9
	Outage  time.Duration // at most 3 s
	Service time.Duration // the latency outside the outage
	Refuses bool          // requests fail during the outage, instead of waiting for its end
}

// Failovers returns a trial of two nodes in which the failovers follow each other on one cluster. The workload has a
// request every 5 ms, and every fourth is a read.
func Failovers(all ...Failover) record.Input { return failoversAfter(0, all...) }

// failoverDelay is when the fault of a [Failover] begins.
const failoverDelay = 4002 * msec

// failoversAfter is like [Failovers], but the load runs for a further time before the first.
func failoversAfter(leadIn time.Duration, all ...Failover) record.Input {
	in := record.Input{Facts: Facts(0)}
	in.Facts.Guarantees.Reads, in.Facts.Guarantees.Durability = "unchecked", "none"
	in.Facts.Statuses = agreeing()
	in.Facts.SLOBin, in.Facts.SLOTarget = time.Second, 0.99
	in.Events = []bench.Event{{At: -time.Second, Node: "n1", Kind: bench.EventLeader, Term: 1}}
	for k, f := range all {
		begin := in.Facts.Duration
		in.Facts.Duration += leadIn + f.Length
		start := begin + leadIn + failoverDelay
		leadIn = 0
		healed := start + 3*time.Second
		outage := record.Period{From: start, To: start + f.Outage}
		in.Faults = append(in.Faults, bench.Interval{
			Fault: "f", Nodes: []string{"n1"}, Evidence: "e",
			Start: start, Injected: start, HealFrom: healed, End: healed, Recovered: healed + time.Second,
		})
		term := uint64(2*k + 2)
		in.Events = append(in.Events,
			bench.Event{At: outage.To, Node: "n2", Kind: bench.EventLeader, Term: term},
			bench.Event{At: healed + time.Second, Node: "n1", Kind: bench.EventLeader, Term: term + 1})
		load := Writes(bench.Main, 0, 0, 5*msec, begin, in.Facts.Duration, f.Service, outage)
		for i := 0; i < len(load); i += 4 {
			load[i].Kind, load[i].Arg = bench.Read, 0
		}
		in.Facts.Offered += uint64(len(load))
		requests := slices.Concat(load,
			Writes(bench.Probe, 0, 0, ProbePeriod, begin, in.Facts.Duration, f.Service, outage),
			Writes(bench.Probe, 1, ProbePeriod/2, ProbePeriod, begin, in.Facts.Duration, f.Service, outage))
		for i := range requests {
			if s := &requests[i]; f.Refuses && within([]record.Period{outage}, s.Due) {
				s.Outcome, s.Done = bench.Rejected, s.Due+f.Service
			}
		}
		in.Samples = append(in.Samples, requests...)
	}
	return in
}

// InParts returns the trial of [Failovers] with a part for each failover. Each later part begins with a lead-in of 6 s.
func InParts(repeat int, all ...Failover) (parts []record.Input) {
	for k, f := range all {
		in := failoversAfter(time.Duration(min(k, 1))*6*time.Second, f)
		in.Facts.Repeat = repeat
		in.Facts.Trial = results.PartName(fmt.Sprint("x-", repeat), k+1)
		in.Facts.Episodes = &results.Episodes{Planned: len(all), Part: k + 1, First: k, Left: len(all) - k - 1, Delay: failoverDelay}
		parts = append(parts, in)
	}
	return parts
}
