package history

import (
	"bufio"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"nines/bench"
	"nines/internal/table"
	"nines/results"
	"nines/results/measure/shard"
)

// WriteCSV writes a history in the CSV format that [Read] accepts: one row per operation, ordered by
// scheduled send time. The phase column says which phase of the trial or which fault that time falls in.
// For a sharded system, a further column names the shard of each probe. The column reason has [bench.Sample.Reason].
// For an existing cluster, the columns unfinished and doubtful follow, from the Unfinished of the facts.
// The error is an [*Unwritable] if the history cannot be exported.
func WriteCSV(w io.Writer, h *History) error {
	txns, err := h.records()
	if err != nil {
		return err
	}
	out := bufio.NewWriterSize(w, 1<<16)
	shards := shard.Of(&h.Facts)
	columns := h.columns(len(shards) > 0)
	var names []string
	for _, column := range columns {
		names = append(names, historyColumns[column].Name)
	}
	fmt.Fprintln(out, strings.Join(names, ","))
	var row []byte
	for _, i := range inOrder(h.Samples) {
		s := &h.Samples[i]
		row = row[:0]
		for at, column := range columns {
			if at > 0 {
				row = append(row, ',')
			}
			if column == colShard {
				row = append(row, quoted(h.shardOf(s, shards))...)
			} else {
				row = h.cell(row, column, s, txns)
			}
		}
		if _, err := out.Write(append(row, '\n')); err != nil {
			return fmt.Errorf("write history: %w", err)
		}
	}
	if err := out.Flush(); err != nil {
		return fmt.Errorf("write history: %w", err)
	}
	return nil
}

// columns returns the columns of the history's CSV file.
func (h *History) columns(sharded bool) (all []int) {
	for column := range colShard {
		all = append(all, column)
	}
	if sharded {
		all = append(all, colShard)
	}
	all = append(all, colReason)
	if results.KindOf(&h.Facts).OnExistingCluster() || h.Facts.Unfinished != nil {
		all = append(all, colUnfinished, colDoubtful)
	}
	if results.KindOf(&h.Facts).HasWatchers() {
		all = append(all, colRevision, colThrough)
	}
	if results.KindOf(&h.Facts).ElectsHolder() {
		all = append(all, colToken, colRevision)
	}
	return all
}

// inOrder returns the indices of the samples, ordered by scheduled send time.
func inOrder(samples []bench.Sample) []int32 {
	order := make([]int32, len(samples))
	for i := range order {
		order[i] = int32(i)
	}
	slices.SortStableFunc(order, func(a, b int32) int { return int(min(1, max(-1, samples[a].Due-samples[b].Due))) })
	return order
}

func byID(records []bench.TxnRecord) map[uint64]*bench.TxnRecord {
	of := make(map[uint64]*bench.TxnRecord, len(records))
	for i := range records {
		of[records[i].ID] = &records[i]
	}
	return of
}

// cell appends one cell of an operation.
func (h *History) cell(b []byte, column int, s *bench.Sample, txns map[uint64]*bench.TxnRecord) []byte {
	answered := s.Outcome == bench.OK
	var record *bench.TxnRecord // nil for a dropped transaction
	if s.Kind == bench.Transact {
		record = txns[s.TxnID()]
	}
	switch column {
	case colSession:
		return h.session(b, s.Session)
	case colNode:
		if h.hasNode(s) {
			return append(b, quoted(h.node(s))...)
		}
	case colKind:
		return append(b, h.kind(s)...)
	case colKey:
		return h.key(b, s.Key)
	case colArg:
		switch {
		case record != nil:
			return append(b, quoted(string(h.csvFormatter().micros(nil, record.Txn, nil)))...)
		case s.Kind == bench.Write || s.Kind == bench.CAS:
			return h.value(b, s.Arg)
		}
	case colResult:
		switch {
		case bench.IsMismatch(s):
			return append(b, "false"...)
		case record != nil && answered:
			return append(b, quoted(string(h.csvFormatter().micros(nil, record.Txn, record.Reply)))...)
		case answered && (s.Kind == bench.Read || s.Kind == bench.CAS || s.Kind == bench.Receive):
			return h.appendResult(b, s)
		}
	case colExpect:
		if s.Kind == bench.CAS {
			return h.value(b, s.Expect)
		}
	case colOutcome:
		return append(b, s.Outcome.String()...)
	case colDue:
		return appendMillis(b, s.Due)
	case colSent:
		return appendMillis(b, s.Sent)
	case colDone:
		return appendMillis(b, s.Done)
	case colUser:
		return strconv.AppendUint(b, uint64(s.User), 10)
	case colClass:
		return append(b, s.Class.String()...)
	case colSize:
		return strconv.AppendUint(b, uint64(s.Size), 10)
	case colObject:
		return append(b, h.object(s)...)
	case colPhase:
		return append(b, quoted(h.phase(s))...)
	case colReason:
		return append(b, s.Reason().String()...)
	case colRevision, colThrough:
		return appendRevision(b, s, column)
	case colToken:
		return appendToken(b, s)
	case colUnfinished:
		return append(b, h.Facts.Unfinished.Find(s).Class...)
	case colDoubtful:
		if h.Facts.Unfinished.Find(s).Doubtful {
			return append(b, "true"...)
		}
	}
	return b
}

// kind returns the value of an operation's kind column.
func (h *History) kind(s *bench.Sample) string {
	switch {
	case s.Kind != bench.CAS || h.object(s) != bench.Locks:
		return s.Kind.String()
	case bench.Held(s.Arg):
		return acquire
	}
	return release
}

// object returns the data type of an operation's key, or "" for a register.
func (h *History) object(s *bench.Sample) bench.Object {
	if h.Facts.Object == bench.Registers || s.Class == bench.Probe {
		return ""
	}
	return h.Facts.Object
}

// appendResult writes the result of a read or a swap. An untouched counter is 0, not nil.
func (h *History) appendResult(b []byte, s *bench.Sample) []byte {
	if h.object(s) == bench.Counters {
		return strconv.AppendInt(b, int64(s.Result), 10)
	}
	return h.value(b, s.Result)
}

func (h *History) node(s *bench.Sample) string {
	if int(s.Node) < len(h.Facts.Nodes) {
		return h.Facts.Nodes[s.Node]
	}
	return fmt.Sprintf("n%d", s.Node+1)
}

// shardOf returns the name of the shard that a probe was sent to, or "" for another operation.
func (h *History) shardOf(s *bench.Sample, shards []results.Shard) string {
	if i := shard.OfProbe(s.Key); s.Class == h.Facts.ProbeClass() && i < len(shards) {
		return shards[i].Name
	}
	return ""
}

// phase describes the phase of the trial in which an operation was scheduled.
func (h *History) phase(s *bench.Sample) string {
	switch {
	case s.Class == bench.Preload || s.Class == bench.Final:
		return s.Class.String()
	case s.Due < 0:
		return "warm-up"
	}
	phase := "before"
	for i, f := range h.Faults {
		switch {
		case f.NA != "" || s.Due < f.Start:
		case s.Due < f.End || f.End <= f.Start:
			return fmt.Sprintf("during %d %s", i+1, f.Fault)
		default:
			phase = "after"
		}
	}
	return phase
}

// csvFormatter returns a formatter for the keys and values in CSV cells.
func (h *History) csvFormatter() ednFormatter {
	p := h.formatter()
	p.forCSV = true
	return p
}

// session appends a session's CSV cell to b. Like the key and value methods, it uses the name from the
// imported file, if there is one.
func (h *History) session(b []byte, s uint64) []byte {
	if names := h.formatter().names; names != nil {
		if text, ok := names.Sessions.Text(s); ok {
			return append(b, quoted(text)...)
		}
	}
	return strconv.AppendUint(h.csvFormatter().wide(b, 's', s), s, 10)
}

func (h *History) key(b []byte, k uint64) []byte {
	if names := h.formatter().names; names != nil {
		if text, ok := names.Keys.Text(k); ok {
			return append(b, quoted(text)...)
		}
	}
	return h.csvFormatter().key(b, k)
}

func (h *History) value(b []byte, v uint64) []byte {
	if names := h.formatter().names; names != nil {
		if text, ok := names.Values.Text(v); ok {
			return append(b, quoted(text)...)
		}
	}
	return h.csvFormatter().value(b, v)
}

// appendMillis appends a time in milliseconds, with nanosecond precision. It appends nothing for
// [bench.Never].
func appendMillis(b []byte, at time.Duration) []byte {
	if at == bench.Never {
		return b
	}
	if at < 0 {
		b, at = append(b, '-'), -at
	}
	b = strconv.AppendInt(b, int64(at/time.Millisecond), 10)
	part := int64(at % time.Millisecond)
	if part == 0 {
		return b
	}
	b = append(b, '.')
	for scale := int64(time.Millisecond) / 10; part > 0; scale /= 10 {
		b = append(b, '0'+byte(part/scale))
		part %= scale
	}
	return b
}

// quoted returns an escaped CSV cell, quoted if necessary.
func quoted(text string) string {
	if text = table.EscapeCell(text); !strings.ContainsAny(text, ",\"\r\n") {
		return text
	}
	return `"` + strings.ReplaceAll(text, `"`, `""`) + `"`
}
