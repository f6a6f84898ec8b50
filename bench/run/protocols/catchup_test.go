package protocols_test

import (
	"math"
	"testing"

	"nines/analysis"
	"nines/bench/run/protocols"
	"nines/internal/testenv"
)

// The follower misses over 5,000 entries, so it needs a snapshot. That takes 10 s, in which 3,000 more arrive:
// https://github.com/hashicorp/consul/issues/6186.
func TestFollowerNeverCatchesUpIfTheLogIsTooShort(t *testing.T) {
	testenv.Slow(t)
	const scenario = `systems: [%s]
leader: n1
duration: 103s
load: {rate: 300, policy: leader}
probes: {rate: 10}
workload: {keys: 10000, value_size: 1000, reads: 0, distribution: uniform}
batch: {snapshot_every: 500, trailing: %d}
faults:
  - {at: 1s, for: 102s, fault: "rate(n1 -> n3, 1MB/s)"}
  - {at: 5s, for: 20s, fault: crash(n3)}`
	for _, system := range []string{"etcdraft", "hashiraft"} {
		for trailing, snapshots := range map[int]int{200: 7, 5000: 1} {
			r := analysis.Analyze(record(t, protocols.All(), scenario, system, trailing), analysis.Options{}).Episodes[1].Redundancy
			never := len(r.NeverCaughtUp()) > 0
			if *r.Transfers != snapshots || never != (snapshots > 1) || r.Censored != never {
				t.Errorf("%s with %d trailing entries: %d snapshots, never caught up: %t, %+v", system, trailing, *r.Transfers, never, r)
			}
		}
	}
}

// The follower needs the whole data set as a snapshot, while new writes take their part of its link. The transfers of
// hashiraft are long, because it may first wait 10 s for a request that it sent to the crashed node.
func TestCatchUpTakesTheSizeOverTheSpareBandwidth(t *testing.T) {
	const scenario = `systems: [%s]
transport: tcp
leader: n1
duration: 250s
load: {rate: %d, policy: leader, arrivals: constant}
probes: {rate: 0}
workload: {keys: %d, value_size: 1000, reads: 0, distribution: uniform}
batch: {max_entries: 64, snapshot_every: 100, trailing: %d}
faults:
  - {at: 1s, for: 249s, fault: "rate(n1 -> n3, %dB/s)"}
  - {at: 2s, for: 155s, fault: crash(n3)}`
	const valueSize = 1000
	for _, c := range []struct {
		system           string
		rate, keys, link int
	}{
		{"etcdraft", 5, 1000, 100_000}, {"etcdraft", 5, 4000, 100_000}, {"etcdraft", 10, 1000, 25_000},
		{"hashiraft", 5, 6000, 100_000},
	} {
		in := record(t, protocols.All(), scenario, c.system, c.rate, c.keys, 120*c.rate, c.link)
		r := analysis.Analyze(in, analysis.Options{}).Episodes[1].Redundancy
		want := 1000 * float64(c.keys*valueSize) / float64(c.link-c.rate*valueSize)
		if math.Abs(float64(r.AfterHealing)/want-1) > 0.25 || r.Censored || *r.Transfers != 1 {
			t.Errorf("%+v: caught up after %v ms and %d snapshots, want %.0f ms", c, r.AfterHealing, *r.Transfers, want)
		}
	}
}

func TestEveryReplicatedProtocolReportsItsRedundancy(t *testing.T) {
	const faults = `
duration: 32s
load: {rate: 20}
probes: {rate: 10}
faults:
  - {at: 2s, for: 3s, fault: "delay(all, 5ms)"}
  - {at: 8s, for: 3s, fault: crash(n2)}
  - {at: 18s, for: 4s, fault: isolate(n1)}`
	for _, system := range []string{"raft", "etcdraft", "hashiraft", "paxos", "omnipaxos", "epaxos", "2pc-raft", "calvin"} {
		workload := map[string]string{"2pc-raft": "\nworkload: {name: bank}", "calvin": "\nworkload: {name: bank}"}[system]
		s := analysis.Analyze(record(t, protocols.All(), "systems: [%s]%s"+faults, system, workload), analysis.Options{})
		for i, away := range []analysis.MS{0, 3000, 4000} {
			r := s.Episodes[i].Redundancy
			if r == nil {
				t.Errorf("%s has no redundancy", system)
				break
			}
			if math.Abs(float64(r.Lacking-r.AfterHealing-away)) > 1 || r.Censored || away == 0 && r.Lacking != 0 {
				t.Errorf("%s under %s: %+v, want %v ms before healing", system, s.Episodes[i].Fault, r, away)
			}
		}
	}
}

func TestSystemWithoutReplicasHasNoRedundancy(t *testing.T) {
	for _, system := range []string{"systems: [single]", "systems: [2pc]\nworkload: {name: bank}"} {
		in := record(t, protocols.All(), "%s\nduration: 3s\nload: {rate: 10}\nfaults: [{at: 1s, for: 1s, fault: crash(n1)}]", system)
		if r := analysis.Analyze(in, analysis.Options{}).Episodes[0].Redundancy; r != nil || in.Positions != nil {
			t.Errorf("%s: %+v, and %d positions", system, r, len(in.Positions))
		}
	}
}
