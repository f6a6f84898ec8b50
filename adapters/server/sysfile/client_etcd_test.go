//go:build unix

package sysfile_test

import (
	"context"
	"errors"
	"net"
	"strconv"
	"strings"
	"testing"
	"time"

	"nines/adapters/host"
	"nines/adapters/server/sysfile"
	"nines/adapters/server/wire"
	"nines/bench"
	"nines/internal/testenv"
	"nines/testbed/support/golden"
	"nines/testbed/support/nodetest"
)

func TestInvalidEtcdConfig(t *testing.T) {
	messages := golden.Open(t)
	for name, c := range map[string]wire.Config{
		"an unknown option":    {Options: map[string]string{"read": "serializable"}},
		"an unknown read mode": {Options: map[string]string{"reads": "stale"}},
		"a database":           {Database: "db"},
		"only a user":          {User: "root"},
	} {
		_, err := sysfile.NewEtcdClient(c)
		messages.Error(t, name, err)
	}
}

// The client performs every operation on a server with a port of its own.
func TestEtcdOperations(t *testing.T) {
	address := nodetest.Free(t)
	nodetest.Serve(t, address, testenv.Program(t, "etcd"), "--listen-client-urls", "http://"+address,
		"--advertise-client-urls", "http://"+address, "--listen-peer-urls", "http://127.0.0.1:0")
	ip, text, _ := net.SplitHostPort(address)
	port, _ := strconv.Atoi(text)
	c, err := sysfile.NewEtcdClient(wire.Config{Port: port})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	at := host.Place{Name: "n1", Client: ip}
	for status := ""; !strings.HasPrefix(status, "leader=n1 term="); time.Sleep(20 * time.Millisecond) {
		if status, err = c.Query(ctx, at, "status"); ctx.Err() != nil {
			t.Fatalf("status %q: %v", status, err)
		}
	}
	if _, err := c.Query(ctx, at, "member list"); !errors.Is(err, errors.ErrUnsupported) {
		t.Errorf("an unknown query: %v", err)
	}
	session, err := c.Dial(ctx, at, "test/", 1)
	if err != nil {
		t.Fatal(err)
	}
	ask := func(_ string, op bench.Op) (bench.Reply, error) { return session.Do(ctx, &op) }
	nodetest.Registers(t, []string{"n1"}, ask)
	nodetest.Transactions(t, []string{"n1"}, ask)
	keys := 0
	if err := c.ScanReplica(ctx, at, "test/", func(string, []byte) { keys++ }); err != nil || keys != 5 {
		t.Errorf("the replica has %d keys, want 5: %v", keys, err)
	}
}
