//go:build linux

package sandbox

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"nines/adapters/host"
	"nines/chaos"
	"nines/internal/testenv"
	"nines/testbed/support/hosttest"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// runUntilCleanup starts a process on n1, and kills it when the test ends.
func runUntilCleanup(t *testing.T, s *Site, p host.Process) {
	t.Helper()
	r, err := s.Start("n1", p, io.Discard)
	check(t, err)
	t.Cleanup(func() {
		_ = s.Crash("n1") // the test may already have crashed the node
		_ = r.Wait()
	})
}

// startListener starts a process that accepts connections on n1, and returns its address.
func startListener(t *testing.T, s *Site) string {
	t.Helper()
	runUntilCleanup(t, s, host.Process{Argv: []string{self, hosttest.Role, "n1"}})
	address := s.Places()[0].ClientAt("7000")
	eventually(t, func() string {
		if err := connectOnce(address); err != nil {
			return err.Error()
		}
		return ""
	})
	return address
}

const noResponse = 300 * time.Millisecond

func connectOnce(address string) error {
	c, err := net.DialTimeout("tcp", address, noResponse)
	if err != nil {
		return err
	}
	return c.Close()
}

func timedOut(err error) bool {
	e, ok := errors.AsType[net.Error](err)
	return ok && e.Timeout()
}

// When a silent node crashes, neither its clients nor its peers learn of it until it is reachable again.
func TestSilentNodeSendsNoFINOrRST(t *testing.T) {
	s := open(t, 2)
	address := startListener(t, s)
	client, err := net.Dial("tcp", address)
	check(t, err)
	defer client.Close()
	peer, err := s.Places()[1].Dial(t.Context(), "tcp", address)
	check(t, err)
	defer peer.Close()
	heal, err := s.Silence("n1")
	check(t, err)
	check(t, s.Crash("n1"))
	conns := map[string]net.Conn{"client": client, "peer": peer}
	for name, c := range conns {
		_, err := c.Write([]byte("x"))
		check(t, errors.Join(err, c.SetReadDeadline(time.Now().Add(noResponse))))
		if _, err := c.Read(make([]byte, 1)); !timedOut(err) {
			t.Errorf("the %s of a silent node reads: %v", name, err)
		}
	}
	if err := connectOnce(address); !timedOut(err) {
		t.Errorf("a new connection to a silent node: %v", err)
	}
	heal()
	for name, c := range conns {
		check(t, c.SetReadDeadline(time.Now().Add(waitTimeout)))
		if _, err := c.Read(make([]byte, 1)); !errors.Is(err, syscall.ECONNRESET) {
			t.Errorf("after healing, the %s reads: %v", name, err)
		}
	}
	if left := s.Hurts(); len(left) > 0 {
		t.Errorf("after healing: %v", left)
	}
}

func TestClientLinkFaultSparesPeers(t *testing.T) {
	s := open(t, 2)
	address := startListener(t, s)
	heal, err := s.HurtLink(chaos.Clients, "n1", chaos.LinkFault{Cut: true})
	check(t, err)
	if err := connectOnce(address); !timedOut(err) {
		t.Errorf("a client connects through a cut link: %v", err)
	}
	peer, err := s.Places()[1].Dial(t.Context(), "tcp", address)
	check(t, err)
	check(t, peer.Close())
	if harm := heal(); harm.Dropped == 0 {
		t.Errorf("effect: %+v", harm)
	}
	client, err := net.DialTimeout("tcp", address, waitTimeout)
	check(t, err)
	check(t, client.Close())
}

// A supervisor and its child each survive a crash of the other.
func TestCrashProcess(t *testing.T) {
	s := open(t, 1)
	// The supervisor blocks on a FIFO, so that its only child is sleep.
	const script = `test -e fifo || { mkfifo fifo; sleep 1000 & }; echo >> starts; read x < fifo`
	runUntilCleanup(t, s, host.Process{Argv: []string{"sh", "-c", script}, Name: "supervisor", Child: "server", ChildCommand: "sleep"})
	want := func(starts int, running string) {
		t.Helper()
		eventually(t, func() string {
			var got []string
			names, _ := filepath.Glob("/proc/[0-9]*/stat")
			for _, command := range []string{"sh", "sleep"} {
				for _, name := range names {
					if stat, _ := os.ReadFile(name); strings.Contains(string(stat), " ("+command+") S") {
						got = append(got, command)
					}
				}
			}
			lines, _ := os.ReadFile(filepath.Join(s.Dir("n1"), "starts"))
			if len(lines) != starts || strings.Join(got, " ") != running {
				return fmt.Sprintf("%d starts with %q running, want %d with %q", len(lines), got, starts, running)
			}
			return ""
		})
	}
	want(1, "sh sleep")
	check(t, s.CrashProcess("n1", "supervisor"))
	want(1, "sleep")
	if err := s.CrashProcess("n1", "supervisor"); err == nil {
		t.Error("a process that is down was crashed")
	}
	check(t, s.RestartProcess("n1", "supervisor"))
	want(2, "sh sleep")
	check(t, s.CrashProcess("n1", "server"))
	want(2, "sh")
}

// syncfs protects the writes before it from a power loss, but only if it is called on the node's disk.
func TestSyncfs(t *testing.T) {
	needsSandbox(t)
	testenv.Require(t, Disks())
	w := world(1)
	w.Wear = true
	s, err := Open(w)
	check(t, err)
	defer func() { check(t, s.Close()) }()
	r, err := s.Start("n1", host.Process{Argv: []string{"sh", "-ec", "printf a > log; sync -f log; printf b >> log; sync -f /proc"}}, os.Stderr)
	check(t, err)
	check(t, errors.Join(r.Wait(), s.Lose("n1")))
	if got, err := os.ReadFile(filepath.Join(s.Dir("n1"), "log")); err != nil || string(got) != "a" {
		t.Errorf("the file holds %q: %v", got, err)
	}
}
