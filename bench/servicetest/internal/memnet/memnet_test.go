package memnet

import (
	"bytes"
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"
	"golang.org/x/net/nettest"

	"nines/chaos"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// A pair is a connection from host a to host b.
type pair struct {
	*Network
	a, b           *Endpoint
	listener       net.Listener
	client, server net.Conn
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func connect(t *testing.T, delay time.Duration) *pair {
	p := &pair{Network: New([]string{"a", "b"}, [][]time.Duration{{0, delay}, {delay, 0}}, 1)}
	p.a, p.b = p.Attach("a"), p.Attach("b")
	p.listener = must(p.b.Listen("tcp", ":80"))
	p.client = must(p.a.Dial(t.Context(), "tcp", "b:80"))
	p.server = must(p.listener.Accept())
	t.Cleanup(func() {
		p.a.Close()
		p.b.Close()
		p.Close()
	})
	return p
}

// inBubble runs a test on a connection with a one-way delay of 10 ms.
func inBubble(t *testing.T, test func(*testing.T, *pair)) {
	synctest.Test(t, func(t *testing.T) { test(t, connect(t, 10*time.Millisecond)) })
}

// expect reads once, and checks the result and how long it took.
func expect(t *testing.T, c net.Conn, text string, want error, after time.Duration) {
	t.Helper()
	began, buffer := time.Now(), make([]byte, 100)
	n, err := c.Read(buffer)
	if string(buffer[:n]) != text || !errors.Is(err, want) || time.Since(began) != after {
		t.Errorf("read %q, %v after %v; want %q, %v after %v", buffer[:n], err, time.Since(began), text, want, after)
	}
}

func TestConn(t *testing.T) {
	nettest.TestConn(t, func() (c1, c2 net.Conn, stop func(), err error) {
		p := connect(t, 0)
		return p.client, p.server, func() { _ = errors.Join(p.client.Close(), p.server.Close()) }, nil
	})
}

func TestPartitionIsSilent(t *testing.T) {
	inBubble(t, func(t *testing.T, p *pair) {
		heal := must(p.HurtLink("a", "b", chaos.LinkFault{Cut: true}))
		must(p.client.Write([]byte("lost")))
		must(p.server.Write([]byte("open")))
		expect(t, p.client, "open", nil, 10*time.Millisecond)
		_ = p.server.SetReadDeadline(time.Now().Add(990 * time.Millisecond))
		expect(t, p.server, "", os.ErrDeadlineExceeded, 990*time.Millisecond)
		if harm := heal(); harm.Dropped != 3 || p.Hurts() != nil { // at 0, 0.2 and 0.6 s
			t.Errorf("%+v, and active faults %v", harm, p.Hurts())
		}
		_ = p.server.SetReadDeadline(time.Time{})
		expect(t, p.server, "lost", nil, 410*time.Millisecond) // retransmitted at 1.4 s
	})
}

func TestDial(t *testing.T) {
	inBubble(t, func(t *testing.T, p *pair) {
		check := func(address string, want error, after time.Duration) {
			t.Helper()
			began := time.Now()
			if _, err := p.a.Dial(t.Context(), "tcp", address); !errors.Is(err, want) || time.Since(began) != after {
				t.Errorf("%s: %v after %v, want %v after %v", address, err, time.Since(began), want, after)
			}
		}
		check(p.listener.Addr().String(), nil, 20*time.Millisecond)
		check("b:81", syscall.ECONNREFUSED, 20*time.Millisecond)
		check("localhost:80", syscall.ECONNREFUSED, 2*minDelay)
		must(p.HurtLink("b", "a", chaos.LinkFault{Cut: true}))
		check("b:80", syscall.ETIMEDOUT, 127*time.Second)
		if _, err := p.b.Listen("tcp", "b:80"); !errors.Is(err, syscall.EADDRINUSE) {
			t.Errorf("a second listener: %v", err)
		}
	})
}

func TestBufferIsBounded(t *testing.T) {
	inBubble(t, func(t *testing.T, p *pair) {
		_ = p.client.SetWriteDeadline(time.Now().Add(time.Minute))
		if n, err := p.client.Write(make([]byte, 2*window)); n != window || !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("wrote %d bytes: %v", n, err)
		}
	})
}

func TestReset(t *testing.T) {
	inBubble(t, func(t *testing.T, p *pair) {
		if harm := must(p.HurtLink("b", "a", chaos.LinkFault{Reset: true}))(); harm.Broken != 1 {
			t.Errorf("%+v", harm)
		}
		expect(t, p.client, "", syscall.ECONNRESET, 0)
		expect(t, p.server, "", syscall.ECONNRESET, 0)
	})
}

func TestDeadProcessHasNoEffect(t *testing.T) {
	inBubble(t, func(t *testing.T, p *pair) {
		must(p.server.Write([]byte("before")))
		p.b.Freeze()
		go p.server.Write([]byte("after"))
		expect(t, p.client, "before", nil, 10*time.Millisecond)
		p.b.Close()
		expect(t, p.client, "", syscall.ECONNRESET, 10*time.Millisecond)

		must(p.b.Listen("tcp", ":80"))
		successor := must(p.Attach("b").Listen("tcp", ":80"))
		_ = p.listener.Close()
		must(p.a.Dial(t.Context(), "tcp", "b:80"))
		must(successor.Accept())
		if _, err := p.b.Dial(t.Context(), "tcp", "b:80"); !errors.Is(err, syscall.ENETDOWN) {
			t.Errorf("a dial of the dead process: %v", err)
		}
	})
}

func TestFailedMachineSendsNoReset(t *testing.T) {
	inBubble(t, func(t *testing.T, p *pair) {
		heal := must(p.Silence("b"))
		p.b.Close()
		_ = p.client.SetReadDeadline(time.Now().Add(time.Minute))
		expect(t, p.client, "", os.ErrDeadlineExceeded, time.Minute)
		heal()
		_ = p.client.SetReadDeadline(time.Time{})
		must(p.client.Write([]byte("hello")))
		expect(t, p.client, "", syscall.ECONNRESET, 20*time.Millisecond)
	})
}

// Whatever is lost or delayed, the stream arrives whole and in order.
func TestStreamUnderFaults(t *testing.T) {
	for seed := range uint64(10) {
		inBubble(t, func(t *testing.T, p *pair) {
			r := rand.New(rand.NewPCG(seed, 0))
			must(p.HurtLink("a", "b", chaos.LinkFault{Loss: 0.2}))
			must(p.HurtLink("a", "b", chaos.LinkFault{Delay: time.Second, Jitter: time.Second}))
			sent := make([]byte, 3*window)
			must(rand.NewChaCha8([32]byte{byte(seed)}).Read(sent))
			go func() {
				defer p.client.Close()
				for rest := sent; len(rest) > 0; {
					rest = rest[must(p.client.Write(rest[:min(len(rest), 1+r.IntN(window/8))])):]
				}
			}()
			if got := must(io.ReadAll(p.server)); !bytes.Equal(got, sent) {
				t.Errorf("seed %d: the %d bytes differ from the %d that were sent", seed, len(got), len(sent))
			}
		})
	}
}
