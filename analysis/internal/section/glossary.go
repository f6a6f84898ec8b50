package section

import (
	"fmt"

	"nines/analysis/internal/metric"
	"nines/internal/humanize"
	"nines/results"
)

// A Term is a glossary entry. Its ID is unique and can be used as an HTML anchor.
type Term struct{ ID, Name, Definition string }

// MetricTerm is the glossary entry of a metric.
func MetricTerm(m metric.Metric) Term {
	definition := humanize.Sentence(m.Definition)
	switch m.Better {
	case results.Less:
		definition += " Lower is better."
	case results.More:
		definition += " Higher is better."
	}
	return Term{string(m.ID), fmt.Sprintf("%s (%s)", humanize.Capitalized(m.Label), m.ID), definition}
}

// A Concept is a glossary entry that is not a metric.
type Concept int

// The concepts, in the order of the glossary.
const (
	OpenLoop Concept = iota
	ResponseTime
	Deadline
	Probes
	Outage
	Availability
	Episode
	Censored
	Confidence
	Roles
	Consistency
	Dependencies
	Validity
	InDoubt
	BurnRate
	FaultTolerance
	Knee
	VirtualTime
	NinesPerYear
)

var concepts = [...]Term{
	OpenLoop:       {"open-loop", "Open loop", "Requests are sent on a schedule that does not wait for the system, which avoids coordinated omission. A request that was late, failed or was never sent still counts. In a closed loop, each client waits for a response before it sends the next request."},
	ResponseTime:   {"response-time", "Latency, response time and service time", "Latency and response time run from a request's scheduled send time to its success; service time runs from when it was actually sent. Tables show the latency of successful requests, beside the error rate. Charts and the response_ columns of summary.csv cover all requests, and treat a failed request as infinitely slow."},
	Deadline:       {"deadline", "Deadline (latency SLO)", "A request is good, or within the SLO, if it succeeds within the deadline of its scheduled send time. Goodput and the success ratio count only those requests."},
	Probes:         {"probes", "Probes", "Small requests that are sent to each node at a fixed rate, apart from the workload. Downtime is measured from them, with a resolution of one probe period, or two for reads or writes alone. It also includes the periods in which none of the workload's requests succeeded."},
	Outage:         {"outage", "Full outage", "A period in which no successful response to a probe arrived from any node, or in which every probe that was sent failed. It must be longer than three probe periods, and than three times the service's ordinary pause. The same goes for the workload's requests, if enough were sent to nodes that served their probes. This is what a recovery time objective (RTO) is compared with. In a sharded system it is the outage of the worst shard."},
	Availability:   {"availability", "Availability", "One minus the downtime divided by the measured period, both summed over a system's trials. It describes the run's schedule of faults, not a year. Without an outage it is shown as over the value that the upper bound of the downtime would give. A run without probes shows only its good requests."},
	Episode:        {"episode", "Episode", "One injection of a fault. It lasts until the next fault or the end of the trial, and its times count from the start of the injection."},
	Censored:       {"censored", "Censored value", "An outage that had not ended when its fault was healed, or when the next fault or the end of the trial came, is a lower bound, marked ≥. The exception is a fault of fixed duration that leaves no majority, from which no system can recover. It stays in every statistic as a lower bound."},
	Confidence:     {"confidence", "Confidence intervals and significance", "Values are medians over trials or episodes; counts are totals, and error rates are pooled. The 95% confidence interval of a median comes from order statistics and needs 6 samples. A system is marked as the best only if a Mann-Whitney test separates it from every competitor at p ≤ 0.05, adjusted for all comparisons in the summary (Westfall and Young)."},
	Roles:          {"roles", "Node roles", "A node's role as the node itself reports it, so two nodes can be leader at once. A node is isolated if faults left it no link with a majority of the nodes, and partly isolated if they cut some of its links or one direction."},
	Consistency:    {"consistency", "Consistency checks (verdict)", "nines checks each history against the guarantees that the system declares. The verdict in summary.csv is ok if every check passed, illegal for a violation, unknown if a check was inconclusive, and n/a if there was no guarantee to check. An inconclusive check is not a pass."},
	Dependencies:   {"dependencies", "Dependency cycle", "What transactions read and wrote shows which must precede which: write-write (ww), write-read (wr) and read-write (rw) dependencies, session order and real-time order. If these form a cycle, no serial order explains the history (Adya, MIT 1999; Elle, VLDB 2020)."},
	Validity:       {"validity", "Validity checks (gates)", "Tests of the measurement, not of the system: the load generator kept its schedule, every request is accounted for, each fault took effect, the baseline was healthy and there are enough samples. A trial that fails one is invalid, but only the values that the check could have changed by more than 10% are marked. A check that warns has passed."},
	InDoubt:        {"in-doubt", "In doubt", "A participant in atomic commit is in doubt when it has prepared a transaction and does not know its outcome, so the keys stay locked. It is counted once it lasts a heartbeat interval."},
	BurnRate:       {"burn-rate", "Burn-rate alerts", "The multi-window, multi-burn-rate rules of the Site Reliability Workbook (2018), chapter 5. Their windows of 1 h, 6 h and 3 days are scaled by one factor, so that the longest is the measured period."},
	FaultTolerance: {"fault-tolerance", "Fault tolerance", "For each number of killed nodes and each two-way network partition: whether clients could still read and write, compared with what the protocol guarantees."},
	Knee:           {"knee", "Knee (maximum sustainable throughput)", "The highest request rate at which the p99 response time meets the SLO and the backlog does not grow. Its range covers the rates at which some trials held and others did not, and allows for the CPU time that other processes took."},
	VirtualTime:    {"virtual-time", "Virtual time (modelled)", "A simulation in which the network, fsyncs and timeouts take the configured times and CPU time is free unless the scenario models it. It shows the protocol's timing and message cost. Without that model, throughput equals the offered load and says nothing about capacity."},
	NinesPerYear:   {"nines-per-year", "Nines per year", "The mean downtime of each class of fault, multiplied by how often it happens and summed; the nines are -log₁₀(downtime / year). The confidence interval comes from the spread of the measured outages. The worst case assumes high fault rates, and that outages which the tests could have missed last until the repair. The built-in rates come from the literature (nines list rates); nines project accepts your own."},
}

// Term is the concept's glossary entry.
func (c Concept) Term() Term { return concepts[c] }

// Concepts lists the concepts. Their definitions use the deadline and the probe period of the given
// trial, which may be nil.
func Concepts(f *results.Facts) []Term {
	all := concepts
	switch {
	case f == nil || f.Deadline == 0:
	case f.Elsewhere != nil && f.Elsewhere.Log != nil && f.Elsewhere.Log.DefaultDeadline:
		all[Deadline].Definition += fmt.Sprintf(" None was named for this log, so the default of %s applies.", duration(f.Deadline))
	case f.Elsewhere != nil && f.Elsewhere.Log != nil:
		all[Deadline].Definition += fmt.Sprintf(" For this log the deadline is %s.", duration(f.Deadline))
	default:
		all[Deadline].Definition += fmt.Sprintf(" In this run the deadline is %s, and clients time out after %s.", duration(f.Deadline), duration(f.Abandon))
	}
	if f != nil && results.KindOf(f).OutagesFromWorkload() {
		all[Outage].Definition = "A period in which requests failed or stalled, and none succeeded. This history has no probes, so the spacing of its requests limits the resolution, and a period in which nothing was sent is unobserved, not an outage."
	}
	if f != nil && f.Probe > 0 {
		all[Probes].Definition += fmt.Sprintf(" In this run each node is probed every %s.", duration(f.Probe))
	}
	return all[:]
}
