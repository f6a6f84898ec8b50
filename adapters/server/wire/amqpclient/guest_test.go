//go:build unix

package amqpclient_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"nines/testbed/support/livetest"

	amqp "github.com/rabbitmq/amqp091-go"

	"nines/adapters/existing/footprint"
	"nines/adapters/host"
	"nines/adapters/server/wire"
	"nines/adapters/server/wire/amqpclient"
	"nines/bench"
	"nines/testbed/support/dbtest"
	"nines/testbed/support/nodetest"
)

// A broker is a RabbitMQ node, and a channel of its application.
type broker struct {
	at      host.Place
	control dbtest.Query
	app     *amqp.Connection
}

// TestRabbitMQ shares one node, which is slow to start. The alarm comes last, because it stays.
func TestRabbitMQ(t *testing.T) {
	b := &broker{at: host.Place{Name: "n1", Client: nodetest.Free(t)}}
	b.control = dbtest.RabbitMQ(t, b.at.Client)
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	livetest.Await(t, "a login", func() (err error) {
		b.app, err = amqp.Dial("amqp://" + b.at.Client)
		return err
	})
	defer b.app.Close()
	t.Run("missing queue", func(t *testing.T) { testMissingQueue(t, b.at.Client) })
	t.Run("leftovers", b.testLeftovers)
	t.Run("dead letters", b.testDeadLetters)
	t.Run("limit and alarm", b.testLimitAndAlarm)
}

// A guest is a client of nines with its queue.
type guest struct {
	*amqpclient.Client
	keys    string
	session bench.Client
}

func (b *broker) join(t *testing.T) guest {
	t.Helper()
	c, err := amqpclient.New(wire.Config{Existing: &wire.Existing{Getenv: func(string) string { return "" }}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	g := guest{Client: c, keys: footprint.NewPrefix()}
	g.session, _ = c.Dial(t.Context(), b.at, g.keys, 1)
	if err := g.publish(t); err != nil {
		t.Fatal(err)
	}
	return g
}

func (g guest) publish(t *testing.T) error {
	_, err := g.session.Do(t.Context(), &bench.Op{Kind: bench.Write, Arg: 7})
	return err
}

// length returns the number of messages in a queue, or -1 if it does not exist.
func (b *broker) length(t *testing.T, queue string) int {
	t.Helper()
	q, err := b.channel(t).QueueDeclarePassive(queue, true, false, false, false, nil)
	if err != nil {
		return -1
	}
	return q.Messages
}

func (b *broker) channel(t *testing.T) *amqp.Channel {
	t.Helper()
	ch, err := b.app.Channel()
	if err != nil {
		t.Fatal(err)
	}
	return ch
}

func (b *broker) declare(t *testing.T, queue string) {
	t.Helper()
	if _, err := b.channel(t).QueueDeclare(queue, true, false, false, false, amqp.Table{"x-queue-type": "quorum"}); err != nil {
		t.Fatal(err)
	}
}

func (b *broker) testLeftovers(t *testing.T) {
	b.declare(t, "nines_APPLICATIONS")
	killed, running := b.join(t), b.join(t)
	if _, err := running.session.Do(t.Context(), &bench.Op{Kind: bench.Receive}); err != nil {
		t.Fatal(err)
	}
	all, err := running.StoredAmong(t.Context(), b.at, []string{"nines_APPLICATIONS", "nines_DOESNOTEXIST"})
	if err != nil || len(all) != 2 {
		t.Fatalf("found %+v: %v", all, err)
	}
	for _, d := range all {
		if d.InUse != (d.Prefix == running.keys) {
			t.Errorf("%+v, but the consumer belongs to %s", d, running.keys)
		}
		err = errors.Join(err, d.Remove(t.Context()))
	}
	noted, _ := footprint.LedgerOf("amqp").Names()
	if err != nil || noted != nil || b.length(t, killed.KeyPrefix(killed.keys)) != -1 || b.length(t, "nines_DOESNOTEXIST") != -1 {
		t.Errorf("a queue or its note remains, of %q: %v", noted, err)
	}
}

func (b *broker) testDeadLetters(t *testing.T) {
	b.declare(t, "dead")
	if err := b.channel(t).QueueBind("dead", "", "amq.fanout", false, nil); err != nil {
		t.Fatal(err)
	}
	b.control.Must(t, `set_policy all ^(?!dead) {"dead-letter-exchange":"amq.fanout","dead-letter-routing-key":"dead",`+
		`"alternate-exchange":"amq.fanout","max-length":1,"overflow":"drop-head"}`)
	g := b.join(t)
	for range 5 {
		if err := g.publish(t); err != nil {
			t.Fatal(err)
		}
	}
	// The application's own dead letter shows that the policy is in force.
	b.declare(t, "orders")
	for range 2 {
		if err := b.channel(t).Publish("", "orders", false, false, amqp.Publishing{Body: []byte("order")}); err != nil {
			t.Fatal(err)
		}
	}
	letters, err := b.channel(t).Consume("dead", "", true, false, false, false, nil)
	if err != nil {
		t.Fatal(err)
	}
	if first := <-letters; string(first.Body) != "order" {
		t.Errorf("the first dead letter is %q", first.Body)
	}
}

func (b *broker) testLimitAndAlarm(t *testing.T) {
	g := b.join(t)
	awaitError := func(text string, try func() error) {
		t.Helper()
		livetest.Await(t, text, func() error {
			if err := try(); err == nil || !strings.Contains(err.Error(), text) {
				return fmt.Errorf("got %v", err)
			}
			return nil
		})
	}
	b.control.Must(t, `set_vhost_limits {"max-connections":0}`)
	awaitError("connection limit (0)", func() error {
		conn, err := g.NewConn(t.Context(), b.at, g.keys)
		if err != nil {
			return err
		}
		defer conn.Close()
		return conn.Probe(t.Context())
	})
	b.control.Must(t, "clear_vhost_limits")

	b.control.Must(t, "set_vm_memory_high_watermark 0.0001")
	awaitError("low on memory", func() error { return g.publish(t) })
	if err := g.publish(t); !errors.Is(err, bench.ErrRejected) {
		t.Errorf("a message that was never sent: %v", err)
	}
	if _, err := g.Clean(t.Context(), b.at, g.keys); err != nil || b.length(t, g.KeyPrefix(g.keys)) != -1 {
		t.Errorf("the queue remains: %v", err)
	}
}
