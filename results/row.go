package results

import (
	"encoding/csv"
	"io"
	"math"
	"strconv"
	"strings"
)

// A Row is one trial in summary.csv. A figure may be +Inf, which prints as inf:
// more operations failed than the percentile leaves out. NaN prints as an empty
// cell: there is no such figure.
type Row struct {
	Trial, System  string
	Repeat, Nodes  int
	Host           string
	Valid          bool
	InvalidReasons []string
	Verdict        string

	Due, OK, Rejected, Unknown, Dropped uint64
	Throughput, Goodput                 float64 // ops/s

	ResponseP50, ResponseP99, ResponseP999, ResponseMax float64 // ms
	ServiceP50, ServiceP99, LagP99                      float64 // ms

	SuccessRatio, IntervalAvailability, UserUptime float64

	Gaps                                   int     // -1: there were no probes
	GapTotal, GapMax                       float64 // ms
	SLOTotal, SLOMax                       float64 // ms
	CPU, Messages, Bytes, Syncs            float64 // per operation; CPU in µs
	Resolution                             float64 // ms
	Adapter, Reads, Durability, WhyVerdict string

	InDoubtMax  float64 // ms; NaN where there are no participants
	InDoubtTxns int     // -1 where there are no participants

	SuccessLo, SuccessHi          float64 // interval of SuccessRatio within the trial, at 95 %
	Worst100ms, Worst1s, Worst10s float64 // the least good / due of windows of that length
	Warnings                      []string

	Time string // real, or virtual: modelled, and no measure of speed

	// By the probes of one kind, ms; NaN without probes:
	ReadGapTotal, ReadSLOTotal, WriteGapTotal, WriteSLOTotal float64

	Worst60s                                float64 // as Worst10s
	WorstUser1s, WorstUser10s, WorstUser60s float64 // the same of users' time: up / (up + down)

	Baseline float64 // successful completions a second before the first fault
	// Weak are the columns of percentiles that rest on too few independent operations.
	Weak []string

	LeaderChanges int // -1 where nobody leads

	// What the processes of all nodes took; NaN where they are none of their own:
	ServerCPU, ServerMemory float64 // µs per operation, and MB

	// Of the load, where its clients have a route of their own to the service, ms; else NaN:
	AppGapTotal, AppGapMax float64

	// Of the probes that wrote each key once; -1 where there were none:
	WritesKept, WritesLost, ReadsMissed int

	StaleReads         int     // of the load; -1 where reads are declared never to be
	StaleP50, StaleMax float64 // ms since what they returned had been overwritten; NaN if there were none
}

// Cells are the values of a row, in the order of [Columns].
func (r *Row) Cells() []string {
	var out []string
	for _, c := range columns {
		out = append(out, c.cell(r))
	}
	return out
}

// WriteSummary writes summary.csv.
func WriteSummary(path string, rows []Row) error {
	return WriteFile(path, func(w io.Writer) error {
		out := csv.NewWriter(w)
		var head []string
		for _, c := range columns {
			head = append(head, c.name)
		}
		if err := out.Write(head); err != nil {
			return err
		}
		for i := range rows {
			if err := out.Write(words(rows[i].Cells())); err != nil {
				return err
			}
		}
		out.Flush()
		return out.Error()
	})
}

// words has a spreadsheet take words for words: what begins as a formula does is written
// behind an apostrophe.
func words(cells []string) []string {
	for i, c := range cells {
		if _, err := strconv.ParseFloat(c, 64); err != nil && c != "" && strings.ContainsRune("=+-@\t\r", rune(c[0])) {
			cells[i] = "'" + c
		}
	}
	return cells
}

func count(n uint64) string { return strconv.FormatUint(n, 10) }

func gaps(n int) string {
	if n < 0 {
		return ""
	}
	return strconv.Itoa(n)
}

func figure(f float64) string {
	switch {
	case math.IsNaN(f):
		return ""
	case math.IsInf(f, 1):
		return "inf"
	default:
		return strconv.FormatFloat(f, 'f', -1, 64)
	}
}
