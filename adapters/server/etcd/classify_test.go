package etcd

import (
	"testing"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"nines/testbed/support/livetest"
)

// etcd checks its quota again after it has applied a write, so "no space" does not rule out an effect.
func TestClassify(t *testing.T) {
	livetest.WantClassified(t, classify,
		[]error{rpctypes.ErrTooManyRequests, rpctypes.ErrRequestTooLarge, rpctypes.ErrGRPCNotSupportedForLearner, status.Error(codes.Unavailable, "etcdserver: rpc not supported for learner")},
		[]error{rpctypes.ErrNoSpace, rpctypes.ErrTimeout, rpctypes.ErrTimeoutDueToLeaderFail, rpctypes.ErrTimeoutDueToConnectionLost, rpctypes.ErrStopped})
}
