package redis

import (
	"context"
	"errors"
	"fmt"
	"strings"

	goredis "github.com/redis/go-redis/v9"

	"nines/adapters/existing/reconnect"
)

// master is the role that a master reports.
const master = "master"

// An identity is what a server says about itself.
type identity struct {
	mode string // standalone, cluster or sentinel
	role string
}

// identify uses HELLO, which needs no permission. Servers before Redis 6 have only INFO. A server that
// offers neither, such as a proxy, is taken for a master.
func identify(ctx context.Context, c *goredis.Client) (identity, error) {
	reply, err := c.Do(ctx, "hello", 3).Result() // the protocol version that go-redis has already selected
	if id, ok := parseHello(reply); ok {
		return id, nil
	}
	if err != nil && !isErrorReply(err) {
		return identity{}, err
	}
	text, err := c.Info(ctx).Result()
	if isUnavailable(err) {
		return identity{role: master}, nil
	}
	info := parseInfo(text)
	return identity{info["redis_mode"], info["role"]}, err
}

func parseHello(reply any) (identity, bool) {
	fields, _ := reply.(map[any]any)
	return identity{fmt.Sprint(fields["mode"]), fmt.Sprint(fields["role"])}, fields["mode"] != nil
}

var errReplica = reconnect.Mark(errors.New("it is a replica"), reconnect.ErrReadOnly)

func role(ctx context.Context, c *goredis.Client) (string, error) {
	id, err := identify(ctx, c)
	return id.role, err
}

// isUnavailable reports whether the server lacks a command or denies it to the user.
func isUnavailable(err error) bool {
	return isErrorReply(err) && (goredis.HasErrorPrefix(err, "NOPERM") || strings.Contains(err.Error(), "unknown command") || strings.Contains(err.Error(), "unsupported command"))
}
