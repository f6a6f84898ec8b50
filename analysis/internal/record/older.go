package record

import (
	"cmp"
	"strconv"
	"strings"

	"nines/internal/base/quorum"
	"nines/internal/base/recordvalues"
	"nines/internal/measurement/trialkind"
	"nines/results"
)

// completeOlderFacts fills in the fields that the analysis needs and that earlier releases did not record. It is the
// only place that infers them from a message or a name. The texts are those of the releases, so they must not change.
func completeOlderFacts(f *results.Facts) {
	if f.FailureKind == "" && strings.Contains(f.Failure, "the client has failed") {
		f.FailureKind = recordvalues.ClientFailed
	}
	if design := &f.Guarantees.Design; *design == (recordvalues.Design{}) {
		design.Synchronous = f.Adapter == "3pc"
		design.ScenarioTiming = f.Adapter == "etcd"
	}
}

// QuorumOf returns the quorum that the system of a trial declared. Earlier releases recorded none, so for their
// built-in systems it returns what those would have declared. f may come from a stored summary.
func QuorumOf(f *results.Facts) quorum.Rule {
	switch design := f.Guarantees.Design; {
	case f.Guarantees.Partitioned && len(f.Shards) == 0: // each node is a shard
		return quorum.All()
	case f.Tolerance != nil:
		return quorum.Rule{Elect: quorum.Size(f.Tolerance.Elect), Serve: quorum.Size(f.Tolerance.Serve)}
	case design.Quorum.Declared():
		return design.Quorum
	case design.PrimaryAlone:
		return quorum.Of(1)
	}
	// The configuration of an existing cluster is unknown. A system file may have any name, and cites no source.
	fromFile := f.Guarantees.Survives != "" && f.Guarantees.Source == ""
	if fromFile || !trialkind.Of(f).StartedCluster() {
		return quorum.Rule{}
	}
	switch f.Adapter {
	case "paxos", "paxos-classic":
		flexible, _ := quorum.Parse(f.Settings["quorums"]) // it is empty for majorities
		return cmp.Or(flexible, quorum.Majority())
	case "etcdraft", "hashiraft", "raft", "omnipaxos", "2pc-raft", "etcd", "nats", "patroni", "zookeeper":
		return quorum.Majority()
	case "2pc", "3pc", "paxoscommit", "pg2pc", "redis-cluster", "valkey-cluster":
		return quorum.All()
	case "redis", "valkey":
		wait, _ := strconv.Atoi(f.Settings["wait"]) // an absent setting is 0
		connected, _ := strconv.Atoi(f.Settings["min-replicas"])
		return quorum.ElectedPrimary(max(wait, connected))
	}
	return quorum.Rule{}
}
