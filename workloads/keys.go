package workloads

import (
	"math"
	"math/rand/v2"
	"slices"
	"sync/atomic"

	"nines/internal/suggest"
)

// Distribution names a distribution of keys.
type Distribution string

// The key distributions.
const (
	Uniform          Distribution = "uniform"
	Zipfian          Distribution = "zipfian"
	ScrambledZipfian Distribution = "scrambled-zipfian"
	Hotspot          Distribution = "hotspot"
	Latest           Distribution = "latest"
)

// Distributions returns the names of all distributions.
func Distributions() []string {
	return []string{string(Uniform), string(Zipfian), string(ScrambledZipfian), string(Hotspot), string(Latest)}
}

func (d Distribution) validate() error {
	if slices.Contains(Distributions(), string(d)) {
		return nil
	}
	return suggest.Unknown("distribution", string(d), Distributions())
}

// keys draws keys in [0, n).
type keys struct {
	n      uint64
	ranks  keyGenerator // draws a key's rank, where 0 is the hottest; nil means uniform
	stride uint64       // rank r maps to key r*stride mod n; 1 if not scrambled
}

// maxTable is the largest key count that uses an alias table, at 16 bytes per key, so that it fits in a
// core's cache. The table is five times as fast as rejection sampling.
const maxTable = 1 << 16

// newKeys returns the key generator for cfg. keyCount is the current number of keys, which grows with
// inserts.
func newKeys(cfg *Config, keyCount *atomic.Uint64) keyGenerator {
	switch cfg.Distribution {
	case Uniform:
		return &keys{n: cfg.Keys, stride: 1}
	case Hotspot:
		return newHotspot(cfg)
	case Latest:
		return &latest{zipf: newZipf(cfg.Keys, cfg.Theta), keyCount: keyCount}
	}
	k := &keys{n: cfg.Keys, stride: 1}
	if cfg.Keys <= maxTable {
		k.ranks = newAlias(zipfWeights(cfg.Keys, cfg.Theta))
	} else {
		k.ranks = newZipf(cfg.Keys, cfg.Theta)
	}
	if cfg.Distribution == ScrambledZipfian {
		k.stride = scrambleStride(cfg.Keys)
	}
	return k
}

// A keyGenerator draws keys. It is safe for concurrent use.
type keyGenerator interface{ draw(*rand.Rand) uint64 }

func (k *keys) draw(rng *rand.Rand) uint64 {
	if k.ranks == nil {
		return rng.Uint64N(k.n)
	}
	rank := k.ranks.draw(rng)
	if k.stride == 1 {
		return rank
	}
	return rank * k.stride % k.n // the product is below 2^64: see MaxKeys
}

// scrambleStride returns a stride that is coprime to n, so that it permutes the keys. A hash would map
// two ranks to some keys and distort the distribution. The stride is close to n divided by the golden
// ratio, which keeps the hottest keys far apart (Knuth, TAOCP 3, section 6.4).
func scrambleStride(n uint64) uint64 {
	s := max(1, uint64(math.Round(float64(n)/math.Phi)))
	for gcd(s, n) != 1 {
		s++
	}
	return s
}

func gcd(a, b uint64) uint64 {
	for b != 0 {
		a, b = b, a%b
	}
	return a
}
