package analysis

import (
	"nines/analysis/internal/availability"
	"nines/analysis/internal/downtime"
	"nines/analysis/internal/flaws"
	"nines/analysis/internal/handover"
	"nines/analysis/internal/loss"
	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/analysis/internal/redundancy"
	"nines/analysis/internal/roles"
	"nines/analysis/internal/speed"
	"nines/analysis/internal/tolerance"
	"nines/analysis/internal/validity"
	"nines/analysis/internal/verdict"
)

// This file names the parts of a [Summary] for code outside this directory tree. Code inside it imports the
// internal packages.

// Numbers with missing values.
type (
	// MS is a time in milliseconds, as a float64. It is +Inf for an operation that never succeeded, and NaN for a
	// missing value.
	MS = number.MS
	// A Range is an estimate with its 95% confidence interval.
	Range = number.Range
)

// The recorded data of a trial.
type (
	// Counts counts operations by outcome. Its main fields are:
	//   - Due: all scheduled operations.
	//   - OK, Good: those that succeeded, and those that did so within the deadline.
	//   - Rejected, Unknown: those that failed without effect, and those that may have taken effect.
	//   - Dropped: those that were never sent.
	Counts = record.Counts
	// Input is the recorded data of one trial. Its main fields are:
	//   - Facts: the [nines/results.Facts] of the trial. Set at least Nodes, Rate, Duration and Deadline.
	//   - Samples: one [nines/bench.Sample] for each operation, in any order.
	//   - Txns: one [nines/bench.TxnRecord] for each transaction.
	//   - Faults: one [nines/bench.Interval] for each injected fault.
	//   - Events: each [nines/bench.Event] of the nodes, such as a change of leader.
	Input = record.Input
	// Thinning controls how much of a long trial is kept in memory.
	Thinning = record.Thinning
	// Thinned describes how a long trial was sampled.
	Thinned = record.Thinned
	// Responses describes the responses to the successful requests.
	Responses = record.Responses
)

// Latency, throughput and cost.
type (
	// Servers is the resource usage of all nodes' processes.
	Servers = speed.Servers
	// Quantiles holds the exact latency percentiles of N operations. Its main fields are:
	//   - N: the number of operations.
	//   - P50, P90, P95, P99, P999, P9999, Max: the percentiles, as [MS]. A failed operation counts as +Inf.
	//   - Mean: the mean over the successful operations.
	//   - Successful: the Quantiles of the successful operations alone, or nil if all succeeded.
	Quantiles = speed.Quantiles
	// Steady describes the baseline before the first fault, with which episodes are compared.
	Steady = speed.Steady
	// A Bin is one slice of the timeline.
	Bin = speed.Bin
	// Latency is the latency of one group of operations.
	Latency = speed.Latency
	// RegionLatency is the latency of the clients in one region.
	RegionLatency = speed.RegionLatency
	// Independent is the effective number of independent operations behind a percentile.
	Independent = speed.Independent
	// Heat is a heat map of the operations by due time and response time.
	Heat = speed.Heat
	// PerOp is the cost of one successful request.
	PerOp = speed.PerOp
	// Under describes how the load was served before the first fault, or during one fault.
	Under = speed.Under
)

// The share of the requests that were served.
type (
	// KindOut is the availability of one kind of operation, for the workload and for the probes.
	KindOut = availability.KindOut
	// A Share is the availability of a subset of the operations.
	Share = availability.Share
	// Windows holds the [Worst] window of each length.
	Windows = availability.Windows
	// Worst is the worst window of one length.
	Worst = availability.Worst
	// An Alert is one burn-rate rule, evaluated against one SLO.
	Alert = availability.Alert
	// A Survival describes the service that remained under one fault.
	Survival = tolerance.Survival
)

// Outages, and the episode of each fault.
type (
	// An Episode describes one fault from injection to recovery. Its main fields are:
	//   - Fault, Nodes: the fault as the scenario wrote it, and the nodes that it hit.
	//   - NA, Error: why the fault is not supported, or why its injection or healing failed.
	//   - Start, HealFrom, End: when the injection began, and when the healing began and ended, as [MS].
	//   - Out, OutWrites, OutReads: the [Stretches] in which no request, no write or no read succeeded.
	//   - Detect: the time until another node was elected leader.
	//   - Censored: whether the episode ended before the system had recovered.
	//   - Requests, Latency: the [Counts] and [Quantiles] of the load during the fault, or nil.
	//   - Writes: the lost [Writes], or nil unless the probes wrote each key once.
	Episode = downtime.Episode
	// Outages summarizes the periods without service. Its main fields are:
	//   - Measured: whether outages could be measured, which usually takes probes. Check it first.
	//   - Count, Total, Max: the number of outages, and their total and greatest length as [MS].
	//   - Resolution: the precision of a length, which is usually one probe period.
	//   - List: each [Outage].
	Outages = downtime.Outages
	// An Outage is one period without service. Its main fields are:
	//   - Start, Length: when it began and how long it lasted, as [MS].
	//   - Censored: whether it was only partly observed, so that Length is a lower bound.
	//   - Lower, Upper: the bounds of the true length, unless it is censored. Both are 0 if unknown.
	Outage = downtime.Outage
	// An Ending classifies how a service came through a fault.
	Ending = downtime.Ending
	// NodeOut holds the outages that the clients of one node saw.
	NodeOut = downtime.NodeOut
	// ShardOut holds the outages of one shard.
	ShardOut = downtime.ShardOut
	// LabelOut holds the outages of one label of a request log, such as a URL.
	LabelOut = downtime.LabelOut
	// An ErrorTime is the total length of the periods in which requests failed.
	ErrorTime = downtime.ErrorTime
	// InDoubt summarizes the transactions whose outcome a prepared participant did not know.
	InDoubt = downtime.InDoubt
	// Watchers describes the watchers of a trial.
	Watchers = downtime.Watchers
	// Stretches is the downtime of one kind in one fault injection. Its main fields are:
	//   - Count, Total: the number of outages, and their total length as [MS].
	//   - Censored: whether Total is only a lower bound.
	Stretches = downtime.Stretches
)

// Values of [Ending], from best to worst.
const (
	Unharmed  = downtime.Unharmed
	Degraded  = downtime.Degraded
	Recovered = downtime.Recovered
)

// The roles of the nodes over time.
type (
	// NodeRoles is the timeline of a node's role over the measured period, from its events and the fault log.
	NodeRoles = roles.NodeRoles
	// A RoleSpan is a period in which a node's role did not change.
	RoleSpan = roles.RoleSpan
	// NodeVersions lists the releases that a node ran.
	NodeVersions = roles.NodeVersions
	// ReplicaLag has each replica's lag over the measured period.
	ReplicaLag = redundancy.Lag
	// Holders describes the changes of a lock's holder.
	Holders = handover.Holders
	// A Belief is a period in which a contender believed that it held the lock.
	Belief = handover.Belief
)

// The roles in a [RoleSpan].
const (
	RoleLeads    = roles.RoleLeads
	RoleFollows  = roles.RoleFollows
	RoleNoLeader = roles.RoleNoLeader
	RoleUp       = roles.RoleUp
	RoleDown     = roles.RoleDown
)

// Lost writes.
type (
	// Writes counts lost writes. Its main fields are:
	//   - Acknowledged: the writes that succeeded.
	//   - Lost: those of them that were proven to be missing afterwards.
	//   - Unread: those whose fate is unknown. If there are any, Lost is only a lower bound.
	Writes = loss.Writes
	// A FailoverLoss counts the writes that one failover of an existing cluster lost.
	FailoverLoss = loss.FailoverLoss
	// Messages describes the deliveries of a trial or an episode.
	Messages = loss.Messages
)

// The consistency checks.
type (
	// A Verdict is the result of a consistency check.
	Verdict = verdict.Verdict
	// A Check is the result of one consistency check of the history. Its main fields are:
	//   - Name: the property, such as linearizable, durable or agreement.
	//   - Verdict, Why: the [Verdict] and its reason.
	//   - Anomaly, Witness: the name of a violation, and the operations that prove it.
	//   - Waiver, Observed: why the system does not guarantee the property, and what the check found anyway.
	Check = verdict.Check
	// Stale summarizes the staleness of the reads.
	Stale = verdict.Stale
)

// The values of [Verdict], and values of [Check].Anomaly.
const (
	AnomalyNotConverged  = verdict.AnomalyNotConverged
	AnomalyNeverCameBack = verdict.AnomalyNeverCameBack
	VerdictOK            = verdict.VerdictOK
	VerdictIllegal       = verdict.VerdictIllegal
	VerdictUnknown       = verdict.VerdictUnknown
	VerdictNA            = verdict.VerdictNA
)

// A Gate is one validity check: a test of the measurement, not of the system. Its main fields are:
//   - Name: the check, such as [GateLag].
//   - Pass, Warn: whether it passed, and whether it did so with a warning.
//   - Saw, Do: what was observed, and the remedy.
type Gate = validity.Gate

// Names of validity checks.
const (
	GateAgents     = validity.GateAgents
	GateElection   = validity.GateElection
	GateQueues     = validity.GateQueues
	GateFinished   = validity.GateFinished
	GateAccounting = validity.GateAccounting
	GateEnough     = validity.GateEnough
	GateSent       = validity.GateSent
	GateSteady     = validity.GateSteady
	GateProbes     = validity.GateProbes
	GateCorrect    = validity.GateCorrect
	GateLag        = validity.GateLag
	GateBusy       = validity.GateBusy
	GatePauses     = validity.GatePauses
	GateNoise      = validity.GateNoise
	GateArrivals   = validity.GateArrivals
)

// What a validity check can affect.
type (
	// An Impact says that validity checks which failed or warned could have changed a group of metrics, and by how
	// much.
	Impact = flaws.Impact
)
