package nats

import (
	"testing"

	natsgo "github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"nines/testbed/support/livetest"
)

func TestClassify(t *testing.T) {
	livetest.WantClassified(t, classify,
		[]error{natsgo.ErrNoResponders, jetstream.ErrNoStreamResponse, natsgo.ErrReconnectBufExceeded},
		[]error{natsgo.ErrTimeout, natsgo.ErrConnectionClosed, natsgo.ErrDisconnected})
}
