package metric

import "nines/analysis/internal/impact"

// episodeFields declares the metrics of episodes.json, in the order of episodes.Measures. Less is better in all.
func episodeFields() []Metric {
	return []Metric{
		{ID: NewLeader, Unit: Milliseconds, Group: impact.Duration, Label: "new leader after",
			Missing:    NotObserved,
			Definition: "time from injection until a new leader was elected"},
		{ID: Downtime, Unit: Milliseconds, Group: impact.Downtime, Label: "downtime",
			Definition: "total time in which no probe succeeded on any node, from injection to the next " +
				"fault or the end of the trial"},
		{ID: SLOOutage, Unit: Milliseconds, Group: impact.Downtime, Label: "SLO outage",
			Definition: "total time in which no probe succeeded within the deadline, from injection to the next " +
				"fault or the end of the trial"},
		{ID: "out_reads_ms", Unit: Milliseconds, Group: impact.Downtime, Label: "read probes failing",
			Definition: "total time in which no read probe succeeded, from injection to the next " +
				"fault or the end of the trial"},
		{ID: "out_writes_ms", Unit: Milliseconds, Group: impact.Downtime, Label: "write probes failing",
			Definition: "total time in which no write probe succeeded, from injection to the next " +
				"fault or the end of the trial"},
		{ID: ApplicationDowntime, Unit: Milliseconds, Group: impact.Downtime, Label: "application downtime",
			Missing: NotApplicable,
			Definition: "total time after injection in which no workload operation succeeded, if clients reach the " +
				"service through a route such as a proxy"},
		{ID: FaultyNodeDowntime, Unit: Milliseconds, Group: impact.Downtime, Label: "downtime of the faulty node",
			Missing: NotApplicable,
			Definition: "total time after injection in which probes to a node that the fault hit failed; " +
				"the longest of those nodes"},
		{ID: OtherNodesDowntime, Unit: Milliseconds, Group: impact.Downtime, Label: "downtime of other nodes",
			Missing: NotApplicable,
			Definition: "total time after injection in which probes to a node that the fault did not hit failed; " +
				"the longest of those nodes"},
		{ID: OutageBeforeHealing, Unit: Milliseconds, Group: impact.Duration, Label: "longest outage before healing",
			Definition: "the longest full outage that began between injection and healing"},
		{ID: OutageAfterHealing, Unit: Milliseconds, Group: impact.Duration, Label: "longest outage after healing",
			Missing:    NotObserved,
			Definition: "the longest full outage that began when the fault was healed, or later"},
		{ID: "partial_ms", Unit: Milliseconds, Group: impact.Downtime, Label: "some nodes unavailable",
			Definition: "total time after injection in which probes failed on some nodes and succeeded on others"},
		{ID: NodesDownBefore, Unit: Milliseconds, Group: impact.Downtime, Label: "some nodes unavailable before healing",
			Definition: "time in which only some nodes were unavailable, in periods that began before healing"},
		{ID: NodesDownAfter, Unit: Milliseconds, Group: impact.Downtime, Label: "some nodes unavailable after healing",
			Missing:    NotObserved,
			Definition: "time in which only some nodes were unavailable, in periods that began after healing"},
		{ID: Recovery, Unit: Milliseconds, Group: impact.Recovery, Label: "goodput recovered after",
			Missing:    NotObserved,
			Definition: "time from injection until goodput was back at 95% of its baseline"},
		{ID: RecoveryAfterHeal, Unit: Milliseconds, Group: impact.Recovery, Label: "goodput recovered after healing",
			Missing:    NotObserved,
			Definition: "time from healing until goodput was back at 95% of its baseline"},
		{ID: GoodputShortfall, Unit: Count, Group: impact.Recovery, Label: "goodput shortfall",
			Definition: "operations by which goodput fell short of its baseline until it recovered"},
		{ID: LastingLoss, Unit: Ratio, Group: impact.Recovery, Label: "lasting goodput loss",
			Missing: NotObserved,
			Definition: "fraction of the load that was no longer served after recovery; 0 if it is " +
				"within the baseline's noise"},
		{ID: InDoubt, Unit: Milliseconds, Group: impact.Duration, Label: "longest time in doubt",
			Missing: NotApplicable, GoBench: GoUnits{Faults: "in-doubt-sec"},
			Definition: "the longest time for which a participant in atomic commit did not know the outcome of a " +
				"transaction that it had prepared"},
		{ID: LeaderLossDetected, Unit: Milliseconds, Group: impact.Duration, Label: "leader loss detected after",
			Missing:    NotObserved,
			Definition: "time from injection until a node that the fault did not hit stopped following the leader"},
		{ID: FirstWrite, Unit: Milliseconds, Group: impact.Duration, Label: "first write after",
			Definition: "time from injection until a write succeeded again; 0 if writes never stopped"},
		{ID: AllNodesAvailable, Unit: Milliseconds, Group: impact.Duration, Label: "all nodes available after healing",
			Definition: "time from healing until probes succeeded on every node again"},
		lostWrites(),
		{ID: MissedReads, Unit: Count, Group: impact.Record, Label: "reads that missed a write",
			Safety:     true,
			Aggregate:  Sum,
			Definition: "probe reads that did not find a write that had already been acknowledged"},
	}
}
