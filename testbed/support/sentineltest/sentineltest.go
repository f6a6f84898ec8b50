// Package sentineltest mocks a Redis Sentinel, so that a test decides which master it names and when.
package sentineltest

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"testing"

	"nines/testbed/support/nodetest"
)

// A Sentinel monitors one master.
type Sentinel struct {
	mu     sync.Mutex
	master string // the address; "" while the Sentinel is down
	epoch  int
}

// Start serves a Sentinel that names a master with epoch 0, until the test ends.
func Start(t testing.TB, address, master string) *Sentinel {
	t.Helper()
	s := &Sentinel{master: master}
	nodetest.Accept(t, address, func(_ context.Context, c net.Conn, all *sync.WaitGroup) { all.Go(func() { s.serve(c) }) })
	return s
}

// Name makes the Sentinel name a master, also after [Sentinel.Crash].
func (s *Sentinel) Name(master string, epoch int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.master, s.epoch = master, epoch
}

// Crash makes the Sentinel close each connection instead of responding.
func (s *Sentinel) Crash() { s.Name("", 0) }

func (s *Sentinel) serve(c net.Conn) {
	defer c.Close()
	for in := bufio.NewReader(c); ; {
		words, err := ReadCommand(in)
		if err != nil {
			return
		}
		reply := s.reply(words)
		if _, err := io.WriteString(c, reply); err != nil || reply == "" {
			return
		}
	}
}

func (s *Sentinel) reply(words []string) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	ip, port, _ := net.SplitHostPort(s.master)
	state := array("name", masterName, "ip", ip, "port", port, "config-epoch", fmt.Sprint(s.epoch))
	switch command := strings.ToLower(strings.Join(words, " ")); {
	case s.master == "":
		return ""
	case words[0] == "hello":
		return "%1" + strings.TrimPrefix(array("mode", "sentinel"), "*2")
	case words[0] == "subscribe":
		return ">3" + strings.TrimPrefix(array("subscribe", words[1]), "*2") + ":1\r\n"
	case command == "sentinel masters":
		return "*1\r\n" + state
	case command == "sentinel master "+masterName:
		return state
	case command == "sentinel get-master-addr-by-name "+masterName:
		return array(ip, port)
	case words[0] == "sentinel":
		return array()
	}
	return "+OK\r\n"
}

func array(elements ...string) string {
	var text strings.Builder
	fmt.Fprintf(&text, "*%d\r\n", len(elements))
	for _, e := range elements {
		fmt.Fprintf(&text, "$%d\r\n%s\r\n", len(e), e)
	}
	return text.String()
}

// ReadCommand reads a command in the RESP protocol.
func ReadCommand(in *bufio.Reader) (words []string, err error) {
	var n int
	if _, err := fmt.Fscanf(in, "*%d\r\n", &n); err != nil {
		return nil, err
	}
	for range n {
		var size int
		if _, err := fmt.Fscanf(in, "$%d\r\n", &size); err != nil {
			return nil, err
		}
		word := make([]byte, size+2)
		if _, err := io.ReadFull(in, word); err != nil {
			return nil, err
		}
		words = append(words, string(word[:size]))
	}
	return words, nil
}

// masterName is the name under which the mock knows its master, as in the default configuration of Sentinel.
const masterName = "mymaster"
