package hashiraft

import (
	"sync/atomic"
	"time"
)

// verifyLimiter limits the number of VerifyLeader calls that the library has not yet processed.
//
// The library's main loop receives these calls and their results on one channel of capacity 64, and also
// waits for the disk. With a slow disk the channel fills, and a heartbeat goroutine blocks on it while
// holding a lock. The leader then stops sending heartbeats and is deposed. In virtual time, which does
// not advance while a goroutine waits for a lock, this is a deadlock.
//
// In each iteration the loop serves one ready channel at random. One call per three disk writes,
// including its result, is therefore less than the loop drains, and a loop that has not written for a
// while has drained everything. The zero value is ready to use by one goroutine.
type verifyLimiter struct {
	spent  int
	stores uint64 // disk writes already counted toward the allowance of VerifyLeader calls
}

const (
	verifyBurst     = 16 // with their results, this many calls fill half the channel
	storesPerVerify = 3
	verifyIdle      = time.Millisecond
)

// allow reports whether another call may be made. stores is the total number of disk writes, and quiet
// is the time since the last one ended.
func (a *verifyLimiter) allow(stores uint64, quiet time.Duration) bool {
	grants := (stores - a.stores) / storesPerVerify
	a.stores += grants * storesPerVerify
	a.spent = int(max(0, int64(a.spent)-int64(grants)))
	if quiet >= verifyIdle {
		a.spent = 0
	}
	if a.spent == verifyBurst {
		return false
	}
	a.spent++
	return true
}

// storeActivity tracks the library's log writes. It is safe for concurrent use.
type storeActivity struct {
	began atomic.Uint64
	ended atomic.Int64 // end of the last write in Unix nanoseconds; 0 during a write
}

func (s *storeActivity) begin() {
	s.began.Add(1)
	s.ended.Store(0)
}

func (s *storeActivity) end() { s.ended.Store(time.Now().UnixNano()) }

// now returns the number of writes and the time since the last one ended.
func (s *storeActivity) now() (began uint64, quiet time.Duration) {
	began = s.began.Load()
	if at := s.ended.Load(); at != 0 {
		quiet = time.Duration(time.Now().UnixNano() - at)
	} else if began == 0 {
		quiet = verifyIdle
	}
	return began, quiet
}
