// Package scorecard has the types that nines scorecard and its report share: the results of the steps
// that measured each system, and the content of scorecard.json.
//
// This package is an implementation detail of nines.
package scorecard

import (
	"slices"
	"time"

	"nines/analysis"
	"nines/analysis/rounds"
	"nines/results"
)

// The files in the directory of a scorecard.
const (
	File       = "scorecard.json"
	TablesFile = "scorecard.md"
	SystemsCSV = "scorecard.csv"
	FaultsCSV  = "scorecard-faults.csv"
	RoundsCSV  = "scorecard-rounds.csv"
	SizesCSV   = "scorecard-sizes.csv"
	PageFile   = "scorecard.html"
	RatesFile  = "rates.yaml" // the fault rates of the projection
)

// The faults behind the columns, as the built-in scenarios spell them.
const (
	Crash             = "crash(leader)"
	FollowerCrash     = "crash(follower)"
	Partition         = "isolate(leader)"
	FollowerPartition = "isolate(follower)"
	CoordinatorCrash  = "at(voted, kill(coordinator))"
)

// A Card is the content of scorecard.json. Before the first step, its rows have only their names, kinds and steps.
type Card struct {
	Schema     int              `json:"schema"`
	Incomplete string           `json:"incomplete,omitempty"` // see [Card.Lacks]
	Command    []string         `json:"command"`
	Started    time.Time        `json:"started"`
	Versions   results.Versions `json:"versions"`
	Machine    results.Machine  `json:"machine"`
	Rows       []Row            `json:"systems"`

	Comparisons []*rounds.Comparison `json:"comparisons,omitempty"` // one for each class

	// Slice is set if the directory has only some steps. Its rows then get no values.
	Slice results.Slice `json:"slice,omitzero"`
	// Slices describes that slice, or all that a scorecard was merged from. Machine is then only that of the first.
	Slices []results.SliceRecord `json:"slices,omitempty"`
}

// RowOf returns the index of a system's row, or -1.
func (c *Card) RowOf(system string) int {
	return slices.IndexFunc(c.Rows, func(r Row) bool { return r.System == system })
}

// An Assignment says which slice has a step.
type Assignment struct {
	Slice    int    `json:"slice"`    // from 1
	Scenario string `json:"scenario"` // a digest, which shows whether the slices have planned the same step
	Relative string `json:"relative"` // the same, with paths that start at the working directory
}

// A Class is the systems that get the same workload, disks and links, and so are compared with each other.
type Class struct {
	Commit    bool // commit protocols
	InProcess bool
	// These divide the in-process systems further: the first their faults, and the second their throughput.
	RealTime, OwnFiles bool
}

// String names the class, as a heading does.
func (c Class) String() string {
	if c.RealTime {
		c.RealTime = false
		return c.String() + " in real time"
	}
	switch {
	case c.InProcess && c.Commit:
		return "Commit protocols"
	case c.InProcess:
		return "Consensus protocols"
	case c.Commit:
		return "Sharded servers"
	}
	return "Servers"
}

// A Row is one system.
type Row struct {
	System  string   `json:"system"` // also the name of its directory
	Commit  bool     `json:"commit_protocol"`
	Planned []string `json:"steps,omitempty"` // see [Row.Plans]
	// CostAtHalfLoad means that the messages and fsyncs are those of [LoadStep], instead of [CostStep].
	CostAtHalfLoad bool `json:"cost_at_half_load,omitempty"`

	Split map[string]Assignment `json:"split,omitempty"` // by step, if the scorecard has slices

	Origin     results.Origin `json:"origin,omitempty"`
	Changed    []string       `json:"changed_settings,omitempty"` // as NAME=VALUE
	Qualifiers []string       `json:"qualifiers,omitempty"`       // what the tables show beside its name

	Transport string `json:"transport,omitempty"`          // of the links under faults; empty for a real server's own connections
	Time      string `json:"time,omitempty"`               // virtual or real: the clock of its trials with faults
	Stuck     string `json:"virtual_time_stuck,omitempty"` // why the scorecard left virtual time
	OwnFiles  bool   `json:"own_files,omitempty"`

	Throughput      Value            `json:"max_throughput_ops_s"`
	P50             Value            `json:"half_load_p50_ms"`
	P99             Value            `json:"half_load_p99_ms"`
	Messages        Value            `json:"messages_per_write"`
	Syncs           Value            `json:"fsyncs_per_write"`
	LowRateP50      Value            `json:"low_rate_p50_ms,omitzero"`
	RegionP50       Value            `json:"three_regions_p50_ms,omitzero"`
	AllNodesP99     Value            `json:"all_nodes_p99_ms,omitzero"`
	AllNodesGood    Value            `json:"all_nodes_success_ratio,omitzero"`
	Crash           Value            `json:"crash_write_downtime_ms"`
	Partition       Value            `json:"partition_write_downtime_ms"`
	PartitionErrors Value            `json:"partition_error_rate,omitzero"`
	InDoubt         Value            `json:"coordinator_crash_in_doubt_ms,omitzero"`
	Nines           Value            `json:"nines_per_year"`
	Downtime        Value            `json:"expected_downtime_s_per_year"`
	Faults          []Fault          `json:"faults,omitempty"`
	Verdict         analysis.Verdict `json:"verdict"`
	Expected        bool             `json:"violation_expected,omitempty"` // the protocol is known to be unsafe under that fault
	OverloadedIn    string           `json:"overloaded_in,omitempty"`      // the step whose ordinary load it did not carry

	Exploration *Exploration `json:"explore,omitempty"` // nil until [ExploreStep] has begun

	IdleMessages  Value `json:"idle_messages_per_s,omitzero"`
	IdleSyncs     Value `json:"idle_fsyncs_per_s,omitzero"`
	WriteMessages Value `json:"messages_per_further_write,omitzero"`
	WriteSyncs    Value `json:"fsyncs_per_further_write,omitzero"`
	ReadMessages  Value `json:"messages_per_further_read,omitzero"`
	ReadSyncs     Value `json:"fsyncs_per_further_read,omitzero"`
	ReadP50       Value `json:"low_rate_read_p50_ms,omitzero"`
	RegionReadP50 Value `json:"three_regions_read_p50_ms,omitzero"`

	ConflictP50         Value `json:"conflicts_p50_ms,omitzero"`
	ConflictP99         Value `json:"conflicts_p99_ms,omitzero"`
	HotKeyP50           Value `json:"hot_key_p50_ms,omitzero"`
	HotKeyP99           Value `json:"hot_key_p99_ms,omitzero"`
	HotKeyCrash         Value `json:"hot_key_crash_write_downtime_ms,omitzero"`
	HotKeyFollowerCrash Value `json:"hot_key_follower_crash_write_downtime_ms,omitzero"`
	HotKeyCommits       Value `json:"hot_key_commits_ops_s,omitzero"`
	FewAccountsCommits  Value `json:"few_accounts_commits_ops_s,omitzero"`

	OtherShards              Value `json:"crash_other_shards_write_downtime_ms,omitzero"`
	RedundancyAfterRestart   Value `json:"restart_to_full_redundancy_ms,omitzero"`
	RedundancyAfterPartition Value `json:"reconnection_to_full_redundancy_ms,omitzero"`

	Sizes []Size `json:"sizes,omitempty"`

	// Incomplete is set if a value that the system can supply is missing or cannot be relied on. The
	// values of a trial with a violation are left to the verdict.
	Incomplete bool  `json:"-"`
	Steps      Steps `json:"-"`
}

// Plans reports whether a step is meant to run for the system.
func (r *Row) Plans(step string) bool { return slices.Contains(r.Planned, step) }

// LacksResults reports whether a step has not ended, or has lost its results. The steps must have been read.
func (r *Row) LacksResults(step string) bool {
	if step == ExploreStep {
		return r.Exploration == nil || !r.Exploration.Ended
	}
	s := r.Steps.ByName()[step]
	return s != nil && len(s.Trials) == 0
}

// An Exploration is the result of a search for bugs.
type Exploration struct {
	Command    []string  `json:"command"`
	Trials     int       `json:"trials"`
	Ended      bool      `json:"ended"`
	Conclusive bool      `json:"conclusive"` // most trials reached a verdict
	Findings   []Finding `json:"findings,omitempty"`
}

// A Finding is a broken guarantee, or else a failure of a node or of the recovery.
type Finding struct {
	Title  string `json:"title"`
	Safety bool   `json:"safety"`
	Dir    string `json:"dir"` // below that of the step
}

// A Fault is a system's cell in the table of faults.
type Fault struct {
	Fault      string   `json:"fault"`
	Outage     Value    `json:"slo_outage_ms"`
	Good       Value    `json:"success_ratio"`
	Injections int      `json:"injections"`
	Recovered  int      `json:"recovered"`            // the injections in which it was up when the fault ended
	Slow       int      `json:"slow,omitempty"`       // those of them in which its writes still missed the deadline then
	WorseThan  []string `json:"worse_than,omitempty"` // the systems whose outage is significantly shorter
	NoLeader   bool     `json:"no_leader,omitempty"`  // the fault is aimed at a leader, which the system lacks
	// NeverCaughtUp counts the injections after which a replica never caught up.
	NeverCaughtUp int `json:"never_caught_up,omitempty"`
}

// A Size is a system on some number of nodes, whose CPU time is modeled.
type Size struct {
	Nodes    int   `json:"nodes"`
	Capacity Value `json:"capacity_ops_s"`
	Busiest  Value `json:"busiest_node_utilization"` // at a rate that all systems get
}

// A Value is a cell of the scorecard.
type Value struct {
	Value   *float64 `json:"value"`
	Low     *float64 `json:"low,omitempty"`
	High    *float64 `json:"high,omitempty"`
	AtLeast bool     `json:"at_least,omitempty"` // Value is a lower bound
	Under   float64  `json:"under,omitempty"`    // Value is 0, and the true value is below this
	Missing string   `json:"missing,omitempty"`  // why there is no value
	Mark    string   `json:"mark,omitempty"`     // invalid, inconclusive or violation
}
