package metric

import (
	"cmp"

	"nines/analysis/internal/number"
	"nines/analysis/stats"
)

// A Need is a set of conditions without which a trial has no value of a metric. They are known before it runs.
type Need int

// The conditions.
const (
	Probes           Need = 1 << iota // probes measure outages
	Writes                            // the trial is not read-only
	UniqueWrites                      // every probe writes a new key, which is read back
	WorkloadReads                     // the workload has reads
	WorkloadWrites                    // the workload has writes
	Broker                            // the workload is messages
	Transactions                      // see [Transactional]
	AtomicCommit                      // the nodes report their time in doubt
	Leader                            // the nodes report their leader
	WeakReads                         // the system does not declare linearizable reads
	Route                             // clients reach the service through an application, a proxy or the like
	RealTime                          // the trial does not run in virtual time
	StartedCluster                    // nines starts the nodes
	ServerProcesses                   // nines starts the nodes as processes of their own
	Counters                          // nines sees the traffic and the disks of the nodes
	ExistingCluster                   // nines is a client of a cluster that it did not start
	Operation                         // a fault is a rolling restart or a replacement
	Replicas                          // some nodes are replicas of each other
	SeveralNodes                      // the cluster has more than one node
	CPUModel                          // CPU time is modeled
	Election                          // the workload is leader-election
	Watchers                          // the workload is watchers
	KeyedApplication                  // the requests of an application carry keys and values
	Deliveries                        // the workload is messages or watchers
)

// Needs reports whether the metric needs any of the conditions. A metric of outages needs the requests that show them.
func (m Metric) Needs(n Need) bool { return m.needs()&n != 0 }

func (m Metric) needs() Need { return m.Requires | m.Stream.needs() }

// MinRequests returns how many requests a trial needs to have a value of a percentile, and 0 for any other metric.
func (m Metric) MinRequests() int {
	q := cmp.Or(m.Quantile, 1-m.Tail)
	if q == 1 {
		return 0
	}
	return stats.SampleSizeFor(q, number.Confidence)
}
