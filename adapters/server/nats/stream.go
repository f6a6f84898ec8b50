package nats

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	natsgo "github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"nines/adapters/existing/messaging"
	"nines/adapters/existing/reconnect"
	"nines/adapters/server/internal/stored"
	"nines/bench"
)

// For the workload messages, a stream takes the place of the bucket.

const (
	// consumer is the durable pull consumer that all sessions share.
	consumer = "nines"
	// ackWait is how long NATS waits for an acknowledgement before it redelivers. The default of 30 s is longer
	// than a drain waits.
	ackWait = 5 * time.Second
	// pullSize is the most messages that one pull request asks for.
	pullSize = 200
)

// createStream creates a stream, and returns its consumer.
func createStream(ctx context.Context, js jetstream.JetStream, c jetstream.StreamConfig) (jetstream.Consumer, error) {
	stream, err := js.CreateOrUpdateStream(ctx, c)
	if err != nil {
		return nil, err
	}
	created, err := stream.CreateOrUpdateConsumer(ctx, jetstream.ConsumerConfig{Durable: consumer, AckWait: ackWait})
	if err != nil {
		return nil, fmt.Errorf("create its consumer: %w", err)
	}
	return created, nil
}

// A streamSession publishes to a stream, or consumes from it.
type streamSession struct {
	conn   *natsgo.Conn
	js     jetstream.JetStream
	stream string
	guest  *guest // nil in a cluster that nines has started

	inbox    *natsgo.Subscription // nil until the first Receive
	expires  time.Time            // of the latest pull request
	wanted   int                  // the messages that it may still bring
	heard    time.Time            // when the server last responded to one
	unserved error                // why it will bring none, if the server has said so
}

// A guest is what a session needs in an existing cluster.
type guest struct {
	create   func(context.Context) error // creates the stream, unless it exists
	maxBatch *atomic.Int64               // the server's limit on a pull request; 0 for none
	subject  *atomic.Pointer[string]     // of the stream; set by create
}

// subject returns the only subject of the stream, which must exist.
func (s *streamSession) subject() string {
	if s.guest != nil {
		return *s.guest.subject.Load()
	}
	return subjectOf(s.stream)
}

// Do implements [bench.Client]. A Read only tests the connection.
func (s *streamSession) Do(ctx context.Context, op *bench.Op) (r bench.Reply, err error) {
	switch op.Kind {
	case bench.Read:
		_, err = s.js.AccountInfo(ctx)
	case bench.Write:
		_, err = s.js.Publish(ctx, s.subject(), stored.Value(op.Arg, op.Size), jetstream.WithRetryAttempts(0))
	case bench.Receive:
		r.Value, err = s.receive(ctx)
	default:
		return r, fmt.Errorf("a stream does not support %v: %w", op.Kind, bench.ErrRejected)
	}
	if err != nil {
		return bench.Reply{}, classify(err)
	}
	return r, nil
}

// receive sends the pull requests itself. The library would wait for a second or more after a leader has
// dropped one, which would be measured as downtime.
func (s *streamSession) receive(ctx context.Context) (id uint64, err error) {
	if s.inbox == nil {
		if s.inbox, err = s.conn.SubscribeSync(s.conn.NewInbox()); err != nil {
			return 0, err
		}
		s.heard = time.Now()
	}
	if queued, _, _ := s.inbox.Pending(); queued == 0 && (s.wanted <= 0 || time.Now().After(s.expires)) {
		s.pull()
	}
	within, cancel := context.WithTimeout(ctx, max(time.Millisecond, time.Until(s.expires)))
	defer cancel()
	for {
		m, err := s.inbox.NextMsgWithContext(within)
		if err == nil {
			s.heard = time.Now()
		}
		switch {
		case ctx.Err() == nil && errors.Is(err, context.DeadlineExceeded):
			if time.Since(s.heard) > 2*messaging.Poll { // not even the previous request has expired
				s.noteUnserved(noConsumer)
			}
			return bench.IdleValue, s.unserved
		case errors.Is(err, natsgo.ErrNoResponders):
			s.noteUnserved(noConsumer)
		case err != nil:
			return 0, err
		case m.Reply != "":
			s.wanted--
			s.unserved = nil
			return stored.ID(m.Data), s.acknowledge(ctx, m)
		case m.Header.Get("Status") == statusConflict:
			s.noteUnserved("NATS ended its pull request: " + m.Header.Get("Description"))
		default: // the expiry of a request
			return bench.IdleValue, nil
		}
	}
}

// statusConflict is the status of a pull request that the server ends early, as when the consumer is deleted.
const statusConflict = "409"

const noConsumer = "nothing responds to its pull requests, so it was deleted or has no leader"

func (s *streamSession) pull() {
	s.wanted = pullSize
	if s.guest != nil {
		s.wanted = min(pullSize, cmp.Or(int(s.guest.maxBatch.Load()), pullSize))
	}
	s.expires = time.Now().Add(messaging.Poll)
	s.unserved = nil
	request := fmt.Appendf(nil, `{"batch":%d,"expires":%d}`, s.wanted, messaging.Poll)
	// The inbox outlives a reconnect, and may still get messages.
	_ = s.conn.PublishRequest(jetstream.DefaultAPIPrefix+"CONSUMER.MSG.NEXT."+s.stream+"."+consumer, s.inbox.Subject, request)
}

// noteUnserved keeps the reason why the pull request brings nothing. In a cluster that nines has started, that is
// the injected fault, and the probes wait for its end.
func (s *streamSession) noteUnserved(why string) {
	if s.guest != nil {
		s.unserved = reconnect.Mark(errors.New(why), messaging.ErrNotServed)
	}
}

// acknowledge waits for the response only if the message is a test of the connection, which then shows whether
// the user may acknowledge. Without an acknowledgement, NATS delivers the message again.
func (s *streamSession) acknowledge(ctx context.Context, m *natsgo.Msg) error {
	if stored.ID(m.Data) != bench.UntrackedValue {
		_ = m.Ack()
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, messaging.Poll)
	defer cancel()
	if m.AckSync(natsgo.Context(ctx)) != nil && isDenied(context.Cause(ctx)) {
		return context.Cause(ctx)
	}
	return nil
}

// Close implements [bench.Client]. The shared connection stays open.
func (s *streamSession) Close() error {
	if s.inbox != nil {
		_ = s.inbox.Unsubscribe() // it fails only if the connection is closed
	}
	return nil
}
