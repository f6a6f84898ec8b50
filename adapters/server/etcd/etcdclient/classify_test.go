package etcdclient

import (
	"testing"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"nines/adapters/internal/livetest"
)

// etcd checks its quota again after it has applied a write, so "no space" does not rule out an effect.
func TestClassify(t *testing.T) {
	livetest.WantClassified(t, classify,
		[]error{rpctypes.ErrTooManyRequests, rpctypes.ErrRequestTooLarge},
		[]error{rpctypes.ErrNoSpace, rpctypes.ErrTimeout, rpctypes.ErrTimeoutDueToLeaderFail, rpctypes.ErrTimeoutDueToConnectionLost, rpctypes.ErrStopped})
}
