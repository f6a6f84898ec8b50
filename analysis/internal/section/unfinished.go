package section

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"nines/analysis/internal/downtime"
	"nines/analysis/internal/view"
	"nines/internal/humanize"
)

// unfinishedOperations says where planned maintenance stopped. It has one message for each system, fault and
// status, with the failures first.
func unfinishedOperations(run *view.Run) (all []Message) {
	type key struct {
		fault  string
		status downtime.OperationStatus
	}
	for _, s := range byBase(run) {
		episodes := injectionsOf(s, "").Episodes
		injections, stopped := map[string]int{}, map[key]int{}
		for _, e := range episodes {
			injections[e.Fault]++
			if o := e.Unfinished(); o != nil {
				stopped[key{e.Fault, o.Status}]++
			}
		}
		for _, e := range episodes {
			o := e.Unfinished()
			if o == nil || stopped[key{e.Fault, o.Status}] == 0 {
				continue
			}
			where := "in " + s.Name
			if n := injections[e.Fault]; n > 1 {
				where = fmt.Sprintf("in %d of %d injections into %s. In %s, it did so", stopped[key{e.Fault, o.Status}], n, s.Name, TrialName(e.Trial))
			}
			all = append(all, unfinishedOperation(o, where))
			delete(stopped, key{e.Fault, o.Status})
		}
	}
	slices.SortStableFunc(all, func(a, b Message) int { return cmp.Compare(b.Severity, a.Severity) })
	return all
}

func unfinishedOperation(o *downtime.Operation, where string) Message {
	const longestReason = 140
	reason, log, _ := strings.Cut(o.Reason, "\n")
	m := Message{Severity: view.Warning, Label: "Unfinished", Quote: logExcerpt(log)}
	verb, consequence := "stopped", "Its results are lower bounds, and no threshold passes."
	switch o.Status {
	case downtime.OperationFailed:
		m.Severity, m.Label = view.Failure, "Operation failed"
		consequence = "Its results are lower bounds, and every threshold fails."
	case downtime.OperationExpired:
		consequence += ` If it only needs more time, raise the fault's "for".`
	case downtime.OperationUnmeasured:
		verb = "ran past the measured period"
		consequence += " Measure for longer."
	}
	m.Text = fmt.Sprintf("%s %s %s at %s", o.Fault, verb, where, view.StoppedAt(o))
	if left := unreached(o); len(left) > 0 {
		m.Text += ", before it reached " + humanize.All(left)
	}
	m.Text += ". "
	if reason != "" {
		m.Text += strings.TrimSuffix(humanize.Capitalized(clipped(reason, longestReason)), ".") + ". "
	}
	m.Text += consequence
	return m
}

// unreached returns the nodes that had no step by the time an operation stopped.
func unreached(o *downtime.Operation) []string {
	return slices.DeleteFunc(slices.Clone(o.Nodes), func(node string) bool {
		return slices.ContainsFunc(o.Steps[:o.StoppedAt], func(s downtime.OperationStep) bool { return slices.Contains(s.Nodes, node) })
	})
}

// logExcerpt returns the end of what an operation recorded about a node, without the node's command line.
func logExcerpt(details string) string {
	const mostLines, longestLine = 14, 400
	var lines []string
	for line := range strings.Lines(details) {
		if !strings.HasPrefix(line, "  command: ") && strings.TrimSpace(line) != "" {
			lines = append(lines, clipped(strings.TrimSpace(line), longestLine))
		}
	}
	return strings.Join(lines[max(0, len(lines)-mostLines):], "\n")
}

// clipped shortens a text to about the given number of characters.
func clipped(s string, most int) string {
	runes := []rune(s)
	if len(runes) <= most {
		return s
	}
	s = string(runes[:most])
	if at := strings.LastIndexByte(s, ' '); at > len(s)/2 {
		s = s[:at]
	}
	return s + " [...]"
}
