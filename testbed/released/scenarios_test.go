package released

import (
	"fmt"
	"math/rand/v2"
	"strings"
)

// generateScenario returns a scenario in virtual time. It uses only fields that the last release has, and only systems
// whose histories repeat exactly.
func generateScenario(seed uint64) string {
	random := rand.New(rand.NewPCG(seed, 0))
	pick := func(options ...string) string { return options[random.IntN(len(options))] }
	var text strings.Builder
	field := func(name, value string) { fmt.Fprintf(&text, "%s: %s\n", name, value) }

	var faults []string
	if usesTransactions := random.IntN(4) == 0; usesTransactions {
		field("systems", pick("2pc", "3pc", "paxoscommit", "2pc-raft", "[2pc, paxoscommit]"))
		field("workload", pick("{name: bank, accounts: 1000}", "{name: append}"))
		field("probes", "{rate: 25}")
		faults = []string{"kill(n1)", "crash(n2)", "isolate(n1)", "loss(all, 5%)", "slow-sync(n1, 20ms)"}
	} else {
		field("systems", pick("etcdraft", "raft", "paxos", "omnipaxos", "[etcdraft, paxos]"))
		field("nodes", pick("3", "3", "5"))
		field("workload", "{name: "+pick("ycsb-a", "ycsb-b", "register")+", keys: 100}")
		field("probes", "{rate: 25, once: "+pick("on", "off")+"}")
		otherFault := pick("kill(follower)", "kill(all)", "loss(all, 20%)", "delay(leader -> rest, 200ms)",
			"one-way(leader -> rest)", "slow-sync(leader, 50ms)", "restart(rolling)", "transfer-leader(follower)")
		faults = []string{pick("kill(leader)", "crash(leader)"), pick("isolate(leader)", "stop(leader)"), otherFault}
	}
	field("time", "virtual")
	field("seed", fmt.Sprint(1+random.IntN(1000)))
	field("repeat", pick("1", "1", "2", "4"))
	field("links", pick("lan", "3-region"))
	arrivals := pick("rate: 20", "rate: 50", "rate: 100, arrivals: constant", "rate: 50, abandon: 1s")
	field("load", "{"+arrivals+", deadline: "+pick("500ms", "1s")+"}")

	step := func(times string) string { return fmt.Sprintf("{%s, fault: %q}", times, pick(faults...)) }
	switch random.IntN(8) {
	case 0:
		field("duration", "20s")
	case 1, 2:
		field("duration", "25s")
		field("faults", "["+step("at: 8s, for: 5s")+"]")
	case 3:
		field("duration", "35s")
		field("faults", "["+step("at: 8s, for: 4s")+", "+step("at: 20s, for: 5s")+"]")
	case 4:
		field("duration", "65s")
		field("faults", "["+step("at: 8s, every: 15s, for: 5s")+"]")
	default:
		episodes := fmt.Sprintf("at: 8s, for: 6s, episodes: %d", 2+random.IntN(5))
		field("faults", "["+step(episodes+pick("", ", hold: 500ms"))+"]")
	}
	return text.String()
}
