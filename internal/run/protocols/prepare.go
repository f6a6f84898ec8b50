package protocols

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"nines/adapters/etcdraft"
	"nines/adapters/hashiraft"
	"nines/adapters/host/inproc"
	"nines/adapters/null"
	"nines/adapters/replica"
	"nines/bench"
	"nines/chaos"
	"nines/internal/base/quantity"
	"nines/internal/run/setup"
	"nines/results"
)

// inProcess prepares a system that runs on the in-process host and has the given protocol points.
func inProcess(open replica.Open, points []string, g results.Guarantees) setup.Prepared {
	return inProcessWithout(0, open, points, g)
}

// inProcessWithout is like inProcess, but excludes the faults in lacks. It also excludes leader faults
// if the system has no leader.
func inProcessWithout(lacks chaos.Caps, open replica.Open, points []string, g results.Guarantees) setup.Prepared {
	if !g.Led() {
		lacks |= chaos.CanLead
	}
	if g.Partitioned { // shards have no shared log
		lacks |= chaos.CanAppend
	}
	return setup.Prepared{Guarantees: g, Start: func(cfg inproc.Config) (bench.Cluster, error) {
		cfg.Points, cfg.Lacks = points, lacks
		return startCluster(cfg, open)
	}}
}

func startCluster(cfg inproc.Config, open replica.Open) (bench.Cluster, error) {
	if cfg.Queued {
		return inproc.Queue(cfg, open)
	}
	return inproc.Start(cfg, open)
}

// stepMachines is [inProcess] for step machines, which can run on a single event loop.
func stepMachines(open replica.Open, points []string, g results.Guarantees) setup.Prepared {
	p := inProcess(open, points, g)
	p.Queues = true
	return p
}

// clockCaps are the clock faults. They do not apply to systems that ignore the node's clock: HashiCorp's
// library uses its own timers, and a single node has no timeouts.
const clockCaps = chaos.CanSkew | chaos.CanDrift

func etcdSettings() []setup.Setting {
	return []setup.Setting{
		{Name: "reads", Default: "linearizable", About: "Read mode: linearizable (ReadIndex), lease (an isolated node may serve stale reads for one election timeout) or local (may be stale)"},
		{Name: "prevote", Default: "true", About: "Run a pre-vote round before each election"},
		{Name: "checkquorum", Default: "true", About: "Make a leader step down when it loses contact with a quorum"},
		{Name: "async", Default: "", About: "Use the library's AsyncStorageWrites, which is true if unset. With false, as in the etcd server, a node sends nothing during an fsync, so a leader whose disk stalls is replaced"},
	}
}

func prepareEtcd(s map[string]string) (setup.Prepared, error) {
	cfg := etcdraft.DefaultConfig()
	cfg.Reads = etcdraft.Reads(s["reads"])
	async := true
	if err := errors.Join(
		parseOptional(s, "async", &async, parseBool),
		setup.ParseSetting(s, "prevote", &cfg.PreVote, parseBool),
		setup.ParseSetting(s, "checkquorum", &cfg.CheckQuorum, parseBool),
	); err != nil {
		return setup.Prepared{}, err
	}
	cfg.SyncWrites = !async
	open, err := etcdraft.Open(cfg)
	if err != nil {
		return setup.Prepared{}, err
	}
	reads := string(cfg.Reads)
	if cfg.Reads == etcdraft.ReadLease {
		reads = "lease that outlives an election" // etcd's lease reads are not linearizable
	}
	p := stepMachines(open, nil, results.Guarantees{Reads: reads, Durability: majorityDurability, Replicated: true, Txns: StrictSerializable})
	p.Tolerate = MajorityTolerance(RaftSource, cfg.Reads == etcdraft.ReadLocal)
	p.Departures = cfg.Departures
	return p, nil
}

func hashiSettings() []setup.Setting {
	return []setup.Setting{
		{Name: "reads", Default: "linearizable", About: "Read mode: linearizable (VerifyLeader) or local (may be stale)"},
		{Name: "prevote", Default: "true", About: "Run a pre-vote round before each election"},
		{Name: "leader-lease", Default: "", About: "How long a leader stays in office without hearing from a quorum, such as 1s. It is at most the election timeout, and by default half of it"},
	}
}

func prepareHashi(s map[string]string) (setup.Prepared, error) {
	cfg := hashiraft.DefaultConfig()
	cfg.Reads = hashiraft.Reads(s["reads"])
	if err := errors.Join(
		setup.ParseSetting(s, "prevote", &cfg.PreVote, parseBool),
		parseOptional(s, "leader-lease", &cfg.LeaderLease, parseLease),
	); err != nil {
		return setup.Prepared{}, err
	}
	open, err := hashiraft.Open(cfg)
	if err != nil {
		return setup.Prepared{}, err
	}
	p := inProcessWithout(clockCaps, open, nil, results.Guarantees{Reads: string(cfg.Reads), Durability: majorityDurability, Replicated: true, Txns: StrictSerializable})
	p.Tolerate = MajorityTolerance(RaftSource, cfg.Reads == hashiraft.ReadLocal)
	p.FitsTiming = func(t replica.Timing) error { return checkLease(cfg.LeaderLease, t.Election) }
	p.Departures = cfg.Departures
	return p, nil
}

// parseOptional parses a setting unless it is empty. A setting whose default is empty keeps trials comparable with
// those that were recorded before it existed.
func parseOptional[T any](s map[string]string, name string, into *T, parse func(string) (T, error)) error {
	if s[name] == "" {
		return nil
	}
	return setup.ParseSetting(s, name, into, parse)
}

func parseLease(text string) (time.Duration, error) {
	lease, err := quantity.Duration(text)
	if err != nil || lease <= 0 {
		return 0, fmt.Errorf("%q: want a positive duration, such as 1s", text)
	}
	return lease, nil
}

// checkLease applies the library's limits to a leader lease that was set.
func checkLease(lease, election time.Duration) error {
	const shortest = 5 * time.Millisecond
	if lease != 0 && (lease < shortest || lease > election) {
		return fmt.Errorf("leader-lease: %v: want at least %v, and at most the election timeout of %v", lease, shortest, election)
	}
	return nil
}

func nullSettings() []setup.Setting {
	return []setup.Setting{
		{Name: "service", Default: "0s", About: "Service time of an operation: 1ms, uniform(1ms, 3ms) or exponential(1ms)"},
		{Name: "servers", Default: "0", About: "Number of operations served concurrently, while the rest wait in a FIFO queue. 0 is unlimited"},
		{Name: "stalls", Default: "", About: "Periods without responses, as START+LENGTH or START+LENGTH@NODE: 5s+80ms, 7s+80ms@n2"},
		{Name: "rejected", Default: "0", About: "Fraction of operations that fail without effect"},
		{Name: "unknown", Default: "0", About: "Fraction of operations whose response is lost"},
		{Name: "panics", Default: "", About: "Time at which the system panics, such as 3s, to test that a run survives it"},
		{Name: "hangs", Default: "", About: "Time from which the system never responds, such as 3s, to test that a run survives it"},
	}
}

func prepareNull(s map[string]string) (setup.Prepared, error) {
	var cfg null.Config
	if err := errors.Join(
		setup.ParseSetting(s, "service", &cfg.Service, null.ParseDist),
		setup.ParseSetting(s, "servers", &cfg.Servers, parseCount),
		setup.ParseSetting(s, "stalls", &cfg.Stalls, parseStalls),
		setup.ParseSetting(s, "rejected", &cfg.Rejected, parseFraction),
		setup.ParseSetting(s, "unknown", &cfg.Unknown, parseFraction),
		setup.ParseSetting(s, "panics", &cfg.Panics, parseOffset),
		setup.ParseSetting(s, "hangs", &cfg.Hangs, parseOffset),
	); err != nil {
		return setup.Prepared{}, err
	}
	cfg.Nodes = minNodesFor(cfg.Stalls) // the actual cluster size is not known yet
	if err := cfg.Validate(); err != nil {
		return setup.Prepared{}, err
	}
	return setup.Prepared{
		Guarantees: results.Guarantees{Reads: "linearizable", Durability: "none"},
		Start: func(host inproc.Config) (bench.Cluster, error) {
			cfg.Nodes, cfg.Seed = len(host.Nodes), host.Seed
			return null.New(cfg)
		},
	}, nil
}

// parseStalls reads a list such as "5s+80ms, 7s+80ms@n2".
func parseStalls(text string) ([]null.Stall, error) {
	var out []null.Stall
	for item := range strings.SplitSeq(text, ",") {
		item = strings.TrimSpace(item)
		if item == "" {
			continue
		}
		times, node, one := strings.Cut(item, "@")
		at, length, ok := strings.Cut(times, "+")
		from, err1 := quantity.Duration(strings.TrimSpace(at))
		long, err2 := quantity.Duration(strings.TrimSpace(length))
		if !ok || err1 != nil || err2 != nil || one && node == "" {
			return nil, fmt.Errorf("%q: want a start time and a duration, as in 5s+80ms, or 5s+80ms@n2 to stall only one node", item)
		}
		out = append(out, null.Stall{At: from, For: long, Node: strings.TrimSpace(node)})
	}
	return out, nil
}

// minNodesFor returns the smallest cluster size that includes all stalled nodes.
func minNodesFor(stalls []null.Stall) int {
	most := 0
	for _, s := range stalls {
		if digits, ok := strings.CutPrefix(s.Node, "n"); ok {
			if n, err := strconv.Atoi(digits); err == nil && n <= math.MaxUint16 {
				most = max(most, n)
			}
		}
	}
	return most
}

// parseOffset parses a time since the base time. The empty string means never.
func parseOffset(text string) (time.Duration, error) {
	if text == "" {
		return 0, nil
	}
	at, err := quantity.Duration(text)
	if err != nil || at <= 0 {
		return 0, fmt.Errorf("%q: want a positive time from the start, such as 3s", text)
	}
	return at, nil
}

func parseFraction(text string) (float64, error) {
	p, err := strconv.ParseFloat(text, 64)
	if err != nil || !(p >= 0 && p <= 1) {
		return 0, fmt.Errorf("%q: want a fraction between 0 and 1", text)
	}
	return p, nil
}

func parseBool(s string) (bool, error) {
	switch strings.ToLower(s) {
	case "true", "on", "yes":
		return true, nil
	case "false", "off", "no":
		return false, nil
	}
	return false, fmt.Errorf("%q: want true or false", s)
}
