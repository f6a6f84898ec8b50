package workloads

import (
	"math"
	"testing"
	"time"

	"nines/testbed/support/golden"
)

func TestBadConfigs(t *testing.T) {
	messages := golden.Open(t)
	nan, two := math.NaN(), 2.0
	for _, c := range []struct {
		name    string
		cfg     Config
		problem string
	}{
		{"ycsb-g", Config{}, "unknown workload"},
		{"ycsb-a", Config{Keys: MaxKeys + 1}, "too many keys"},
		{"ycsb-a", Config{Distribution: "zipf"}, "unknown distribution"},
		{"ycsb-a", Config{Theta: -1}, "negative theta"},
		{"ycsb-a", Config{Theta: nan}, "theta NaN"},
		{"ycsb-a", Config{ValueSize: 7}, "small values"},
		{"ycsb-a", Config{Reads: &two}, "reads above 1"},
		{"ycsb-a", Config{CAS: 0.5}, "cas"},
		{"register", Config{CAS: nan}, "cas NaN"},
		{"register", Config{CAS: 1, Keys: maxSeen + 1}, "too many keys for cas"},
		{"ycsb-a", Config{HotOps: 0.5}, "hot_ops without hotspot"},
		{"ycsb-a", Config{Distribution: Hotspot, HotKeys: 1}, "all keys hot"},
		{"ycsb-a", Config{Distribution: Hotspot, HotOps: nan}, "hot_ops NaN"},
		{"ycsb-a", Config{Accounts: 5}, "accounts"},
		{"ycsb-a", Config{Span: 2, Micros: 3}, "span and micros"},
		{"bank", Config{Accounts: 1}, "one account"},
		{"bank", Config{Accounts: 4097}, "too many accounts"},
		{"transfer-skewed", Config{Accounts: MaxKeys + 1}, "too many accounts"},
		{"bank", Config{Initial: 1 << 31}, "large balance"},
		{"bank", Config{Span: 1}, "span of 1"},
		{"bank", Config{Span: 11}, "span above the accounts"},
		{"bank", Config{Span: -2}, "negative span"},
		{"bank", Config{Micros: 2}, "micros"},
		{"append", Config{Micros: 5000}, "too many micros"},
		{"append", Config{Keys: maxSeen + 1}, "too many keys"},
		{"append", Config{Initial: 7}, "initial"},
		{"lock", Config{Lease: time.Microsecond}, "short lease"},
		{"lock", Config{Keys: maxSeen + 1}, "too many keys"},
		{"queue", Config{Lease: time.Second}, "lease"},
		{"bank", Config{Owner: func(uint64) int { return 0 }}, "no owners"},
		{"bank", Config{Owner: func(uint64) int { return 0 }, Owners: 2}, "an owner without keys"},
		{"ycsb-a", Config{Theta: -1, ValueSize: 1}, "two invalid fields"}, // both invalid fields must be reported
	} {
		_, err := New(c.name, c.cfg)
		messages.Error(t, c.name+": "+c.problem, err)
		if checked := Check(c.name, c.cfg); c.cfg.Owner == nil && (checked == nil || checked.Error() != err.Error()) {
			t.Errorf("%s %+v: checked: %v, want %v", c.name, c.cfg, checked, err)
		}
	}
}

func TestCatalog(t *testing.T) {
	for _, e := range Catalog() {
		w := workload(t, e.Name, Config{})
		if w.Name() != e.Name || e.About == "" || e.Verifies == "" || w.Object() != e.Object || w.CAS() != (e.Name == "ycsb-f" || e.Name == "lock") {
			t.Errorf("%+v makes %s", e, w.Name())
		}
		cfg := w.Config()
		if cfg.Theta != 0.99 || cfg.Distribution != e.Distribution || cfg.ValueSize != 100 || *cfg.Reads != e.Reads {
			t.Errorf("%s: the effective configuration is %+v", e.Name, cfg)
		}
	}
}
