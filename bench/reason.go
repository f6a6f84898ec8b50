package bench

import (
	"context"
	"errors"
	"fmt"
)

// Reason is why an operation failed. Its [Outcome] says whether it may have taken effect.
type Reason uint8

// The reasons.
const (
	NoReason       Reason = iota // it succeeded, was dropped, timed out or got any other error, or the reason was not recorded
	ReasonAborted                // the system rolled the transaction back
	ReasonRefused                // the transaction got any other error without effect, such as a refused connection
	ReasonCanceled               // nines ended the operation before its timeout, or had no connection for it
	ReasonFenced                 // the server refused a guarded write, because its sender no longer held the lock
)

var reasonNames = [...]string{"", "aborted", "refused", "canceled", "fenced"}

// String returns the name used in exported histories. It is empty for [NoReason].
func (r Reason) String() string {
	if int(r) < len(reasonNames) {
		return reasonNames[r]
	}
	return fmt.Sprintf("reason(%d)", uint8(r))
}

// reasonCodes is how a reason is stored in the Result of a failed operation, which has found no value. The codes are
// in the result files of every release, so they must not change.
var reasonCodes = [...]uint64{NoReason: 0, ReasonAborted: 2, ReasonRefused: 3, ReasonCanceled: 4, ReasonFenced: 5}

// Reason returns why the operation failed.
func (s *Sample) Reason() Reason {
	for r := ReasonAborted; r <= ReasonFenced; r++ {
		if s.Result == reasonCodes[r] && s.admits(r) {
			return r
		}
	}
	return NoReason
}

// SetReason records why the operation failed. It does nothing if the reason does not fit its Kind and Outcome.
func (s *Sample) SetReason(r Reason) {
	if s.admits(r) {
		s.Result = reasonCodes[r]
	}
}

func (s *Sample) admits(r Reason) bool {
	switch r {
	case ReasonAborted, ReasonRefused:
		return s.Kind == Transact && s.Outcome == Rejected
	case ReasonFenced:
		return s.Kind == Write && s.Outcome == Rejected
	case NoReason, ReasonCanceled:
		return s.Outcome == Rejected || s.Outcome == Unknown
	}
	return false
}

// ErrCanceled marks a request that nines itself ends before its timeout, or finds no connection for. Such a request has
// no result, so it is not an error of the service. Its error wraps ErrCanceled, or the cause of its context does.
var ErrCanceled = errors.New("nines has canceled the request")

// IsCanceled reports whether nines canceled the request that had this context and returned err.
func IsCanceled(ctx context.Context, err error) bool {
	return err != nil && (errors.Is(err, ErrCanceled) || errors.Is(context.Cause(ctx), ErrCanceled))
}
