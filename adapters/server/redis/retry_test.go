package redis_test

import (
	"bufio"
	"io"
	"net"
	"sync/atomic"
	"testing"

	"nines/adapters/host"
	"nines/adapters/server/redis"
	"nines/adapters/server/route"
	"nines/bench"
	"nines/testbed/support/livetest"
	"nines/testbed/support/nodetest"
	"nines/testbed/support/sentineltest"
)

// serveWrites mocks a Redis that responds to each SET with the next of the replies, and repeats the last
// one. An empty reply closes the connection.
func serveWrites(l net.Listener, replies []string, writes *atomic.Int32) {
	for c, err := l.Accept(); err == nil; c, err = l.Accept() {
		go func() {
			defer c.Close()
			in := bufio.NewReader(c)
			for words, err := sentineltest.ReadCommand(in); err == nil; words, err = sentineltest.ReadCommand(in) {
				reply := "-ERR unknown command"
				if words[0] == "set" {
					reply = replies[min(int(writes.Add(1)), len(replies))-1]
				}
				if reply == "" {
					return
				}
				_, _ = io.WriteString(c, reply+"\r\n") // the next read fails too
			}
		}()
	}
}

// The application's client resends a write only if Redis has refused it.
func TestApplicationRetries(t *testing.T) {
	for name, test := range map[string]struct {
		replies []string
		writes  int32
		want    bench.Outcome
	}{
		"refused once":       {[]string{"-READONLY replica", "+OK"}, 2, bench.OK},
		"always refused":     {[]string{"-LOADING data"}, 4, bench.Rejected},
		"no response":        {[]string{"", "+OK"}, 1, bench.Unknown},
		"timeout of a proxy": {[]string{"-ERR Connection timed out", "+OK"}, 1, bench.Unknown},
		"refused, then lost": {[]string{"-READONLY replica", "", "+OK"}, 2, bench.Unknown},
	} {
		t.Run(name, func(t *testing.T) {
			all := nodetest.New(t, "n1").Places()
			l, err := net.Listen("tcp", all[0].ClientAt(redis.Port))
			if err != nil {
				t.Fatal(err)
			}
			defer l.Close()
			var writes atomic.Int32
			go serveWrites(l, test.replies, &writes)
			sentineltest.Start(t, all[0].ClientAt(redis.SentinelPort), l.Addr().String())
			s := redis.New(redis.Config{Route: route.Hosts})
			defer s.Close()
			front, err := s.Open(t.Context(), all, &host.World{Nodes: []string{"n1"}})
			if err != nil {
				t.Fatal(err)
			}
			app, err := front.Dial(t.Context(), "n1", 1)
			if err != nil {
				t.Fatal(err)
			}
			defer app.Close()
			_, err = livetest.Through(t, app)("n1", bench.Op{Kind: bench.Write, Arg: 7})
			if node := app.(bench.Router).Route().Node; (node >= 0) != (err == nil) {
				t.Errorf("%v at node %d, want a node only for a success", err, node)
			}
			if got := bench.OutcomeOf(err); got != test.want || writes.Load() != test.writes {
				t.Errorf("got %v (%v) after %d writes, want %v after %d", got, err, writes.Load(), test.want, test.writes)
			}
		})
	}
}
