package bench

import (
	"fmt"
	"strconv"
)

// The history of an [Election] has these samples beside its probes and final reads:
//
//   - A guarded write is a [Write] whose Expect is the fencing token of its contender, or 0 if no contender sent it.
//     If it was accepted, its Result is its revision: its position in the server's order of all writes. If the server
//     refused it because the contender had been deposed, it has [ReasonFenced].
//   - A [Campaign] marks when a contender begins to believe that it holds the lock, and a [Resign] when it stops.
//     Arg is the fencing token, and User is the contender's number. A token recurs if a contender has stopped working
//     only until it could confirm its session.

// ErrFenced is the error of a guarded write that the server has refused, because its sender no longer holds the lock.
var ErrFenced = fmt.Errorf("the contender no longer holds the lock: %w", ErrRejected)

// ContenderName returns the name of the contender with a number, which counts from 1.
func ContenderName(number uint32) string { return "c" + strconv.FormatUint(uint64(number), 10) }
