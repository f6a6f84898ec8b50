package epaxos

import (
	"fmt"

	"nines/adapters/replica"
	"nines/adapters/replica/step"
	"nines/adapters/system"
	"nines/chaos"
)

// pointDecided is the failpoint at which a value is chosen, and only its coordinator knows that.
const pointDecided = "decided"

// System declares the system epaxos.
func System() system.System {
	return system.System{
		Name:         "epaxos",
		About:        "Egalitarian Paxos (EPaxos*), which has no leader. Any node commits a command without conflicts in one round trip",
		Open:         open(noBug),
		Deduplicates: true,
		Leaderless:   true,
		EventLoop:    true,
		CheckNodes:   checkNodes,
		Quorum:       system.Quorum{Source: "Ryabinin, Gotsman, Sutra 2025, Making Democracy Work: the slow path and recovery need a majority"},
		Guarantees:   system.Guarantees{Acknowledged: "a majority has it on disk"},
		Elections:    system.Elections{Ratio: 1},
		Unsupported:  chaos.CanTransfer | chaos.CanMember,
		Failpoints:   []string{pointDecided},
	}
}

// BrokenSystem declares the negative control broken-recovery.
func BrokenSystem() system.System {
	s := System()
	s.Name = "broken-recovery"
	s.About = "epaxos: recovery ignores pre-accepted commands. The fast path may have committed them"
	s.Open = open(ignoresFastPath)
	return s
}

// StuckSystem declares the negative control broken-takeover.
func StuckSystem() system.System {
	s := System()
	s.Name = "broken-takeover"
	s.About = "epaxos: no node recovers the commands of another. Those that depend on a crashed node's commands wait until it is back"
	s.Open = open(recoversOnlyOwn)
	return s
}

// A bug is a defect that is planted on purpose.
type bug uint8

const (
	noBug bug = iota
	ignoresFastPath
	recoversOnlyOwn
)

// open never lets a session retry a call whose node has stopped, because only that node could recognize the duplicate.
func open(planted bug) replica.Open { return step.Open(machines(planted), step.Partitioned()) }

func machines(planted bug) step.New {
	return func(env step.Config) (step.Machine, error) {
		if err := checkNodes(len(env.Members)); err != nil {
			return nil, err
		}
		return newNode(env, planted), nil
	}
}

func checkNodes(nodes int) error {
	if nodes < 1 || nodes > step.MostMembers {
		return fmt.Errorf("%d nodes: want 1 to %d", nodes, step.MostMembers)
	}
	return nil
}
