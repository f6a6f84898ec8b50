package nats_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	"nines/testbed/support/livetest"

	natsgo "github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"nines/adapters/existing/footprint"
	"nines/adapters/existing/messaging"
	"nines/adapters/host"
	"nines/adapters/server/nats"
	"nines/bench"
	"nines/testbed/support/dbtest"
	"nines/testbed/support/nodetest"
)

// A broker is a server with one account, and a client of that account's application.
type broker struct {
	jetstream.JetStream
	at host.Place
}

func newBroker(t *testing.T, account, server string) broker {
	t.Helper()
	return newBrokerWithUser(t, account, server, "user: app")
}

func newBrokerWithUser(t *testing.T, account, server, user string) broker {
	t.Helper()
	t.Parallel()
	at := host.Place{Name: "n1", Client: nodetest.Free(t)}
	dbtest.NATS(t, at.Client, account+", users: [{"+user+"}]", server)
	conn, err := natsgo.Connect("nats://"+at.Client, natsgo.Timeout(livetest.Timeout))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(conn.Close)
	js, err := jetstream.New(conn, jetstream.WithDefaultTimeout(livetest.Timeout))
	if err != nil {
		t.Fatal(err)
	}
	return broker{js, at}
}

func (b broker) mustCreate(t *testing.T, c jetstream.StreamConfig) {
	t.Helper()
	if _, err := b.CreateStream(t.Context(), c); err != nil {
		t.Fatalf("the application's stream %s: %v", c.Name, err)
	}
}

// join returns a client of nines that has created its stream or bucket, and a session.
func (b broker) join(t *testing.T, keys string, messages bool) (*nats.There, bench.Client) {
	t.Helper()
	s := nats.NewThere(nats.Config{Reads: nats.OfAny}, nats.Access{}, 1)
	t.Cleanup(func() { _ = s.Close() })
	s.Expect(footprint.Volume{ValueSize: 1000})
	_ = s.Attach(&host.World{Messages: messages})
	livetest.Await(t, "its creation", func() error { return s.Prepare(t.Context(), b.at, keys) })
	session, err := s.Dial(t.Context(), b.at, keys, 1)
	if err != nil {
		t.Fatal(err)
	}
	return s, session
}

func TestReservesNothing(t *testing.T) {
	b := newBroker(t, "jetstream: {max_file: 40M}", "")
	s, _ := b.join(t, footprint.NewPrefix(), true)
	b.mustCreate(t, jetstream.StreamConfig{Name: "orders", MaxBytes: 39_000_000})
	if got := s.Reserved(); got != 0 {
		t.Errorf("it says that it has reserved %d bytes", got)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := s.Meter(b.at)(ctx); err == nil {
		t.Error("a canceled reading of the quota has succeeded")
	}
}

func TestReservesWhatItSays(t *testing.T) {
	b := newBroker(t, "jetstream: {max_file: 40M, max_bytes_required: true}", "")
	b.mustCreate(t, jetstream.StreamConfig{Name: "orders", MaxBytes: 10_000_000})
	stream, _ := b.join(t, footprint.NewPrefix(), true)
	bucket, _ := b.join(t, footprint.NewPrefix(), false)
	if stream.Reserved() != 10_000_000 || bucket.Reserved() != 1<<20 {
		t.Errorf("reserved %d and %d bytes, want a third of the rest, and 1 MiB", stream.Reserved(), bucket.Reserved())
	}
	b.mustCreate(t, jetstream.StreamConfig{Name: "rest", MaxBytes: 20_000_000 - 1<<20})
	if u, err := bucket.Meter(b.at)(t.Context()); err != nil || u.Limit != 1<<20 {
		t.Errorf("the guard reads %+v and %v, want the limit of the bucket", u, err)
	}
}

func TestLeftovers(t *testing.T) {
	b := newBroker(t, "jetstream: enabled", "")
	b.mustCreate(t, jetstream.StreamConfig{Name: "nines_APPLICATIONS"})
	if _, err := b.CreateKeyValue(t.Context(), jetstream.KeyValueConfig{Bucket: "nines_APPLICATIONS"}); err != nil {
		t.Fatal(err)
	}
	b.join(t, "nines/AAAAAAAAAAAA/", false)
	s, _ := b.join(t, "nines/BBBBBBBBBBBB/", true)
	all, err := s.Stored(t.Context(), b.at)
	for _, d := range all {
		err = errors.Join(err, d.Remove(t.Context()))
	}
	var left []string
	for name := range b.StreamNames(t.Context()).Name() {
		left = append(left, name)
	}
	if slices.Sort(left); err != nil || !slices.Equal(left, []string{"KV_nines_APPLICATIONS", "nines_APPLICATIONS"}) {
		t.Errorf("%q are left: %v", left, err)
	}
}

func TestConsumerAndConnectionLimits(t *testing.T) {
	b := newBroker(t, "jetstream: enabled, limits: {max_connections: 2}", "limits: {max_request_batch: 10}")
	s, session := b.join(t, "nines/test/", true)
	if _, err := session.Do(t.Context(), &bench.Op{Kind: bench.Write, Arg: 7}); err != nil {
		t.Fatal(err)
	}
	await := func(what string, is func(bench.Reply, error) bool) {
		livetest.Await(t, what, func() error {
			if r, err := session.Do(t.Context(), &bench.Op{Kind: bench.Receive}); !is(r, err) {
				return errors.Join(errors.New("not yet"), err)
			}
			return nil
		})
	}
	await("the message", func(r bench.Reply, _ error) bool { return r.Value == 7 })
	if err := b.DeleteConsumer(t.Context(), "nines_test", "nines"); err != nil {
		t.Fatal(err)
	}
	await("the loss of the consumer", func(_ bench.Reply, err error) bool { return errors.Is(err, messaging.ErrNotServed) })

	livetest.Await(t, "the reason for a refused connection", func() error {
		conn, err := s.NewConn(t.Context(), b.at, "")
		if err != nil {
			return err
		}
		defer conn.Close()
		if err = conn.Probe(t.Context()); err == nil || !strings.Contains(err.Error(), "connections exceeded") {
			return errors.Join(errors.New("another result"), err)
		}
		return nil
	})
}

// Load agents are further clients with the trial's keys. They join when the bucket or stream is in use.
func TestSecondClientChangesNothing(t *testing.T) {
	b := newBroker(t, "jetstream: enabled", "")
	for stream, messages := range map[string]bool{"KV_nines_test": false, "nines_test": true} {
		_, session := b.join(t, "nines/test/", messages)
		if _, err := session.Do(t.Context(), &bench.Op{Kind: bench.Write, Arg: 7}); err != nil {
			t.Fatal(err)
		}
		b.join(t, "nines/test/", messages)
		s, err := b.Stream(t.Context(), stream)
		if err != nil {
			t.Fatal(err)
		}
		if got := s.CachedInfo().State.Msgs; got != 1 {
			t.Errorf("%s has %d messages, want the one that the first client wrote", stream, got)
		}
	}
}

// An update of the bucket would let any replica serve reads for a moment.
func TestSecondClientKeepsReadsAtTheLeader(t *testing.T) {
	b := newBroker(t, "jetstream: enabled", "")
	join := func() {
		s := nats.NewThere(nats.Config{Reads: nats.OfLeader}, nats.Access{}, 1)
		defer s.Close()
		livetest.Await(t, "the bucket", func() error { return s.Prepare(t.Context(), b.at, "nines/test/") })
	}
	join()
	updates, err := b.Conn().SubscribeSync("$JS.API.STREAM.UPDATE.*")
	if err := errors.Join(err, b.Conn().Flush()); err != nil {
		t.Fatal(err)
	}
	join()
	s, err := b.Stream(t.Context(), "KV_nines_test") // its response follows the requests for updates
	if err != nil {
		t.Fatal(err)
	}
	n, _, _ := updates.Pending()
	if direct := s.CachedInfo().Config.AllowDirect; n > 0 || direct {
		t.Errorf("the bucket was updated %d times, and allows direct gets: %t; want neither", n, direct)
	}
}

func TestStreamGetsASubjectThatWorks(t *testing.T) {
	const keys, name = "nines/AAAAAAAAAAAA/", "nines_AAAAAAAAAAAA"
	for title, c := range map[string]struct{ allowed, taken, want string }{
		"own subjects":  {"nines.>", "orders", "nines.AAAAAAAAAAAA"},
		"single tokens": {"*", "orders", name},
		"overlap":       {">", "nines.>", name},
	} {
		t.Run(title, func(t *testing.T) {
			b := newBrokerWithUser(t, "jetstream: enabled", "", `user: app, permissions: {publish: ["$JS.>", "`+c.allowed+`"]}`)
			b.mustCreate(t, jetstream.StreamConfig{Name: "orders", Subjects: []string{c.taken}})
			s, first := b.join(t, keys, true)
			_, second := b.join(t, keys, true)
			for _, session := range []bench.Client{first, second} {
				if _, err := session.Do(t.Context(), &bench.Op{Kind: bench.Write, Arg: 7}); err != nil {
					t.Fatal(err)
				}
			}
			if got, err := b.StreamNameBySubject(t.Context(), c.want); got != name {
				t.Errorf("%s belongs to stream %q: %v", c.want, got, err)
			}
			if all, err := s.Stored(t.Context(), b.at); len(all) != 1 || all[0].Keys != 2 {
				t.Errorf("cleanup finds %+v, want one stream with 2 messages: %v", all, err)
			}
		})
	}
}
