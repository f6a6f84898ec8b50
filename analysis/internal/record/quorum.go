package record

import (
	"nines/results"
	"nines/results/measure/quorum"
)

// QuorumOf returns the quorum of the system of a trial, or the zero value if that is unknown.
func QuorumOf(f *results.Facts) quorum.Rule {
	design := f.Guarantees.Design
	switch {
	case f.Guarantees.Partitioned && len(f.Shards) == 0: // each node is a shard
		return quorum.All()
	case f.Tolerance != nil:
		return quorum.Rule{Elect: quorum.Size(f.Tolerance.Elect), Serve: quorum.Size(f.Tolerance.Serve)}
	case design.PrimaryAlone && !design.Quorum.Declared():
		return quorum.Of(1)
	}
	return design.Quorum
}
