package analysis

import (
	"encoding/json"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/bench"
	"nines/internal/testenv"
	"nines/results"
	"nines/results/measure/shard"
)

// randomWatch returns a watch with overlapping probes, an outage, a failover, and perhaps wrong reads.
func randomWatch(seed uint64) Input {
	const probes, step = 1500, 10 * time.Millisecond
	random := rand.New(rand.NewPCG(seed, 0))
	in := Input{Facts: recordtest.Facts(probes * step)}
	f := &in.Facts
	f.Host = results.Endpoints
	f.Probe = 3 * step
	f.Probing = true
	f.Once = seed%5 == 3
	f.Kind = results.WatchKind
	f.MinOutage = 10 * step
	f.Away = []results.Away{{From: time.Second, To: 2 * time.Second}}
	f.Guarantees.Reads = []string{"linearizable", "local"}[seed%2]
	f.Guarantees.CommittedReads = !f.Once // which of several keys its witness shows depends on the parts
	f.Guarantees.LeaderReads = true
	const mark = 500 * step
	in.Faults = []bench.Interval{{Fault: "upgrade", Start: mark, Injected: mark, HealFrom: mark, End: mark}}
	for _, node := range f.Nodes {
		in.Events = append(in.Events, bench.Event{At: 600 * step, Kind: bench.EventLeader, Node: node, Detail: "n2", Term: 2})
	}
	readOnly := seed%5 == 4
	values := map[uint64]uint64{}
	for i := range uint64(probes) {
		s := bench.Sample{
			Due: time.Duration(i) * step, Class: bench.Main, Kind: bench.Read, Outcome: bench.OK,
			Node: uint16(i % 3), Session: i + 1, Key: shard.ProbeKey(int(i % 3)),
		}
		s.Sent = s.Due + time.Duration(random.Int64N(1e6))
		s.Done = s.Sent + time.Duration(random.Int64N(1e8))
		if f.Once {
			s.Key += i / 6 * 3
		}
		if i > 500 && i < 600 || random.IntN(30) == 0 {
			s.Outcome = []bench.Outcome{bench.Rejected, bench.Unknown, bench.Dropped}[random.IntN(3)]
		}
		switch {
		case s.Outcome == bench.Dropped:
			s.Sent = bench.Never
			s.Done = bench.Never
		case i/3%2 == 0 && !readOnly:
			s.Kind = bench.Write
			s.Arg = 1000 + i
			if s.Outcome == bench.OK || s.Outcome == bench.Unknown && random.IntN(2) == 0 {
				values[s.Key] = s.Arg
			}
		case seed%3 > 0 && s.Node == 0 && (random.IntN(80) == 0 || i == 621): // an earlier or a later value of its key
			s.Result = 1000 + i - 3 + 6*(5-random.Uint64N(40))
		default:
			s.Result = values[s.Key]
		}
		in.Samples = append(in.Samples, s)
	}
	for i, s := range in.Samples {
		if s.Kind != bench.Write || values[s.Key] != s.Arg || random.IntN(10) == 0 {
			continue
		}
		at := f.Duration + time.Second + time.Duration(i)
		final := bench.Sample{Due: at, Sent: at, Done: at, Class: bench.Final, Kind: bench.Read, Outcome: bench.OK, Key: s.Key, Result: s.Arg}
		if seed%3 == 2 && random.IntN(3) == 0 {
			final.Result = []uint64{bench.IdleValue, s.Arg - 60}[random.IntN(2)]
		}
		in.Samples = append(in.Samples, final)
	}
	return in
}

// Packing a watch, and checking its keys in pieces, changes nothing but the bystanders in the diagram of a violation.
func TestPackedWatchHasTheSameSummary(t *testing.T) {
	for seed := range testenv.SeedRange(15, 45) {
		dir := recordtest.Store(t, randomWatch(seed))
		lines := func(packAbove int64) []string {
			in, err := record.ReadPacked(dir, Thinning{Checks: 100}, nil, packAbove)
			if err != nil || record.IsPacked(&in) != (packAbove == 0) {
				t.Fatalf("seed %d: packed: %t, error: %v", seed, record.IsPacked(&in), err)
			}
			s := Analyze(in, Options{})
			for i := range s.Checks {
				s.Checks[i].Around = nil
			}
			text, err := json.MarshalIndent(s, "", " ")
			if err != nil {
				t.Fatal(err)
			}
			return strings.Split(string(text), "\n")
		}
		got := lines(0)
		for i, want := range lines(record.PackAbove) {
			if got[i] != want {
				t.Errorf("seed %d: got\n%s\nwant\n%s", seed, strings.Join(got[max(0, i-3):i+1], "\n"), want)
				break
			}
		}
	}
}
