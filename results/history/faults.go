package history

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"nines/bench"
	"nines/internal/table"
	"nines/internal/text"
	"nines/results"
)

const (
	faultName = iota
	faultStart
	faultEnd
	faultNodes
	faultInjected
	faultHeal
	allFaultColumns
)

// The columns of a faults file. An empty cell means that the value is not given.
var faultColumns = [allFaultColumns]table.Column{
	faultName:     {Name: "fault"},
	faultStart:    {Name: "start_ms", Instant: true}, // injection began
	faultEnd:      {Name: "end_ms", Instant: true},   // healing was complete; empty: the fault was never healed
	faultNodes:    {Name: "nodes", Optional: true},   // the affected nodes, separated by spaces
	faultInjected: {Name: "injected_ms", Optional: true, Instant: true},
	faultHeal:     {Name: "heal_ms", Optional: true, Instant: true}, // healing began
}

// ReadFaults reads the fault intervals in a file. The file is a CSV file with the columns fault,
// start_ms and end_ms, and optionally nodes, injected_ms and heal_ms; JSON objects with the same fields;
// or a faults.jsonl written by nines. Invalid content is reported as [Problems].
// The notes are on the parts of the file that it ignored.
func ReadFaults(path string) (faults []bench.Interval, notes []string, err error) {
	faults, notes, err = readFaults(path)
	if err == nil && len(faults) == 0 {
		notes = append(notes, path+": the file has no faults")
	}
	return faults, notes, err
}

func readFaults(path string) (faults []bench.Interval, notes []string, err error) {
	data, err := text.ReadFile(path, text.MostLines)
	if err != nil {
		return nil, nil, fmt.Errorf("read faults: %w", err)
	}
	objects := bytes.TrimSpace(data)
	first, _, _ := bytes.Cut(objects, []byte("\n"))
	switch {
	case bytes.Contains(first, []byte(`"schema"`)):
		if faults, err = results.DecodeFaults(path, data); len(faults) > maxFaults {
			return nil, nil, tooManyFaults(path)
		}
	case bytes.HasPrefix(first, []byte("{")), bytes.HasPrefix(first, []byte("[")):
		return faultObjects(path, objects)
	default:
		return faultTable(path, data)
	}
	return faults, nil, err
}

func faultTable(path string, data []byte) (out []bench.Interval, notes []string, err error) {
	b := &table.Book{File: path}
	t := table.NewReader(bytes.NewReader(data), b)
	places, others := t.Header(faultColumns[:])
	if err := b.Err(); err != nil {
		return nil, nil, err
	}
	notes = unknownColumnNotes(path, others)
	for {
		cells, err := t.Next()
		switch {
		case errors.Is(err, io.EOF):
			return out, notes, b.Err()
		case err != nil:
			return nil, nil, err
		}
		row := faultRow{book: b, line: t.Line, places: places, comma: t.Comma}
		for i, place := range places {
			if place.At >= 0 {
				row.cells[i] = cells[place.At]
			}
		}
		if name := string(row.cells[faultName]); table.Sums(name) {
			notes = append(notes, fmt.Sprintf("%s:%d: ignored the summary row %s", path, t.Line, name))
			continue
		}
		if out = append(out, row.interval(len(out))); len(out) > maxFaults {
			return nil, nil, tooManyFaults(path)
		}
	}
}

// maxFaults limits the number of faults, each of which is analyzed separately.
const maxFaults = 10_000

// faultObjects reads a sequence or an array of JSON objects whose fields are named like the CSV columns.
func faultObjects(path string, data []byte) (out []bench.Interval, notes []string, err error) {
	b := &table.Book{File: path}
	strange := map[string]bool{}
	dec := json.NewDecoder(bytes.NewReader(data))
	dec.UseNumber()
	lines, counted := 1, int64(0)
	line := func() int {
		at := dec.InputOffset()
		lines, counted = lines+bytes.Count(data[counted:at], []byte("\n")), at
		return lines
	}
	if data[0] == '[' {
		_, _ = dec.Token() // consumes the [
	}
	for dec.More() {
		fields := map[string]any{}
		if err := dec.Decode(&fields); err != nil {
			b.Add(line(), 0, "", `%v: want {"fault":"kill(n1)","start_ms":5000,"end_ms":9000,"nodes":["n1"]} for each fault`, err)
			break
		}
		row := faultRow{book: b, line: line(), places: make([]table.Place, allFaultColumns)}
		for i := range row.places {
			row.places[i].Name = faultColumns[i].Name
		}
		for name, value := range fields {
			if i, unit := table.Find(faultColumns[:], strings.ToLower(name)); i >= 0 {
				row.places[i], row.cells[i] = table.Place{Unit: unit, Name: name}, jsonCell(value)
			} else {
				strange[name] = true
			}
		}
		if out = append(out, row.interval(len(out))); len(out) > maxFaults {
			return nil, nil, tooManyFaults(path)
		}
	}
	return out, unknownColumnNotes(path, slices.Sorted(maps.Keys(strange))), b.Err()
}

func tooManyFaults(path string) error {
	return &Problem{File: path, Text: fmt.Sprintf("more than %d faults: is this the right file?", maxFaults)}
}

// jsonCell converts a JSON value to a CSV cell. The items of an array are joined with spaces.
func jsonCell(value any) []byte {
	switch v := value.(type) {
	case nil:
		return nil
	case []any:
		var items [][]byte
		for _, item := range v {
			items = append(items, jsonCell(item))
		}
		return bytes.Join(items, []byte(" "))
	}
	return fmt.Append(nil, value)
}

// unknownColumnNotes returns a note for each unknown column.
func unknownColumnNotes(path string, others []string) (notes []string) {
	for _, name := range others {
		var note strings.Builder
		fmt.Fprintf(&note, "%s: ignored the unknown column %s", path, name)
		for _, c := range faultColumns[faultNodes:] {
			if table.Nearest(c, []string{name}) != "" {
				note.WriteString(": did you mean " + c.Name + "?")
				break
			}
		}
		notes = append(notes, note.String())
	}
	return notes
}

// A faultRow is one fault, as unparsed cells.
type faultRow struct {
	book   *table.Book
	line   int
	places []table.Place
	comma  bool
	cells  [allFaultColumns][]byte
}

// at returns the time in the given column of the row, or the given default if the cell is empty or
// invalid.
func (r *faultRow) at(column int, otherwise time.Duration) time.Duration {
	cell, unit := r.cells[column], r.places[column].Unit
	t, ok := table.ParseTime(cell, unit, r.comma)
	switch {
	case !ok:
		r.book.Add(r.line, 0, r.places[column].Name, "%s is not a valid time: %s", table.Quote(cell), table.TimeAdvice(cell, unit))
		return otherwise
	case t == bench.Never:
		return otherwise
	}
	return t
}

// interval parses the row. injected_ms defaults to the start and heal_ms to the end. A fault without an
// end was never healed.
func (r *faultRow) interval(step int) bench.Interval {
	f := bench.Interval{Step: step, Fault: string(r.cells[faultName]), Nodes: strings.Fields(string(r.cells[faultNodes])), Evidence: "listed in the file of faults"}
	if f.Fault == "" {
		r.book.Add(r.line, 0, faultColumns[faultName].Name, "the cell is empty: want the fault, such as kill(n1)")
	}
	if start, ok := table.ParseTime(r.cells[faultStart], r.places[faultStart].Unit, r.comma); ok && start == bench.Never {
		r.book.Add(r.line, 0, faultColumns[faultStart].Name, "the cell is empty: want the time when injection began")
	}
	f.Start = r.at(faultStart, 0)
	f.Injected = r.at(faultInjected, f.Start)
	f.End = r.at(faultEnd, bench.Never)
	f.HealFrom = r.at(faultHeal, f.End)
	if f.Injected < f.Start || f.HealFrom < f.Injected || f.End < f.HealFrom {
		r.book.Add(r.line, 0, "", "the times are out of order: want start_ms ≤ injected_ms ≤ heal_ms ≤ end_ms")
	}
	return f
}
