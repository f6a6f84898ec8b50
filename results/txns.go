package results

import (
	"fmt"
	"sync"

	"nines/bench"
)

// txnRow is one row of txns.parquet: one micro-operation.
type txnRow struct {
	Txn    uint64   `parquet:"txn"`
	Pos    uint32   `parquet:"pos"`
	Kind   string   `parquet:"kind,dict"`
	Key    uint64   `parquet:"key"`
	Arg    uint64   `parquet:"arg"`
	Expect uint64   `parquet:"expect"`
	Found  *uint64  `parquet:"found,optional"`
	List   []uint64 `parquet:"list"`
}

const aboutTxns = "One row per micro-operation of a transaction that was sent; the rows of a transaction are consecutive. txn is the arg of the " +
	"transaction's row in samples.parquet, which has its outcome and times. pos counts from 0. kind: read, write, cas, append, list, " +
	"add, pop or scan. arg is the id of the value written, the element appended, the number added (an int64), or the key limit of " +
	"a scan. expect is the value that a cas replaces. found is the previous value, or the element that a pop removed, and is null " +
	"unless the transaction succeeded. list is the elements that a list read returned, or the value ids that a scan returned."

// groupElements limits the number of list elements in a row group, as rowsPerGroup limits its rows.
const groupElements = 1 << 18

// A TxnWriter streams transaction records into a txns.parquet in bounded memory. The file appears at its
// path when the writer is closed, and never after an error.
type TxnWriter struct {
	mu  sync.Mutex // never held across a sleep
	out *columnFile[txnRow]

	// Buffered rows, and the backing storage for their pointers and slices. Records are copied, because
	// the caller may reuse their lists.
	rows     []txnRow
	found    [rowsPerBatch]uint64
	elements []uint64
	inGroup  int // list elements in the current row group
}

var _ bench.TxnRecorder = (*TxnWriter)(nil)

// CreateTxns starts a transactions file.
func CreateTxns(path string) (*TxnWriter, error) {
	out, err := createColumns[txnRow](path, aboutTxns)
	if err != nil {
		return nil, err
	}
	return &TxnWriter{out: out, rows: make([]txnRow, 0, rowsPerBatch)}, nil
}

// RecordTxn appends one transaction's micro-operations and results. After a write error, it keeps
// returning that error.
func (w *TxnWriter) RecordTxn(r bench.TxnRecord) error {
	if r.Txn == nil || len(r.Txn.Micros) == 0 {
		return fmt.Errorf("record transaction %#x: it has no micro-operations", r.ID)
	}
	if r.Reply != nil && len(r.Reply.Found) != len(r.Txn.Micros) {
		return fmt.Errorf("record transaction %#x: the reply has %d results for %d micro-operations", r.ID, len(r.Reply.Found), len(r.Txn.Micros))
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	for pos := range r.Txn.Micros {
		if len(w.rows) == rowsPerBatch {
			w.flush()
		}
		w.add(&r, pos)
	}
	return w.out.err
}

func (w *TxnWriter) add(r *bench.TxnRecord, pos int) {
	m := &r.Txn.Micros[pos]
	row := txnRow{Txn: r.ID, Pos: uint32(pos), Kind: m.Kind.String(), Key: m.Key, Arg: m.Arg, Expect: m.Expect}
	if r.Reply != nil {
		f := &r.Reply.Found[pos]
		at := &w.found[len(w.rows)]
		*at = f.Value
		row.Found = at
		first := len(w.elements)
		w.elements = append(w.elements, f.List...)
		row.List = w.elements[first:len(w.elements):len(w.elements)]
	}
	w.rows = append(w.rows, row)
}

// flush writes the buffered rows. An error is kept in w.out.err.
func (w *TxnWriter) flush() {
	w.out.write(w.rows)
	w.inGroup += len(w.elements)
	if w.inGroup >= groupElements {
		w.out.endGroup()
		w.inGroup = 0
	}
	w.rows, w.elements = w.rows[:0], w.elements[:0]
}

// Close completes the file and moves it into place, or removes it after an error. A second call does
// nothing.
func (w *TxnWriter) Close() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.flush()
	return w.out.close()
}

// discard removes the unfinished file.
func (w *TxnWriter) discard() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.out.discard()
}
