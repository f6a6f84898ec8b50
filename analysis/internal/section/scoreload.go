package section

import (
	"fmt"
	"slices"

	"nines/analysis"
	"nines/analysis/internal/view"
	"nines/analysis/scorecard"
	"nines/internal/humanize"
)

// This file has the tables of a scorecard's steps in which all systems get the same load.

// firstTrial returns a trial of a step of any system, or nil.
func (k scoreKind) firstTrial(step string) *analysis.Summary {
	for i := range k.scores {
		if trials := k.scores[i].Steps.ByName()[step].Trials; len(trials) > 0 {
			return &trials[0]
		}
	}
	return nil
}

// rate describes the load of a trial, as in "100 writes/s".
func (k scoreKind) rate(trial *analysis.Summary) string {
	return humanize.Three(trial.Facts.Rate) + " " + k.operation + "s/s"
}

// cost has the messages and fsyncs. Without the step idle, which earlier releases lack, it has them only per request.
func (k scoreKind) cost() Table {
	columns := []scoreColumn{
		{"idle: messages per second", func(s *view.Score) view.Value { return s.MessageCost.Idle }},
		{"idle: fsyncs per second", func(s *view.Score) view.Value { return s.SyncCost.Idle }},
		{"messages per " + k.operation, func(s *view.Score) view.Value { return s.MessageCost.Write }},
		{"fsyncs per " + k.operation, func(s *view.Score) view.Value { return s.SyncCost.Write }},
		{"messages per read", func(s *view.Score) view.Value { return s.MessageCost.Read }},
		{"fsyncs per read", func(s *view.Score) view.Value { return s.SyncCost.Read }},
	}
	title, basis := "Idle cost, and the cost of a further "+k.operation, "Between no load and %s, summed over the nodes. Batching lowers the cost at higher rates."
	if k.firstTrial(scorecard.IdleStep) == nil {
		title, basis = "Cost per "+k.operation, "At %s, summed over the nodes. It includes the heartbeats, so it depends on the rate."
		columns = []scoreColumn{
			{"messages", func(s *view.Score) view.Value { return s.Messages }},
			{"fsyncs", func(s *view.Score) view.Value { return s.Syncs }},
		}
	}
	t := k.table(title, columns...)
	if trial := k.firstTrial(scorecard.CostStep); trial != nil {
		t.note(fmt.Sprintf(basis, k.rate(trial)))
	}
	if slices.ContainsFunc(k.scores, func(s view.Score) bool { return s.CostAtHalfLoad }) {
		t.note("Measured at half the max throughput, where batching lowers the cost.")
	}
	return t
}

func (k scoreKind) latency() Table {
	t := k.table("Latency of "+k.operation+"s and reads",
		scoreColumn{"p50", func(s *view.Score) view.Value { return s.LowRateP50 }},
		scoreColumn{"p50 in 3 regions", func(s *view.Score) view.Value { return s.RegionP50 }},
		scoreColumn{"reads: p50", func(s *view.Score) view.Value { return s.ReadP50 }},
		scoreColumn{"reads: p50 in 3 regions", func(s *view.Score) view.Value { return s.RegionReadP50 }},
		scoreColumn{"all nodes: p99", func(s *view.Score) view.Value { return s.AllNodesP99 }},
		scoreColumn{"all nodes: good", func(s *view.Score) view.Value { return s.AllNodesGood }})
	if trial := k.firstTrial(scorecard.CostStep); trial != nil {
		t.note("At " + k.rate(trial) + ", or as many reads, with hardly any conflicts.")
	}
	if k.firstTrial(scorecard.RegionStep) != nil {
		t.define("3 regions: the same rate, from clients in every region.")
	}
	spread := func(s view.Score) bool {
		return len(s.Steps.Regions.Trials) > 0 && view.PlacementOf(&s.Steps.Regions.Trials[0]).Spread
	}
	if slices.ContainsFunc(k.scores, spread) {
		t.note("The leaders of replicated shards are spread over the regions, as unreplicated shards are.")
	}
	if trial := k.firstTrial(scorecard.ProposerStep); trial != nil {
		t.note(fmt.Sprintf("All nodes: %s spread over all nodes, which compete if there is no leader. Good: succeeded within %s.",
			k.rate(trial), duration(trial.Facts.Deadline)))
	}
	t.noteOverload()
	return t
}

func (k scoreKind) contention() Table {
	trial := k.firstTrial(scorecard.HotKeyStep)
	if trial == nil {
		return Table{}
	}
	if k.commit {
		t := k.table("Commits under contention, in 3 regions",
			scoreColumn{"one counter", func(s *view.Score) view.Value { return s.Contention.HotKey }},
			scoreColumn{"few accounts", func(s *view.Score) view.Value { return s.Contention.FewAccounts }})
		t.note("Of " + k.rate(trial) + ". The counter is in one shard.")
		if few := k.firstTrial(scorecard.FewAccountsStep); few != nil && few.Facts.Bank != nil {
			t.note(fmt.Sprintf("Few accounts: each transfer is between two of %d accounts, in different shards.", few.Facts.Bank.Accounts))
		}
		return t
	}
	t := k.table("Writes to a hot key, in 3 regions",
		scoreColumn{"10% of writes: p50", func(s *view.Score) view.Value { return s.Contention.SomeP50 }},
		scoreColumn{"10% of writes: p99", func(s *view.Score) view.Value { return s.Contention.SomeP99 }},
		scoreColumn{"p50", func(s *view.Score) view.Value { return s.Contention.P50 }},
		scoreColumn{"p99", func(s *view.Score) view.Value { return s.Contention.P99 }},
		scoreColumn{"downtime if the leader crashes", func(s *view.Score) view.Value { return s.Contention.Crash }},
		scoreColumn{"downtime if a follower crashes", func(s *view.Score) view.Value { return s.Contention.FollowerCrash }})
	t.note("At " + k.rate(trial) + " to one key, from clients in every region. Without a leader, both crashes hit a random node.")
	if k.firstTrial(scorecard.ConflictStep) != nil {
		t.note("10% of writes: only that fraction goes to the hot key, and the others hardly conflict.")
	}
	t.noteOverload()
	return t
}

// sizes returns the capacity and the load of the busiest node, by the number of nodes.
func (k scoreKind) sizes() Table {
	var all []int
	for i := range k.scores {
		for _, size := range k.scores[i].Sizes {
			all = appendNew(all, size.Nodes)
		}
	}
	slices.Sort(all)
	var capacity, busiest []scoreColumn
	for _, n := range all {
		nodes := humanize.Count(n, "node")
		capacity = append(capacity, scoreColumn{"capacity of " + nodes, func(s *view.Score) view.Value { return s.Size(n).Capacity }})
		busiest = append(busiest, scoreColumn{"busiest of " + nodes, func(s *view.Score) view.Value { return s.Size(n).Busiest }})
	}
	t := k.table("Capacity for "+k.operation+"s by cluster size, with one modeled CPU per node", slices.Concat(capacity, busiest)...)
	if k.firstTrial(scorecard.CapacityStep) != nil {
		t.note("Capacity: the throughput of closed-loop clients, spread over the nodes. It is a lower bound if they saturated no node. " +
			"A system is chosen for it only if it would also win with any one modeled cost halved or doubled.")
	}
	unmetered, _ := split(k.scores, func(s view.Score) bool { return s.Size(largestSize).Unmetered })
	if len(unmetered) > 0 {
		t.note("Applying commands cost nothing for " + humanize.All(titlesOf(unmetered)) + ", so that capacity cannot win.")
	}
	if trial := k.firstTrial(scorecard.NodeLoadStep); trial != nil {
		t.note("Busiest: the CPU utilization of the busiest node at " + k.rate(trial) + ".")
	}
	if slices.ContainsFunc(k.scores, func(s view.Score) bool { return s.Commit && s.Replicated() }) {
		t.note("Further nodes form further shards. A single replicated shard needs no commit protocol.")
	}
	t.note(modeledNote)
	t.noteOverload()
	return t
}
