package redis

import (
	"testing"

	goredis "github.com/redis/go-redis/v9"

	"nines/bench"
	"nines/testbed/support/livetest"
)

// An errorReply is an error response of the server.
type errorReply string

func (e errorReply) Error() string { return string(e) }
func (errorReply) RedisError()     {}

func TestClassify(t *testing.T) {
	timeout := errorReply("ERR Connection timed out") // from a proxy
	livetest.WantClassified(t, func(err error) error { return classify(bench.Write, err) },
		[]error{goredis.ErrPoolTimeout, errorReply("READONLY You can't write against a read only replica."), errorReply("ERR unknown command 'eval'")},
		[]error{timeout, errorReply("TIMEOUT no reply from leader"), errorReply("ASKED the leader in vain")})
	livetest.WantClassified(t, func(err error) error { return classify(bench.Read, err) }, []error{timeout}, nil)
}
