package view

import (
	"strings"

	"nines/analysis"
	"nines/analysis/scorecard"
	"nines/internal/humanize"
	"nines/results"
)

// This file says where a simulated fault is unlike the real one.

func dropsMessages(f *results.Facts) bool {
	return f.Transport == results.MessageTransport || f.Transport == "" && f.Host == "inproc"
}

// Transport returns the transport of a trial's links, or "" if it used the connections of a real server.
func Transport(f *results.Facts) string {
	if dropsMessages(f) {
		return results.MessageTransport
	}
	return f.Transport
}

// LinkWords says how the links of a trial behave under faults. It continues "The links".
func LinkWords(f *results.Facts) string {
	switch Transport(f) {
	case results.MessageTransport:
		return "drop whole messages (transport=messages)"
	case results.TCPTransport:
		return "behave like TCP, so lost packets are retransmitted and hold up later messages (transport=tcp)"
	}
	return "are the servers' own connections"
}

// faultWordsIn is like [FaultWords], but names what the links of these trials lose.
func faultWordsIn(trials []*analysis.Summary, expression string) string {
	var messages, packets bool
	for _, t := range trials {
		messages = messages || dropsMessages(&t.Facts)
		packets = packets || !dropsMessages(&t.Facts)
	}
	lost := "packet"
	switch {
	case messages && packets:
		lost = "message or packet"
	case messages:
		lost = "message"
	}
	return faultWords(expression, lost)
}

const mismatchMark = "§"

// markMismatches marks the rows in which some column is known to differ from a real server.
func (t *FaultTable) markMismatches(known []scorecard.Mismatch) {
	for i := range t.Rows {
		row := &t.Rows[i]
		for _, m := range known {
			var systems []string
			for column, c := range row.Cells {
				if c.Trial != nil && c.Trial.Facts.Adapter == m.Adapter && row.Fault.Spec == m.Fault {
					systems = append(systems, t.Columns[column].Name)
				}
			}
			if systems == nil {
				continue
			}
			row.Mismatched = true
			row.Words = strings.TrimSuffix(row.Words, " "+mismatchMark) + " " + mismatchMark
			t.Mismatches = append(t.Mismatches, mismatchMark+" Unlike "+humanize.All(systems)+", a real server on its library "+m.Real+".")
		}
	}
}
