package analysis

import (
	"nines/analysis/internal/availability"
	"nines/analysis/internal/downtime"
	"nines/analysis/internal/impact"
	"nines/analysis/internal/loss"
	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/analysis/internal/roles"
	"nines/analysis/internal/speed"
	"nines/analysis/internal/tolerance"
	"nines/analysis/internal/validity"
	"nines/analysis/internal/verdict"
)

// Numbers with missing values.
type (
	MS    = number.MS
	Range = number.Range
)

// The recorded data of a trial.
type (
	Counts   = record.Counts
	Input    = record.Input
	Thinning = record.Thinning
	Thinned  = record.Thinned
)

// The usual width of a bin of the timeline, and the defaults of [Thinning].
const (
	TimelineBin   = record.TimelineBin
	DefaultWhole  = record.DefaultWhole
	DefaultLoad   = record.DefaultLoad
	DefaultChecks = record.DefaultChecks
)

// Latency, throughput and cost.
type (
	Servers     = speed.Servers
	PerOp       = speed.PerOp
	Heat        = speed.Heat
	HeatColumn  = speed.HeatColumn
	Independent = speed.Independent
	Quantiles   = speed.Quantiles
	Point       = speed.Point
	Under       = speed.Under
	Served      = speed.Served
	Latency     = speed.Latency
	Steady      = speed.Steady
	Bin         = speed.Bin
)

// The share of the requests that were served.
type (
	Alert   = availability.Alert
	Firing  = availability.Firing
	KindOut = availability.KindOut
	Windows = availability.Windows
	Worst   = availability.Worst
	Share   = availability.Share
)

// Outages, and the episode of each fault.
type (
	Episode   = downtime.Episode
	Window    = downtime.Window
	EpNode    = downtime.EpNode
	EpKind    = downtime.EpKind
	Failover  = downtime.Failover
	Phase     = downtime.Phase
	InDoubt   = downtime.InDoubt
	LabelOut  = downtime.LabelOut
	Lasting   = downtime.Lasting
	Outages   = downtime.Outages
	Outage    = downtime.Outage
	Ending    = downtime.Ending
	Outcome   = downtime.Outcome
	NodeOut   = downtime.NodeOut
	Stretches = downtime.Stretches
	Reach     = downtime.Reach
)

// The values of [Ending], from best to worst.
const (
	Unharmed      = downtime.Unharmed
	OnHealing     = downtime.OnHealing
	Recovered     = downtime.Recovered
	OnAndOff      = downtime.OnAndOff
	UntilHealed   = downtime.UntilHealed
	BeyondHealing = downtime.BeyondHealing
	Livelock      = downtime.Livelock
)

// The roles of the nodes over time.
type (
	NodeRoles = roles.NodeRoles
	RoleSpan  = roles.RoleSpan
	RoleCut   = roles.RoleCut
	NodeRole  = roles.NodeRole
)

// The values of [NodeRole].
const (
	RoleLeads    = roles.RoleLeads
	RoleFollows  = roles.RoleFollows
	RoleNoLeader = roles.RoleNoLeader
	RoleUp       = roles.RoleUp
	RoleDown     = roles.RoleDown
)

// The service that remained under each fault.
type (
	Survival = tolerance.Survival
	Side     = tolerance.Side
	Service  = tolerance.Service
)

// Lost writes and messages.
type (
	FailoverLoss = loss.FailoverLoss
	Messages     = loss.Messages
	Writes       = loss.Writes
)

// The consistency checks.
type (
	ReadAnomalies = verdict.ReadAnomalies
	Verdict       = verdict.Verdict
	Check         = verdict.Check
	Picture       = verdict.Picture
	Witness       = verdict.Witness
	Isolation     = verdict.Isolation
	Stale         = verdict.Stale
)

// The values of [Verdict], of [Check].Anomaly, and of the [Witness].Class that is not an operation.
const (
	Participant              = verdict.Participant
	AnomalyLostWrite         = verdict.AnomalyLostWrite
	AnomalyStaleRead         = verdict.AnomalyStaleRead
	AnomalyRolledBack        = verdict.AnomalyRolledBack
	AnomalyUnwritten         = verdict.AnomalyUnwritten
	AnomalyDiverged          = verdict.AnomalyDiverged
	AnomalyNotConverged      = verdict.AnomalyNotConverged
	AnomalyNeverCameBack     = verdict.AnomalyNeverCameBack
	VerdictOK                = verdict.VerdictOK
	VerdictIllegal           = verdict.VerdictIllegal
	VerdictUnknown           = verdict.VerdictUnknown
	VerdictNA                = verdict.VerdictNA
	AnomalyLostMessage       = verdict.AnomalyLostMessage
	AnomalyUnexpectedMessage = verdict.AnomalyUnexpectedMessage
)

// A Gate is one validity check: a test of the measurement, not of the system.
type Gate = validity.Gate

// The names of validity checks.
const (
	GateAgents      = validity.GateAgents
	GateEpisodes    = validity.GateEpisodes
	GateInterrupted = validity.GateInterrupted
	GateElection    = validity.GateElection
	GateQueues      = validity.GateQueues
	GateFinished    = validity.GateFinished
	GateAccounting  = validity.GateAccounting
	GateEnough      = validity.GateEnough
	GateSent        = validity.GateSent
	GateSteady      = validity.GateSteady
	GateProbes      = validity.GateProbes
	GateIndependent = validity.GateIndependent
	GateCorrect     = validity.GateCorrect
	GateLag         = validity.GateLag
	GateBusy        = validity.GateBusy
	GatePauses      = validity.GatePauses
	GateNoise       = validity.GateNoise
	GateArrivals    = validity.GateArrivals
)

// What a validity check can affect.
type (
	MetricGroup = impact.MetricGroup
	Impact      = impact.Impact
)
