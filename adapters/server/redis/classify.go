package redis

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	goredis "github.com/redis/go-redis/v9"

	"nines/bench"
)

// refusals are the beginnings of the error replies that Redis sends instead of executing a command.
var refusals = []string{
	"ASK", "BUSY", "CLUSTERDOWN", "LOADING", "MASTERDOWN", "MISCONF", "MOVED", "NOAUTH", "NOPERM", "NOREPLICAS", "OOM", "READONLY",
	"TRYAGAIN", "WRONGPASS", "WRONGTYPE", "ERR unknown command", "ERR max number of clients",
}

// classify wraps [bench.ErrRejected] around errors that guarantee that the operation had no effect: no
// connection was available, Redis refused the command, or a read got an error reply. After any other error
// the outcome is unknown.
func classify(kind bench.Kind, err error) error {
	none := errors.Is(err, goredis.ErrPoolTimeout) || isRefusal(err) || kind == bench.Read && isErrorReply(err)
	if none && !errors.Is(err, bench.ErrRejected) {
		return fmt.Errorf("%w: %w", err, bench.ErrRejected)
	}
	return err
}

// isErrorReply reports whether err is an error reply. That alone proves nothing about a write, because a
// proxy or a consensus module also sends one after it has timed out.
func isErrorReply(err error) bool {
	var reply goredis.Error
	return errors.As(err, &reply)
}

// isRefusal reports whether err is an error reply which proves that Redis did not execute the command.
func isRefusal(err error) bool {
	var reply goredis.Error
	return errors.As(err, &reply) && slices.ContainsFunc(refusals, func(start string) bool { return strings.HasPrefix(reply.Error()+" ", start+" ") })
}
