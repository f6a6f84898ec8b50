package verdict

import (
	"fmt"
	"slices"

	"nines/analysis/linear"
	"nines/bench"
)

// explainUncommitted corrects the reason for a read of a value that exists only inside a transaction.
// The register check sees just the net effect of each transaction, so it reports such a value as never
// written.
func (t *trial) explainUncommitted(r registers, got linear.Result) linear.Result {
	if got.Verdict != linear.Illegal || len(got.Bad) != 1 || r.from == nil {
		return got
	}
	read, reader := &r.ops[got.Bad[0]], &t.Samples[r.sample(got.Bad[0])]
	names := t.names()
	found := fmt.Sprintf("%s: the operation at %s found %s", names.Place(read.Key), names.Span(read.Sent, read.Done), names.Value(read.Result))
	writes := func(m bench.Micro) bool { return m.Key == read.Key && (m.Kind == bench.Write || m.Kind == bench.CAS) }
	for _, record := range t.Txns {
		micros := record.Txn.Micros
		at := slices.IndexFunc(micros, func(m bench.Micro) bool { return writes(m) && m.Arg == read.Result })
		switch {
		case at < 0 || read.Result == bench.IdleValue:
		case reader.Kind == bench.Transact && reader.TxnID() == record.ID:
			got.Why = found + ", which the same transaction wrote only afterwards"
		case slices.ContainsFunc(micros[at+1:], writes):
			got.Why = "G1b (a read of an intermediate version): " + found + ", which another transaction wrote and then overwrote"
			return got
		}
	}
	return got
}
