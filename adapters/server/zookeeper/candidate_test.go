package zookeeper_test

import (
	"context"
	"encoding/binary"
	"io"
	"net"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"nines/adapters/host"
	"nines/adapters/server/zookeeper"
	"nines/workloads/election"
)

func TestForeignZnodesAreNotInTheQueue(t *testing.T) {
	const first, second = "00000000000000ff-0000000001", "0000000000000001-0000000002"
	got := zookeeper.InOrder([]string{second, "x", first, "a-child-that-another-client-has-created"})
	if want := []string{first, second}; !slices.Equal(got, want) {
		t.Errorf("the queue is %q, want %q", got, want)
	}
}

// grantSession grants a session, and responds only to pings. It closes the connection once it is down.
func grantSession(c net.Conn, timeout time.Duration, down *atomic.Bool) {
	defer c.Close()
	const pingID = 0xfffffffe
	grant := binary.BigEndian.AppendUint64(nil, uint64(timeout.Milliseconds())) // after the protocol version
	grant = binary.BigEndian.AppendUint64(grant, 7)                             // the session
	grant = binary.BigEndian.AppendUint32(grant, 0)                             // an empty password
	pong := append(binary.BigEndian.AppendUint32(nil, pingID), make([]byte, 12)...)
	for response := grant; ; response = pong {
		var size uint32
		if binary.Read(c, binary.BigEndian, &size) != nil {
			return
		}
		request := make([]byte, size)
		if _, err := io.ReadFull(c, request); err != nil || down.Load() {
			return
		}
		if id := binary.BigEndian.Uint32(request); id == 0 || id == pingID {
			_, _ = c.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(response))), response...))
		}
	}
}

func TestSessionIsGivenUpWithoutContact(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const lease = 9 * time.Second // so a ping is sent every 3 s
		var down atomic.Bool
		dial := func(time.Duration, func(context.Context) (net.Conn, error)) (net.Conn, error) {
			near, far := net.Pipe()
			go grantSession(far, lease, &down)
			return near, nil
		}
		s := zookeeper.New(zookeeper.Config{})
		defer s.Close()
		c, err := s.NewCandidate([]host.Place{{Name: "n1", Client: "127.0.0.1:1"}}, "test/", election.Settings{Lease: lease, Dial: dial})
		if err != nil {
			t.Fatal(err)
		}
		defer time.Sleep(time.Minute) // for the library's goroutines to end
		defer c.Close()
		start := time.Now()
		time.AfterFunc(31*time.Second, func() { down.Store(true) })
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		_, err = c.Campaign(ctx)
		if took, want := time.Since(start), 30*time.Second+lease*4/3; err == nil || took != want || c.State() != election.Lost {
			t.Errorf("the campaign ended after %v with %v in the state %v, want it lost after %v", took, err, c.State(), want)
		}
	})
}
