package quantity

import (
	"testing"
	"time"
)

func check[T comparable](t *testing.T, parse func(string) (T, error), good map[string]T, bad ...string) {
	t.Helper()
	for text, want := range good {
		if got, err := parse(text); err != nil || got != want {
			t.Errorf("%q is %v (%v), want %v", text, got, err, want)
		}
	}
	for _, text := range append(bad, "", "fast", "NaN", "Inf", "1e999") {
		if got, err := parse(text); err == nil {
			t.Errorf("%q was accepted as %v", text, got)
		}
	}
}

func TestDuration(t *testing.T) {
	check(t, Duration, map[string]time.Duration{
		"0": 0, "20 ms": 20 * time.Millisecond, "1 min 30 Seconds": 90 * time.Second, "1.5d": 36 * time.Hour, "-5µs": -5000,
	}, "30", "1 2s", "1 month", "5ds")
}

func TestNumber(t *testing.T) {
	check(t, Number, map[string]float64{"1.1k": 1100, "1M": 1e6, "10_000": 1e4, "1e3": 1000}, "1m", "1k5", "k")
}

func TestCPUs(t *testing.T) {
	check(t, CPUs, map[string]float64{"0.5": 0.5, "500m": 0.5, "1m": 0.001, "2": 2}, "m", "500ms", "50%")
}

func TestRate(t *testing.T) {
	check(t, Rate, map[string]float64{
		"100": 100, "100/s": 100, "2k ops/s": 2000, "500 QPS": 500, "600/min": 10, "5 per second": 5, "50/10s": 5,
	}, "5s", "1/0s", "1MB/s", "50%")
}

func TestSize(t *testing.T) {
	check(t, Size, map[string]int64{
		"100": 100, "1KB": 1000, "1 kb": 1000, "1.5KiB": 1536, "1Mi": 1 << 20, "8 bytes": 8, "1e3": 1000, "9223372036854775807B": 1<<63 - 1,
	}, "1.5", "1Mbit", "1MB/s", "1e18GB")
}

func TestBandwidth(t *testing.T) {
	check(t, Bandwidth, map[string]float64{"1KB/s": 1000, "1 MiB/s": 1 << 20, "8Mbps": 1e6, "8mbit": 1e6}, "1MB", "1mb/s", "100/s")
}
