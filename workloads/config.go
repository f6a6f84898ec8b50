package workloads

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"time"

	"nines/bench"
)

// Config configures a workload. Zero fields take their default values.
type Config struct {
	// Keys is the number of keys, which are 0 … Keys-1. The default depends on the workload; see
	// [Catalog].
	Keys uint64 `yaml:"keys"`
	// Distribution is the key distribution: uniform; zipfian (key 0 is the hottest); scrambled-zipfian
	// (the hot keys are spread over the key space); hotspot (HotOps of the operations go to the first
	// HotKeys of the keys); or latest (zipfian by age, with the newest key hottest). Only latest draws
	// keys that the load inserts. The default depends on the workload.
	Distribution Distribution `yaml:"distribution"`
	// Theta is the exponent of the zipfian distributions: key number k, from 1,
	// is drawn in proportion to k^-Theta. Default 0.99, as in YCSB.
	Theta float64 `yaml:"theta"`
	// HotKeys is the fraction of keys that are hot, and HotOps the fraction of operations that go to
	// them, both in (0, 1). Only for hotspot. Defaults 0.2 and 0.8, as in YCSB.
	HotKeys float64 `yaml:"hot_keys"`
	HotOps  float64 `yaml:"hot_ops"`
	// Conflicts is the probability, in [0, 1], that a key is key 0 instead of one from the distribution. Default 0.
	Conflicts float64 `yaml:"conflicts"`
	// ValueSize is the size of a written value in bytes, at least 8. Default 100.
	ValueSize uint32 `yaml:"value_size"`
	// Users is the number of logical users. Each operation belongs to a uniformly drawn user. Default
	// 100.
	Users uint32 `yaml:"users"`
	// Reads is the fraction of reads, in [0, 1]. The default depends on the workload.
	Reads *float64 `yaml:"reads"`
	// CAS is the fraction of writes that are compare-and-swaps, in [0, 1]. Only for register. Default 0.
	CAS float64 `yaml:"cas"`

	// Accounts is the number of accounts in a transfer workload. It replaces Keys. The default depends
	// on the workload.
	Accounts uint64 `yaml:"accounts"`
	// Initial is each account's initial balance, at least 1. Default 1000.
	Initial uint64 `yaml:"initial"`
	// Span is the number of keys that a transaction touches. It is exact for transfer workloads (except
	// for bank's reads of all accounts) and an upper bound for append. Default 2, and 8 for append. With
	// an Owner, the keys of a transfer are on distinct shards as long as there are enough shards.
	Span int `yaml:"span"`
	// Micros is the maximum number of micro-operations per transaction. The actual number is uniform
	// from 1 to Micros. Only for append. Default 8.
	Micros int `yaml:"micros"`
	// MaxWrites is the number of elements appended to a key before a new key replaces it. Only for
	// append and list. Default 32.
	MaxWrites uint64 `yaml:"max_writes_per_key"`

	// ScanLength is the maximum number of keys per scan. The requested number is uniform from 1 to
	// ScanLength. Only for ycsb-e. Default 100, as in YCSB.
	ScanLength int `yaml:"scan_length"`
	// Lease is how long a client considers itself the holder of a lock, from when it sent the request.
	// Other clients take the lock over once they have seen it held for this long. At least 1 ms. Default
	// 500 ms. For leader-election, it is the length of the server's lease or session, by default 10 s.
	Lease time.Duration `yaml:"lease"`

	// Owner maps a key to its shard, from 0 to Owners-1. It is nil if the system is not sharded.
	Owner  func(key uint64) int `yaml:"-"`
	Owners int                  `yaml:"-"`
	// Now is the load generator's clock, by which leases expire. Default time.Now.
	Now func() time.Time `yaml:"-"`
	// Seed determines the operations of all sources.
	Seed uint64 `yaml:"seed"`

	// Parts is the number of processes that generate the load, at most 255, if it is distributed. Part
	// identifies this process, from 1. Part 0 generates the preload, the probes and the final reads.
	// Different parts never produce the same ID or new key.
	Part, Parts int `yaml:"-"`
}

// MaxKeys is the maximum number of keys in a workload.
const MaxKeys = 1 << 32

const (
	// maxInitial keeps the sum of all accounts within an int64.
	maxInitial = 1 << 30
	// maxScan limits the size of a scan's result and the cost of checking it.
	maxScan = 10_000
	// maxWatched limits the keys of watchers.
	maxWatched = 10_000
	// maxMicros is the largest transaction that every system accepts.
	maxMicros = 4096
)

func (c Config) withDefaults(e *Entry) Config {
	c.Keys = cmp.Or(c.Keys, e.Keys)
	c.Accounts = cmp.Or(c.Accounts, e.Accounts)
	if e.Accounts > 0 {
		c.Keys = c.Accounts
	}
	c.Initial = cmp.Or(c.Initial, e.Initial)
	c.Micros = cmp.Or(c.Micros, e.Micros)
	c.Span = cmp.Or(c.Span, e.Span)
	c.MaxWrites = cmp.Or(c.MaxWrites, e.MaxWrites)
	c.ScanLength = cmp.Or(c.ScanLength, e.ScanLength)
	c.Lease = cmp.Or(c.Lease, e.Lease)
	c.Distribution = cmp.Or(c.Distribution, e.Distribution)
	if c.Theta == 0 {
		c.Theta = 0.99
	}
	if c.Distribution == Hotspot {
		c.HotKeys, c.HotOps = cmp.Or(c.HotKeys, 0.2), cmp.Or(c.HotOps, 0.8)
	}
	if c.ValueSize == 0 {
		c.ValueSize = 100
	}
	if c.Users == 0 {
		c.Users = 100
	}
	if c.Reads == nil {
		c.Reads = &e.Reads
	}
	return c
}

// validate checks a configuration to which the defaults have been applied.
func (c *Config) validate(e *Entry) error {
	var errs []error
	bad := func(format string, args ...any) { errs = append(errs, fmt.Errorf(format, args...)) }
	if c.Keys > MaxKeys {
		bad("keys: %d: want at most %d", c.Keys, uint64(MaxKeys))
	}
	if err := c.Distribution.validate(); err != nil {
		bad("distribution: %w", err)
	}
	if !(c.Theta > 0 && c.Theta <= 10) {
		bad("theta: %v: want more than 0 and at most 10", c.Theta)
	}
	for _, hot := range []struct {
		name  string
		share float64
	}{{"hot_keys", c.HotKeys}, {"hot_ops", c.HotOps}} {
		switch {
		case c.Distribution != Hotspot && hot.share != 0:
			bad("%s: %v: applies only to the hotspot distribution", hot.name, hot.share)
		case c.Distribution == Hotspot && !(hot.share > 0 && hot.share < 1):
			bad("%s: %v: want a fraction above 0 and below 1", hot.name, hot.share)
		}
	}
	if c.ValueSize < bench.MinValueSize {
		bad("value_size: %d bytes: want at least %d, the size of a value's id", c.ValueSize, bench.MinValueSize)
	}
	if c.ValueSize > math.MaxInt32 {
		bad("value_size: %d bytes: want at most %d", c.ValueSize, math.MaxInt32)
	}
	if !isFraction(*c.Reads) {
		bad("reads: %v: want a fraction between 0 and 1", *c.Reads)
	}
	if !isFraction(c.Conflicts) {
		bad("conflicts: %v: want a fraction between 0 and 1", c.Conflicts)
	}
	if !isFraction(c.CAS) {
		bad("cas: %v: want a fraction between 0 and 1", c.CAS)
	}
	if c.CAS > 0 && !e.CAS {
		bad("cas: %v: %s does not take this setting: use the register workload", c.CAS, e.Name)
	}
	if c.CAS > 0 && c.Keys > maxSeen {
		bad("keys: %d: want at most %d with compare-and-swap, which tracks the last value of every key", c.Keys, maxSeen)
	}
	if e.Object == bench.Messages && (c.Keys != 1 || *c.Reads != 0) {
		bad("keys and reads: %s publishes to one queue, and does not take these settings", e.Name)
	}
	if e.Object == bench.Election && (c.Keys != 1 || *c.Reads != 0) {
		bad("keys and reads: the holder in %s writes one key, so it does not take these settings", e.Name)
	}
	if e.Object == bench.Watches && *c.Reads == 1 {
		bad("reads: 1: %s needs writes, whose events it checks: want less", e.Name)
	}
	if e.Object == bench.Watches && c.Keys > maxWatched {
		bad("keys: %d: want at most %d, because a watcher may have to read them all after an error", c.Keys, maxWatched)
	}
	errs = append(errs, c.validateTxns(e))
	return errors.Join(errs...)
}

// validateTxns checks the settings that only some workloads take.
func (c *Config) validateTxns(e *Entry) error {
	var errs []error
	bad := func(format string, args ...any) { errs = append(errs, fmt.Errorf(format, args...)) }
	for _, s := range []struct {
		name      string
		has       bool
		got       uint64
		low, high uint64
	}{
		{"accounts", e.Accounts > 0, c.Accounts, 2, e.maxAccounts()},
		{"initial", e.Initial > 0, c.Initial, 1, maxInitial},
		{"span", e.Span > 0, uint64(c.Span), e.minSpan(), maxMicros},
		{"micros", e.Micros > 0, uint64(c.Micros), 1, maxMicros},
		{"max_writes_per_key", e.MaxWrites > 0, c.MaxWrites, 1, math.MaxInt32},
		{"scan_length", e.ScanLength > 0, uint64(c.ScanLength), 1, maxScan},
		{"lease in ms", e.Lease > 0, uint64(c.Lease.Milliseconds()), 1, math.MaxInt32},
	} {
		switch {
		case int64(s.got) < 0 && s.name != "accounts":
			bad("%s: %d: want %d or more", s.name, int64(s.got), s.low)
		case !s.has && s.got != 0:
			bad("%s: %s does not take this setting", s.name, e.Name)
		case s.has && (s.got < s.low || s.got > s.high):
			bad("%s: %d: want %d to %d", s.name, s.got, s.low, s.high)
		}
	}
	if e.Accounts > 0 && uint64(c.Span) > c.Accounts {
		bad("span: %d: want at most the %d accounts", c.Span, c.Accounts)
	}
	if e.MaxWrites > 0 && c.Keys > maxSeen {
		bad("keys: %d: want at most %d, because the length of every list is tracked", c.Keys, maxSeen)
	}
	if e.Lease > 0 && c.Keys > maxSeen {
		bad("keys: %d: want at most %d, because the state of every lock is tracked", c.Keys, maxSeen)
	}
	if c.Owner != nil && c.Owners < 1 {
		bad("owners: %d: want at least 1 if keys have owners", c.Owners)
	}
	return errors.Join(errs...)
}

// maxAccounts returns the account limit, which is lower if one transaction reads all accounts.
func (e *Entry) maxAccounts() uint64 {
	if e.ReadsAll {
		return maxMicros
	}
	return MaxKeys
}

// minSpan returns the minimum span. A transfer needs two accounts.
func (e *Entry) minSpan() uint64 {
	if e.Accounts > 0 {
		return 2
	}
	return 1
}

func isFraction(p float64) bool { return p >= 0 && p <= 1 }
