package txn_test

import (
	"context"
	"fmt"
	"time"

	"nines/analysis/txn"
	"nines/bench"
)

// Two concurrent transactions each read the list that the other appends to, and find it empty.
// Snapshot isolation allows this write skew; serializability does not.
func ExampleCheck() {
	var samples []bench.Sample
	var records []bench.TxnRecord
	for i, keys := range [][2]uint64{{1, 2}, {2, 1}} {
		id := uint64(i + 1)
		samples = append(samples, bench.Sample{Session: id, Kind: bench.Transact, Arg: id, Done: time.Millisecond, Outcome: bench.OK})
		records = append(records, bench.TxnRecord{
			ID:    id,
			Txn:   &bench.Txn{Micros: []bench.Micro{{Kind: bench.List, Key: keys[0]}, {Kind: bench.Append, Key: keys[1], Arg: 7}}},
			Reply: &bench.TxnReply{Found: make([]bench.Found, 2)},
		})
	}
	r := txn.Check(context.Background(), samples, records, txn.Options{Level: txn.Serializable})
	fmt.Println(r.Verdict, r.Anomalies[0].Name)
	// Output: illegal G2-item
}
