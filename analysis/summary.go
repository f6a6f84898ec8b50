// Package analysis computes the metrics of a trial from its recorded operations, faults and events.
//
// [Analyze] turns an [Input] into a [Summary], and [Trial] does the same for a trial's directory. A
// summary has latency, throughput, availability and outages, one [Episode] per injected fault, the
// consistency verdict ([Check]), and the validity checks of the measurement itself ([Gate]). The
// analysis is deterministic: the same files give the same summary.
//
// An operation is due at its scheduled send time, and is good if it succeeds within the deadline from
// then. Times are relative to the base instant, at which the measured period starts.
package analysis

import (
	"encoding/json"
	"fmt"
	"math"
	"strconv"

	"nines/analysis/txn"
	"nines/results"
)

// MS is a time in milliseconds. It is +Inf for an operation that never succeeded, and NaN for a missing
// value.
type MS float64

// MarshalJSON writes +Inf as the string "inf" and NaN as null.
func (m MS) MarshalJSON() ([]byte, error) {
	switch f := float64(m); {
	case math.IsInf(f, 1):
		return []byte(`"inf"`), nil
	case math.IsNaN(f):
		return []byte("null"), nil
	default:
		return strconv.AppendFloat(nil, f, 'f', -1, 64), nil
	}
}

// UnmarshalJSON reads what MarshalJSON writes.
func (m *MS) UnmarshalJSON(b []byte) error {
	switch string(b) {
	case `"inf"`:
		*m = MS(math.Inf(1))
		return nil
	case "null":
		*m = MS(math.NaN())
		return nil
	}
	var f float64
	if err := json.Unmarshal(b, &f); err != nil {
		return fmt.Errorf("a time in milliseconds: %w", err)
	}
	*m = MS(f)
	return nil
}

// A Verdict is the result of a consistency check.
type Verdict string

// The verdicts. Unknown is never a pass.
const (
	VerdictOK      Verdict = "ok"
	VerdictIllegal Verdict = "illegal"
	VerdictUnknown Verdict = "unknown"
	VerdictNA      Verdict = "n/a" // the system does not claim the guarantee; neither a pass nor a failure
)

// Summary holds all results of one trial. It is stored as summary.json.
type Summary struct {
	Schema  int           `json:"schema"`
	By      string        `json:"by,omitempty"` // the binary that computed it: see [Options]
	Facts   results.Facts `json:"facts"`
	Valid   bool          `json:"valid"`
	Gates   []Gate        `json:"gates"`
	Verdict Verdict       `json:"verdict"` // the worst of Checks: illegal, unknown, ok; n/a if all are n/a
	Checks  []Check       `json:"checks"`

	Counts     Counts    `json:"counts"` // Main operations due in the measured period
	Throughput float64   `json:"throughput_ops_s"`
	Goodput    float64   `json:"goodput_ops_s"`
	Response   Quantiles `json:"response"`
	Service    Quantiles `json:"service"`
	Lag        Quantiles `json:"lag"`
	Latency    []Latency `json:"latency"` // split by kind, node and phase

	SuccessRatio         float64 `json:"success_ratio"`
	IntervalAvailability float64 `json:"interval_availability"`
	UserUptime           float64 `json:"user_uptime"`

	// SuccessRange is the success ratio with its confidence interval within the trial. SuccessBy names
	// the method: batch means, block bootstrap, or Clopper and Pearson. It is empty if none applies.
	SuccessRange Range         `json:"success_range"`
	SuccessBy    string        `json:"success_by,omitempty"`
	Steady       Steady        `json:"steady"`      // the baseline before the first fault
	Independent  []Independent `json:"independent"` // effective sample sizes of the percentiles

	Downtime     MS      `json:"downtime_ms"`      // equivalent downtime: (1 - success ratio) × measured period
	DowntimeYear MS      `json:"downtime_year_ms"` // the same, extrapolated to a year
	Windows      Windows `json:"windows"`          // the worst window of each length
	Shares       []Share `json:"availability_by"`  // success ratio by kind, by node, and by node during each fault
	Alerts       []Alert `json:"burn_alerts"`      // burn-rate alerts that an SLO would have raised

	Gaps     Outages   `json:"gaps"`                     // periods in which no probe succeeded
	SLO      Outages   `json:"slo"`                      // periods in which no probe met the deadline
	ByNode   []NodeOut `json:"by_node"`                  // gaps and SLO outages for the probes of each node
	ByKind   []KindOut `json:"by_kind"`                  // gaps and SLO outages for reads and writes separately
	Episodes []Episode `json:"episodes"`                 // one per fault interval
	Timeline []Bin     `json:"timeline"`                 // the measured period in bins of BinMS
	BinMS    MS        `json:"bin_ms"`                   // width of a timeline bin
	Heat     Heat      `json:"heat"`                     // response time by due time
	PerOp    PerOp     `json:"per_op"`                   // resource cost per successful operation
	Servers  *Servers  `json:"servers,omitempty"`        // nil unless the nodes are separate processes
	InDoubt  InDoubt   `json:"in_doubt"`                 // in-doubt transactions over the whole trial
	Writes   *Writes   `json:"writes,omitempty"`         // nil unless probes wrote each key once
	Changes  *int      `json:"leader_changes,omitempty"` // in the measured period; nil without leaders
	Stale    *Stale    `json:"stale,omitempty"`          // nil if reads are claimed to be linearizable

	Roles     []NodeRoles `json:"roles,omitempty"`     // the nodes' roles over time, if known
	Tolerance []Survival  `json:"tolerance,omitempty"` // set if the trial explores fault tolerance
	Under     []Under     `json:"under,omitempty"`     // service before the first fault and during each fault; empty if there are many faults
	Thinned   *Thinned    `json:"thinned,omitempty"`   // set if the trial was too long to load fully

	Messages *Messages `json:"messages,omitempty"` // set for the workload messages

	// Failovers has the lost writes of each failover of an existing cluster, if probes wrote each key once.
	Failovers []FailoverLoss `json:"failovers,omitempty"`

	ByLabel []LabelOut `json:"by_label,omitempty"` // set for a request log that has labels; the worst label is first

	// Application is the periods in which no workload operation succeeded. It is set if clients reach
	// the service through a route, such as a proxy.
	Application *Outages `json:"application,omitempty"`

	// Impacts says which metrics of the whole trial the gates that failed or warned can affect.
	Impacts []Impact `json:"impacts,omitempty"`
	// InvalidMetrics are the columns of summary.csv that a failed gate could have changed.
	InvalidMetrics []string `json:"invalid_metrics,omitempty"`
}

// Gate is one validity check: a test of the measurement, not of the system.
type Gate struct {
	Name string `json:"name"`
	Pass bool   `json:"pass"`
	Warn bool   `json:"warn,omitempty"` // the check passed with a warning
	Saw  string `json:"saw"`            // what was observed and the threshold, in whole sentences
	Do   string `json:"do,omitempty"`   // the remedy, if it failed or warned
	// Scoped is set if the gate affects only what the summary's impacts list. Any other gate that
	// failed or warned affects every metric. See [Summary.ChecksAffecting].
	Scoped bool `json:"scoped,omitempty"`
}

// A Check is the result of one consistency check of the history.
type Check struct {
	Name    string  `json:"name"` // such as linearizable, durable, agreement, isolated, bank or atomic
	Verdict Verdict `json:"verdict"`
	Why     string  `json:"why"`

	// If the system does not guarantee the property in this trial, Verdict is n/a, Waiver says why, and
	// Observed is the result that the check had.
	Observed Verdict `json:"observed,omitempty"`
	Waiver   string  `json:"waiver,omitempty"`

	Isolation *Isolation `json:"isolation,omitempty"` // set only by the check named "isolated"

	// Details of a violation or an observed anomaly, where known:
	Keys    int            `json:"keys,omitempty"`    // number of keys with lost writes, or of locks with two holders
	Lost    int            `json:"lost,omitempty"`    // number of acknowledged writes that are shown to be lost
	Reads   *ReadAnomalies `json:"reads,omitempty"`   // set if the history is not linearizable
	Fault   string         `json:"fault,omitempty"`   // the fault that most likely caused it, judging by time
	Leaders string         `json:"leaders,omitempty"` // the leaders while the witness's operations ran
	Anomaly string         `json:"anomaly,omitempty"` // the anomaly's name in the literature
	Under   string         `json:"under,omitempty"`   // the faults that were active, in words
	Witness []Witness      `json:"witness,omitempty"` // the operations that prove it, sorted by send time
	Picture *Picture       `json:"picture,omitempty"` // a diagram of these operations
	Around  []string       `json:"around,omitempty"`  // for an imported history: a text diagram of the witness, marked *, and nearby operations
}

// Picture shows how the operations of a witness contradict each other.
type Picture = txn.Picture

// Participant is the class of a [Witness] that is not an operation, but the outcome that a participant
// learned for a transaction. It has no session.
const Participant = "participant"

// A Witness is one of the operations that prove a violation.
type Witness struct {
	Name    string `json:"name,omitempty"` // its label in the explanation and the picture
	What    string `json:"what"`
	Node    string `json:"node"`
	Role    string `json:"role,omitempty"` // the node's role when the operation was sent
	Session uint64 `json:"session"`
	Class   string `json:"class"`
	Outcome string `json:"outcome"`
	Sent    MS     `json:"sent_ms"` // since the base instant
	Done    MS     `json:"done_ms"` // +Inf if it was not answered
	Under   string `json:"under"`   // the faults that were active

	// For an imported history, in the notation of its file:
	Who  string `json:"who,omitempty"`  // the session
	When string `json:"when,omitempty"` // the start and end times
}

// Counts counts operations by outcome. Due is the total. Good is the part of OK that met the deadline.
type Counts struct {
	Due      uint64 `json:"due"`
	OK       uint64 `json:"ok"`
	Good     uint64 `json:"good"`
	Rejected uint64 `json:"rejected"`
	Unknown  uint64 `json:"unknown"`
	Dropped  uint64 `json:"dropped"`

	// Rejected transactions by their reason. Imported histories and earlier releases did not record it.
	Aborted uint64 `json:"aborted,omitempty"` // rolled back by the system
	Refused uint64 `json:"refused,omitempty"` // any other error without effect
}

// Quantiles holds the exact latency percentiles of N operations. An operation that never succeeded
// counts as +Inf. A percentile is NaN if N is too small for it.
type Quantiles struct {
	N     uint64  `json:"n"`
	Mean  MS      `json:"mean_ms"` // over the successful operations
	P50   MS      `json:"p50_ms"`
	P90   MS      `json:"p90_ms"`
	P99   MS      `json:"p99_ms"`
	P999  MS      `json:"p999_ms"`
	P9999 MS      `json:"p9999_ms"`
	Max   MS      `json:"max_ms"`
	Curve []Point `json:"curve,omitempty"` // for the percentile chart; sorted by Q

	// Successful is the same statistics over the operations that succeeded, without the curve.
	// It is nil if every operation succeeded.
	Successful *Quantiles `json:"successful,omitempty"`
}

// Point is one point of a percentile curve.
type Point struct {
	Q  float64 `json:"q"`
	MS MS      `json:"ms"`
}

// Latency is the latency of one group of operations; an empty field means all.
type Latency struct {
	Kind     string    `json:"kind,omitempty"`
	Node     string    `json:"node,omitempty"`
	Phase    string    `json:"phase,omitempty"` // before, during, after (any fault); or "during 1 kill(leader)"
	Response Quantiles `json:"response"`
	Service  Quantiles `json:"service"`
}

// An Episode describes one fault from injection to recovery. Times are measured from the start of the
// injection unless stated otherwise. Missing values are NaN.
type Episode struct {
	Step     int      `json:"step"`
	Fault    string   `json:"fault"`
	NA       string   `json:"na,omitempty"`
	Error    string   `json:"error,omitempty"`
	Nodes    []string `json:"nodes"`
	Start    MS       `json:"start_ms"` // since the base instant
	HealFrom MS       `json:"heal_from_ms"`
	End      MS       `json:"end_ms"`
	Until    MS       `json:"until_ms"` // the episode's end: the next fault, or the end of the measured period
	Evidence string   `json:"evidence"`
	For      MS       `json:"for_ms"` // planned time from injection to healing

	Detect   MS       `json:"detect_ms"` // until a new leader was elected
	Inject   Window   `json:"inject"`    // outages that began between injection and healing
	Heal     Window   `json:"heal"`      // outages that began at or after healing
	ByNode   []EpNode `json:"by_node"`
	Back95   MS       `json:"back95_ms"`      // until goodput was back at 95% of its baseline
	HealBack MS       `json:"heal_back95_ms"` // like Back95, but measured from the start of healing
	Censored bool     `json:"censored"`       // the system had not recovered by Until
	Baseline float64  `json:"baseline_ops_s"`
	LostOps  float64  `json:"lost_ops"` // integral of the goodput deficit until recovery
	InDoubt  InDoubt  `json:"in_doubt"` // transactions in doubt during the episode
	Orphaned InDoubt  `json:"orphaned"` // the in-doubt transactions whose coordinator the fault hit

	// Total downtime of the cluster from injection to Until, and which nodes it affected. See
	// [Stretches] and [Reach].
	Out         Stretches `json:"out"`                     // no probe succeeded
	OutSLO      Stretches `json:"out_slo"`                 // no probe met the deadline
	OutReads    Stretches `json:"out_reads"`               // no read probe succeeded; see [KindOut]
	OutWrites   Stretches `json:"out_writes"`              // no write probe succeeded
	Unobserved  MS        `json:"unobserved_ms,omitempty"` // further downtime that unobserved time may hide
	ByKind      []EpKind  `json:"by_kind,omitempty"`       // for read and write probes; empty in older files
	Unready     bool      `json:"unready"`                 // the cluster was already down at injection
	Behind      []string  `json:"behind,omitempty"`        // nodes that had not caught up from an earlier, healed fault
	InjectReach Reach     `json:"inject_reach"`
	HealReach   Reach     `json:"heal_reach"`
	Lasting     Lasting   `json:"lasting"`
	Writes      *Writes   `json:"writes,omitempty"`   // nil unless probes wrote each key once
	Messages    *Messages `json:"messages,omitempty"` // set for the workload messages
	Failover    *Failover `json:"failover,omitempty"` // nil if the fault is n/a, and in older files

	Outcome Outcome `json:"outcome"` // empty in older files

	// OutApplication is the total time in which no workload operation succeeded: see
	// [Summary].Application.
	OutApplication *Stretches `json:"out_application,omitempty"`

	// Requests counts the operations that were scheduled while the fault was active, from the
	// start of its injection to the end of its healing. It is nil if the fault was not injected.
	Requests *Counts `json:"requests,omitempty"`

	// Failed is set if the system did not complete what the fault asked of it, such as a leadership
	// transfer. That is a result: Evidence describes it, and the episode counts.
	Failed bool `json:"failed,omitempty"`
	// Impacts says which metrics of the episode the gates that failed or warned can affect.
	Impacts []Impact `json:"impacts,omitempty"`

	// Targets describes Nodes by the targets that selected them, such as "leader n3, rest n1 n2". It is empty in
	// older files.
	Targets string `json:"targets,omitempty"`
}

// InDoubt summarizes the transactions in atomic commit whose outcome a prepared participant did not know
// for a heartbeat interval or longer. The times are NaN for a system without participants.
type InDoubt struct {
	Txns  int `json:"txns"`         // transactions in doubt at some participant
	Max   MS  `json:"max_ms"`       // the longest time in doubt
	Total MS  `json:"total_ms"`     // sum over all participants and transactions
	Locks MS  `json:"locks_key_ms"` // locked keys × time

	// Censored is set if a transaction was still in doubt when the trial ended. The values omit it.
	Censored bool `json:"censored,omitempty"`
}

// A Window holds the longest gap and the longest SLO outage that started in one part of an episode,
// before or after healing. A length of 0 means that there was none.
type Window struct {
	Gap Outage `json:"gap"`
	SLO Outage `json:"slo"`
}

// EpNode is an episode as the clients of one node saw it.
type EpNode struct {
	Node   string    `json:"node"`
	Inject Window    `json:"inject"`
	Heal   Window    `json:"heal"`
	Out    Stretches `json:"out"` // total time in which no probe of the node succeeded
}

// EpKind is an episode as the probes of one kind saw it.
type EpKind struct {
	Kind   string    `json:"kind"` // read or write
	Inject Window    `json:"inject"`
	Heal   Window    `json:"heal"`
	OutSLO Stretches `json:"out_slo"` // no probe of this kind met the deadline
}

// A Bin is one slice of the timeline. It counts Main operations.
type Bin struct {
	Due  uint32 `json:"due"`            // operations due in the bin
	Good uint32 `json:"good"`           // the subset of Due that met the deadline
	Late uint32 `json:"late,omitempty"` // the subset of Due that succeeded after the deadline
	Done uint32 `json:"done"`           // successful completions in the bin
	P50  MS     `json:"p50_ms"`         // response time of the operations due in the bin
	P99  MS     `json:"p99_ms"`
	Max  MS     `json:"max_ms"`
}

// Servers is the resource usage of all nodes' processes.
type Servers struct {
	CPU    float64 `json:"cpu_us_per_op"` // also included in [PerOp]
	Memory float64 `json:"memory_mb"`     // memory in use at the end of the measured period
}

// PerOp is the cost of one successful operation, probes included.
type PerOp struct {
	CPU      float64 `json:"cpu_us"`
	Messages float64 `json:"messages"`
	Bytes    float64 `json:"bytes"`
	Syncs    float64 `json:"syncs"`
}
