package scenario

import (
	"slices"
	"time"

	"nines/adapters/system"
	"nines/bench"
	"nines/chaos"
)

// A Scenario says what to run. [Parse] returns complete and consistent scenarios.
type Scenario struct {
	Name        string
	Description string
	Family      string // names a group of scenarios that can run together; may be empty
	Case        string // names a cell of the matrix; may be empty
	Systems     []System
	Application *Application // nil if the load goes directly to the systems
	Compose     *Compose     // nil unless the host is compose
	Nodes       int
	Host        string
	Hosts       []string // the nodes' machines, for a host that needs them listed
	Sudo        bool     // become root on those machines with sudo
	Time        Time
	Links       Links
	Bandwidth   int    // what each in-process node can send to its peers, in bytes per second, or 0 for unlimited
	Transport   string // what simulated links do with a lost message: "messages" or "" drops it, and "tcp" retransmits it
	Leader      string // the first leader: a node, CentralLeader, ElectedLeader, or "" for the default
	Disk        Disk
	CPU         CPU
	Memory      NodeMemory
	Timing      Timing
	Batch       Batch
	Duration    time.Duration // length of the measured period, which starts at the base instant
	Warmup      time.Duration // time under load before the measured period
	Repeat      int           // trials of each system
	Seed        uint64
	Load        Load
	Workload    Workload
	Probes      Probes
	Faults      []chaos.Step
	Settle      time.Duration // timeout for the first election, and for final convergence
	SLO         SLO
	Reported    []bench.Reported // published results, for comparison
	Thresholds  []string         // conditions that the results must meet, such as write_downtime < 5s
	Matrix      []Axis           // fields in which the cells differ

	// RestartInvalid makes a run retry a trial once if it failed a validity check before its first
	// fault.
	RestartInvalid bool

	Regression Regression

	// Notes say where the run departs from the file or the overrides; see [Parse]. They are not a field of the file.
	Notes []string

	sizing  sizing
	cells   []Cell
	derived []string // paths of fields that were derived from others
	inT     []Set    // fields that use the unit T, if T differs between cells

}

// Regression, unless it is zero, makes a scenario a regression test. Its trials then have the same seed, and are judged
// like those of a search for faults instead of being validated as measurements.
type Regression struct {
	ProgressTimeout time.Duration // how long a healthy majority may acknowledge no write
	SafetyOnly      bool          // a lack of progress or a failing node does not fail the test
	Linger          time.Duration // if not 0, a trial waits only this long once its verdict is known
}

// IsRegression reports whether the scenario is a regression test.
func (s *Scenario) IsRegression() bool { return s.Regression != Regression{} }

// Cells returns every combination of the axes' values. The last axis varies fastest.
func (s *Scenario) Cells() []Cell {
	if len(s.Matrix) == 0 {
		return []Cell{{Scenario: s}}
	}
	return s.cells
}

// Cast returns the systems that run at the scenario's cluster size.
func (s *Scenario) Cast() []System {
	var cast []System
	for _, y := range s.Systems {
		if y.takesPart(s.Nodes) {
			cast = append(cast, y)
		}
	}
	return cast
}

func (y *System) takesPart(nodes int) bool { return y.Sizes == nil || slices.Contains(y.Sizes, nodes) }

// Time selects real or virtual time.
type Time string

// The time modes.
const (
	Real Time = "real"
	// Virtual time stands still during computation and jumps to the next scheduled event. CPU time is
	// not modeled.
	Virtual Time = "virtual"
)

// System is one system to run.
type System struct {
	Name     string            // a built-in system, or the absolute path of a system file
	Label    string            // unique in the scenario; defaults to the system's name
	Settings map[string]string // system-specific settings; nil if none are given
	// Sizes lists the cluster sizes, among those of a matrix, at which the system runs. If it is nil,
	// the system runs at all of them.
	Sizes []int
	// Overrides are the args, env and config of a real server, by the name of the process. Those
	// that were given without a name are under "", and are for the main process.
	Overrides map[string]Override
	// Upgrade holds the Settings and Overrides of upgrade-to if that is a mapping, and is nil otherwise. A single
	// value is among Settings.
	Upgrade *System
	// Guarantees override those that follow from the system's settings.
	Guarantees Guarantees
	// Definition is the text of the system file, or "" for a built-in system.
	Definition string
	// Declaration is set for an in-process system that is not built in. DeclaredBy is the name of the binary that has it,
	// or "" in a Go test.
	Declaration *system.System `json:"-"`
	DeclaredBy  string

	implied []string // names of the settings derived from Overrides; they are omitted from the YAML output
}

// Links is the network latency between the nodes, as a named profile or a table.
type Links struct {
	Profile string            // "" if there is a table
	RTT     [][]time.Duration // round-trip time for each pair of nodes
}

// Disk is the storage for the nodes' state.
type Disk struct {
	Kind      DiskKind
	Sync      time.Duration // simulated fsync latency; Memory only
	Bandwidth int           // simulated write bandwidth in bytes per second, or 0 for unlimited; Memory only
}

// DiskKind selects real files or a simulated disk in memory.
type DiskKind string

// The kinds of disks.
const (
	Files  DiskKind = "files"
	Memory DiskKind = "memory"
)

// Timing holds the protocols' timing parameters.
type Timing struct {
	Heartbeat time.Duration // interval between a leader's heartbeats
	Election  time.Duration // minimum election timeout
	// ElectionMax is the maximum election timeout. Each timeout is drawn from Election to ElectionMax.
	// If it is 0, the system uses its default, which is up to twice Election.
	ElectionMax time.Duration
}

// Batch limits batching and log growth.
type Batch struct {
	MaxBytes      int    // bytes of entries per message or append
	MaxEntries    int    // entries per message or append
	SnapshotEvery uint64 // applied entries between snapshots
	Trailing      uint64 // entries kept behind a snapshot for slow followers
}

// Arrivals is the process that schedules operations.
type Arrivals string

// The arrival processes.
const (
	Constant Arrivals = "constant" // open loop, evenly spaced
	Poisson  Arrivals = "poisson"  // open loop, at random times, like many independent users
	Closed   Arrivals = "closed"   // each session sends its next operation when the previous one completes
)

// Load is the offered load.
type Load struct {
	Arrivals    Arrivals
	Rate        float64 // initial operations per second; 0 in a closed loop, or if OfKnee is set
	Ramp        *Ramp   // at most one of Ramp, Burst, Diurnal and Schedule is set
	Burst       *bench.Burst
	Diurnal     *bench.Diurnal
	Schedule    []Change
	Sessions    int           // number of concurrent clients; closed loop only
	MaxInFlight int           // operations beyond this are dropped; 0 in a closed loop
	Deadline    time.Duration // latency SLO: a good operation succeeds within this of its due time
	Abandon     time.Duration // client timeout, from the due time
	Policy      string        // load-balancing policy
	OfKnee      float64       // the rate as a fraction of each system's knee; 0 if Rate applies
	Knee        []Knee        // each system's maximum sustainable throughput, in file order
	Forward     bool          // whether a follower forwards requests, or rejects them with a leader hint
	Agents      int           // number of load agent processes; 0 if the trial's process generates the load
}

// Workload configures the operations.
type Workload struct {
	Name         string
	Keys         uint64
	Distribution string
	Theta        float64 // exponent of the zipfian distributions
	HotKeys      float64 // fraction of keys that are hot; hotspot distribution only
	HotOps       float64 // fraction of operations on hot keys; hotspot distribution only
	Conflicts    float64 // fraction of operations that use key 0 instead of a key from the distribution
	ValueSize    int     // size of each written value, in bytes
	Users        int
	Reads        float64 // fraction of reads
	CAS          float64 // fraction of the other operations that are compare-and-swaps
	Preload      bool    // whether every key is written before the load

	// Settings of transactional workloads. 0 means that a setting does not apply. If there are accounts,
	// Keys equals Accounts.
	Accounts  uint64
	Initial   uint64 // initial balance of each account
	Span      int    // keys that a transaction touches
	Micros    int    // maximum micro-operations per transaction
	MaxWrites uint64 // appends to a key before a fresh key is used

	ScanLength int           // maximum keys per scan; 0 if there are no scans
	Lease      time.Duration // time after which a lock expires; 0 if there are no locks
	Consume    bool          // whether a broker's messages are consumed during the load, and not only at the end

	// Settings of the workload leader-election. All but the first are zero unless the contenders are Kubernetes controllers.
	Contenders, Connections    string
	RenewDeadline, RetryPeriod time.Duration
}

// Probes are the operations that measure outages.
type Probes struct {
	Rate float64 // probes per second for each node; 0 disables probes
	Once bool    // every write uses a new key, so that lost writes can be counted
}

// Period returns the interval between two probes of a node, or 0 if there are none.
func (p Probes) Period() time.Duration {
	if p.Rate == 0 {
		return 0
	}
	return time.Duration(float64(time.Second) / p.Rate)
}

// SLO defines when a time bucket counts as available: at least a fraction Target of the operations that
// were due in it must be good.
type SLO struct {
	Target float64 // required fraction of good operations, in (0, 1]
	Bin    time.Duration
}
