package redisclient

import (
	"testing"

	goredis "github.com/redis/go-redis/v9"

	"nines/adapters/internal/livetest"
)

// An errorReply is an error response of the server.
type errorReply string

func (e errorReply) Error() string { return string(e) }
func (errorReply) RedisError()     {}

func TestClassify(t *testing.T) {
	livetest.WantClassified(t, classify, []error{goredis.ErrPoolTimeout, errorReply("READONLY You can't write against a read only replica.")}, nil)
}
