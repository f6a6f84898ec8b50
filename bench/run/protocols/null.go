package protocols

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"nines/adapters/host/inproc"
	"nines/adapters/null"
	"nines/adapters/system"
	"nines/bench"
	"nines/bench/run/setup"
	"nines/internal/quantity"
	"nines/results"
)

// nullSystem has no declaration, because it is a stub of a whole cluster, and opens no nodes.
func nullSystem() setup.System {
	return setup.System{Name: "null", About: "A stub with configurable latency, for calibration", Settings: nullSettings(), Prepare: prepareNull}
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
		system.ParseSetting(s, "service", &cfg.Service, null.ParseDist),
		system.ParseSetting(s, "servers", &cfg.Servers, system.ParseCount),
		system.ParseSetting(s, "stalls", &cfg.Stalls, parseStalls),
		system.ParseSetting(s, "rejected", &cfg.Rejected, parseFraction),
		system.ParseSetting(s, "unknown", &cfg.Unknown, parseFraction),
		system.ParseSetting(s, "panics", &cfg.Panics, parseOffset),
		system.ParseSetting(s, "hangs", &cfg.Hangs, parseOffset),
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
