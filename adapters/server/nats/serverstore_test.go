package nats_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"nines/testbed/support/livetest"

	natsgo "github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"nines/adapters/existing/footprint"
	"nines/adapters/host"
	"nines/adapters/server/nats"
	"nines/internal/testenv"
	"nines/testbed/support/nodetest"
)

// fill stores about 400 kB in a stream without max_bytes, and reserves 200 kB for another.
func (b broker) fill(t *testing.T, replicas int) {
	t.Helper()
	for name, size := range map[string]int64{"orders": 0, "audit": 200_000} {
		livetest.Await(t, "the stream "+name, func() error {
			_, err := b.CreateStream(t.Context(), jetstream.StreamConfig{Name: name, MaxBytes: size, Replicas: replicas})
			return err
		})
	}
	if _, err := b.Publish(t.Context(), "orders", make([]byte, 400_000)); err != nil {
		t.Fatal(err)
	}
}

// wantServerStore checks the meter of a filled broker whose max_file_store is 1 MB, and that it has reserved nothing.
func (b broker) wantServerStore(t *testing.T, s *nats.There, replicas int) {
	t.Helper()
	var u footprint.Usage
	livetest.Await(t, "a reading", func() (err error) {
		u, err = s.Meter(b.at)(t.Context())
		return err
	})
	if u.Limit < 790_000 || u.Limit > 800_000 || u.Used < 400_000 || u.Used > 401_000 {
		t.Errorf("the guard reads %+v, want 400 kB of 800 kB", u)
	}
	b.mustCreate(t, jetstream.StreamConfig{Name: "rest", MaxBytes: 590_000, Replicas: replicas})
	streams := 0
	for stream := range b.ListStreams(t.Context()).Info() {
		if streams++; strings.Contains(stream.Config.Name, "nines") && stream.Config.MaxBytes > 0 {
			t.Errorf("%s has reserved %d bytes", stream.Config.Name, stream.Config.MaxBytes)
		}
	}
	if streams != 4 {
		t.Errorf("there are %d streams, want three of the application and one of nines", streams)
	}
}

func TestMeterFindsMaxFileStore(t *testing.T) {
	for _, messages := range []bool{false, true} {
		t.Run(fmt.Sprint("messages=", messages), func(t *testing.T) {
			b := newBroker(t, "jetstream: enabled", "max_file_store: 1000000")
			b.fill(t, 1)
			s, _ := b.join(t, footprint.NewPrefix(), messages)
			b.wantServerStore(t, s, 1)
		})
	}
}

func TestMeterFindsMaxFileStoreOfACluster(t *testing.T) {
	t.Parallel()
	var clients, routes []string
	for range 3 {
		clients, routes = append(clients, nodetest.Free(t)), append(routes, nodetest.Free(t))
	}
	for i, address := range clients {
		config := filepath.Join(t.TempDir(), "nats.conf")
		text := fmt.Sprintf("server_name: n%d\nlisten: %q\njetstream {store_dir: data, max_file_store: 1000000}\ncluster {name: c, listen: %q, routes: [\"nats://%s\"]}\n",
			i, address, routes[i], strings.Join(routes, `", "nats://`))
		if err := os.WriteFile(config, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		nodetest.Serve(t, address, testenv.Program(t, "nats-server"), "--config", config)
	}
	conn, err := natsgo.Connect("nats://"+clients[0], natsgo.Timeout(livetest.Timeout))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	js, err := jetstream.New(conn)
	if err != nil {
		t.Fatal(err)
	}
	b := broker{js, host.Place{Name: "n1", Client: clients[0]}}
	b.fill(t, 3)
	s := nats.NewThere(nats.Config{Reads: nats.OfAny}, nats.Access{}, 3)
	defer s.Close()
	livetest.Await(t, "the bucket", func() error { return s.Prepare(t.Context(), b.at, "nines/test/") })
	livetest.Await(t, "the usage of all replicas", func() error {
		if info, err := js.AccountInfo(t.Context()); err != nil || info.Store < 3*400_000 {
			return errors.Join(errors.New("not yet"), err)
		}
		return nil
	})
	b.wantServerStore(t, s, 3)
}

// A limit on the streams keeps nines from learning the server's limit.
func TestMeterWithoutMaxFileStore(t *testing.T) {
	for account, known := range map[string]bool{"max_streams: 1": false, "max_streams: 1, max_file: 1M": true} {
		t.Run(account, func(t *testing.T) {
			b := newBroker(t, "jetstream: {"+account+"}", "")
			s, _ := b.join(t, footprint.NewPrefix(), false)
			u, err := s.Meter(b.at)(t.Context())
			if unknown := errors.As(err, new(*footprint.UnknownQuotaError)); unknown == known || known && u.Limit != 1e6 {
				t.Errorf("the guard reads %+v and %v", u, err)
			}
		})
	}
}
