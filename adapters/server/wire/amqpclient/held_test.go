//go:build unix

package amqpclient_test

import (
	"fmt"
	"strings"
	"testing"

	"nines/adapters/existing/messaging"
	"nines/bench"
	"nines/testbed/support/dbtest"
	"nines/testbed/support/livetest"
	"nines/testbed/support/nodetest"
)

// A message that a consumer has prefetched is in no count of messages, but is not lost.
func TestHeld(t *testing.T) {
	address := nodetest.Free(t)
	dbtest.RabbitMQ(t, address)
	_, s := open(t, address)
	await := func(want string) {
		t.Helper()
		livetest.Await(t, fmt.Sprintf("a queue that holds %q", want), func() error {
			got, err := s.(messaging.Holder).Held(t.Context())
			if err == nil && (!strings.HasPrefix(got, want) || want == "" && got != "") {
				return fmt.Errorf("it holds %q", got)
			}
			return err
		})
	}
	livetest.Await(t, "a publish", func() error {
		_, err := s.Do(t.Context(), &bench.Op{Kind: bench.Read})
		return err
	})
	await("")
	if _, err := s.Do(t.Context(), &bench.Op{Kind: bench.Write, Arg: 7}); err != nil {
		t.Fatal(err)
	}
	await("2 messages") // with the one that has marked the empty queue

	_, consumer := open(t, address)
	livetest.Await(t, "a delivery", func() error {
		r, err := consumer.Do(t.Context(), &bench.Op{Kind: bench.Receive})
		if err == nil && r.Value == bench.IdleValue {
			return fmt.Errorf("received %d", r.Value)
		}
		return err
	})
	await("1 consumer")
	_ = consumer.Close()
	await("1 message")
}
