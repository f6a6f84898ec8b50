package history

import (
	"errors"
	"fmt"

	"nines/results/history/internal/edn"
)

// An unsupportedOperation is the error for an unknown :f, which is its value.
type unsupportedOperation string

func (f unsupportedOperation) Error() string {
	return fmt.Sprintf("unsupported operation :f :%s: want :read, :write, :cas, :txn, :add, :broadcast, "+
		":enqueue, :dequeue, :drain, :transfer, :acquire or :release", string(f))
}

// addProblem records the error of an event. Each unsupported operation is reported once. Other errors are
// dropped from then on, because the history is of a workload in which even a :read may have another form.
func (j *jepsen) addProblem(v *edn.Value, err error) {
	at := v
	if f, ok := errors.AsType[unsupportedOperation](err); ok {
		if j.unsupported[string(f)] {
			return
		}
		j.unsupported[string(f)] = true
		at, _ = v.Get("f")
	} else if len(j.unsupported) > 0 {
		return
	}
	if w, ok := errors.AsType[*valueError](err); ok && w.at != nil && w.at.Line > 0 {
		at = w.at
	}
	j.book.Add(at.Line, at.Col, "", "%v", err)
}

// missedEvents reports whether some line was skipped or refused. Invocations and completions then need not
// alternate, although they do in the file.
func (j *jepsen) missedEvents() bool { return len(j.skipped) > 0 || !j.book.Empty() }
