package view

import (
	"fmt"
	"strings"

	"nines/analysis"
	"nines/analysis/internal/downtime"
)

// UnfinishedOperation returns an operation of the trial that did not finish, or nil. It prefers one that failed.
func UnfinishedOperation(trial *analysis.Summary) (found *downtime.Operation) {
	for i := range trial.Episodes {
		switch o := trial.Episodes[i].Unfinished(); {
		case o != nil && o.Status == downtime.OperationFailed:
			return o
		case found == nil:
			found = o
		}
	}
	return found
}

// StoppedAt identifies the step at which an unfinished operation stopped: step 7 (ready n2).
func StoppedAt(o *downtime.Operation) string {
	s := &o.Steps[o.StoppedAt-1]
	return fmt.Sprintf("step %d (%s %s)", o.StoppedAt, s.Action, strings.Join(s.Nodes, " "))
}
