package zookeeper_test

import (
	"fmt"
	"net"
	"sync/atomic"
	"testing"

	"nines/adapters/host"
	"nines/adapters/server/zookeeper"
)

// serveText responds to every connection with text.
func serveText(t *testing.T, text *atomic.Value) (address string) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			_, _ = c.Read(make([]byte, 64))
			fmt.Fprint(c, text.Load())
			c.Close()
		}
	}()
	return l.Addr().String()
}

// A leader that loses and regains its quorum starts a new term.
func TestReelectedLeaderStartsNewTerm(t *testing.T) {
	var text atomic.Value
	text.Store("")
	s := zookeeper.New(zookeeper.Config{Session: 0})
	defer s.Close()
	at := host.Place{Name: "n1", Client: serveText(t, &text)}
	const leads, looks = "Zxid: 0x100000001\nMode: leader\n", "This ZooKeeper instance is not currently serving requests\n"
	for i, c := range []struct {
		text, leader string
		term         uint64
	}{{leads, "n1", 1}, {looks, "", 0}, {leads, "n1", 2}} {
		text.Store(c.text)
		got, err := s.Status(t.Context(), at)
		if err != nil || !got.Up || got.Leader != c.leader || got.Term != c.term {
			t.Errorf("step %d: %+v, %v; want %q in term %d", i, got, err, c.leader, c.term)
		}
	}
}

// Load balancers send each status request to another server. Only a new epoch is an election.
func TestLeaderBehindBalancers(t *testing.T) {
	var text atomic.Value
	text.Store("")
	s := zookeeper.New(zookeeper.Config{})
	defer s.Close()
	address := serveText(t, &text)
	for i, c := range []struct {
		node, mode string
		epoch      int
		want       string
	}{
		{"n1", "leader", 2, "n1 1"},
		{"n1", "follower", 1, "n1 1"},
		{"n1", "follower", 2, "n1 1"},
		{"n2", "leader", 2, "n1 1"},
		{"n1", "leader", 2, "n1 1"},
		{"n2", "leader", 3, "n2 2"},
		{"n1", "leader", 2, "n1 1"}, // it has not noticed that it was deposed
		{"n1", "follower", 2, "n2 2"},
	} {
		text.Store(fmt.Sprintf("Zxid: 0x%d00000001\nMode: %s\n", c.epoch, c.mode))
		got, err := s.Status(t.Context(), host.Place{Name: c.node, Client: address})
		if err != nil || fmt.Sprint(got.Leader, " ", got.Term) != c.want {
			t.Errorf("step %d: %+v, %v; want %s", i, got, err, c.want)
		}
	}
}

func TestFollowerIsLevelWithANewLeaderBeforeTheFirstWrite(t *testing.T) {
	var text atomic.Value
	text.Store("")
	s := zookeeper.New(zookeeper.Config{})
	defer s.Close()
	address := serveText(t, &text)
	for i, c := range []struct {
		node, mode     string
		zxid, position uint64
	}{
		{"n2", "leader", 0x200000000, 0x200000000},
		{"n3", "follower", 0x100000007, 0x200000000},
		{"n1", "leader", 0x100000009, 0x100000009}, // it has not noticed that it was deposed
		{"n2", "leader", 0x200000005, 0x200000005},
		{"n3", "follower", 0x200000003, 0x200000003},
	} {
		text.Store(fmt.Sprintf("Zxid: %#x\nMode: %s\n", c.zxid, c.mode))
		got, err := s.Status(t.Context(), host.Place{Name: c.node, Client: address})
		if err != nil || got.Applied != c.position {
			t.Errorf("step %d: position %#x, error %v; want %#x", i, got.Applied, err, c.position)
		}
	}
}
