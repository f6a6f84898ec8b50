//go:build linux

package ssh_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"nines/adapters/host"
	"nines/adapters/host/ssh"
	"nines/adapters/host/ssh/sshtest"
	"nines/chaos"
	"nines/internal/testenv"
	"nines/testbed/support/golden"
	"nines/testbed/support/livetest"
)

// TestSharedMachines checks that a trial leaves the other software on its machines alone.
func TestSharedMachines(t *testing.T) {
	testenv.Require(t, lacks)
	m := sshtest.New(t, 2)
	w := world(m.Names...)
	w.Wear = true
	s := openSite(t, w, ssh.Silence)
	// undeclaredPorts must run first, because it needs a site on which no port has been declared.
	undeclaredPorts(t, m, s)
	busyPort(t, m, s)
	silence(t, m, s)
	otherConnections(t, m, s)
	unprivileged(t, m, s)
	if err := s.Close(); err != nil {
		t.Error(err)
	}
	eventually(t, m.Left)
}

// connection is both ends of a TCP connection from the first machine to the second.
type connection struct{ client, server net.Conn }

func connect(t *testing.T, m *sshtest.Machines, address string) connection {
	t.Helper()
	l := m.Listen(1, address)
	defer l.Close()
	client := m.Dial(0, address)
	server, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = server.Close() })
	return connection{client, server}
}

// exchange sends a megabyte each way.
func (c connection) exchange(timeout time.Duration) error {
	data := make([]byte, 1<<20)
	for _, ends := range [][2]net.Conn{{c.client, c.server}, {c.server, c.client}} {
		deadline := time.Now().Add(timeout)
		if err := errors.Join(ends[0].SetDeadline(deadline), ends[1].SetDeadline(deadline)); err != nil {
			return err
		}
		sent := make(chan error)
		go func() {
			_, err := ends[0].Write(data)
			sent <- err
		}()
		_, err := io.CopyN(io.Discard, ends[1], int64(len(data)))
		if err := errors.Join(err, <-sent); err != nil {
			return err
		}
	}
	return nil
}

// inject applies a fault to both directions between the two nodes.
func inject(t *testing.T, s *ssh.Site, f chaos.LinkFault) (heal func() chaos.LinkHarm) {
	t.Helper()
	forward, err := s.HurtLink("n1", "n2", f)
	if err != nil {
		t.Fatal(err)
	}
	back, err := s.HurtLink("n2", "n1", f)
	if err != nil {
		t.Fatal(err)
	}
	return func() chaos.LinkHarm {
		back()
		return forward()
	}
}

// undeclaredPorts checks that a partition takes effect on servers that do not declare their ports.
func undeclaredPorts(t *testing.T, m *sshtest.Machines, s *ssh.Site) {
	for _, p := range s.Places() {
		if _, err := s.Start(p.Name, host.Process{Argv: []string{"true"}}, io.Discard); err != nil {
			t.Fatal(err)
		}
	}
	if heal, err := s.Silence("n2"); err == nil {
		heal()
		t.Error("a machine without declared ports was silenced, which would cut its SSH connection")
	}
	c := connect(t, m, s.Places()[1].PeerAt("5000"))
	defer inject(t, s, chaos.LinkFault{Cut: true})()
	if c.exchange(200*time.Millisecond) == nil {
		t.Error("a partition has no effect")
	}
	_ = errors.Join(c.client.(*net.TCPConn).SetLinger(0), c.client.Close())
}

func busyPort(t *testing.T, m *sshtest.Machines, s *ssh.Site) {
	m.Listen(0, "127.0.0.1:6379") // a loopback listener, like Debian's own Redis, does not conflict
	busy := m.Listen(1, ":6379")
	server := host.Process{Argv: []string{"touch", "started"}, Ports: []int{26379, 6379}}
	_, err := s.Start("n1", server, io.Discard)
	golden.Open(t).Error(t, "a busy port", err)
	if text := fmt.Sprint(err); !strings.Contains(text, m.Names[1]) || strings.Contains(text, m.Names[0]) {
		t.Errorf("got %v, want an error that names only the second machine", err)
	}
	if _, err := os.Stat(filepath.Join(s.Places()[0].Dir, "started")); err == nil {
		t.Error("a server was started on the first machine")
	}
	if err := errors.Join(busy.Close(), s.Provide([]host.Process{server})); err != nil {
		t.Errorf("once the port is free: %v", err)
	}
}

// otherConnections checks that every kind of network fault disrupts connections to a server's port, and
// no others.
func otherConnections(t *testing.T, m *sshtest.Machines, s *ssh.Site) {
	if err := s.Provide([]host.Process{{Argv: []string{"true"}, Ports: []int{7000}}}); err != nil {
		t.Fatal(err)
	}
	other := connect(t, m, s.Places()[1].PeerAt("5432"))
	// The delay comes last: later packets would queue behind the delayed ones.
	for _, f := range []chaos.LinkFault{{Reset: true}, {Cut: true}, {Loss: 1}, {Rate: 1000}, {Delay: time.Minute}} {
		servers := connect(t, m, s.Places()[1].PeerAt("7000"))
		heal := inject(t, s, f)
		if err := other.exchange(livetest.Timeout); err != nil {
			t.Errorf("%+v affects another connection: %v", f, err)
		}
		timeout := 200 * time.Millisecond
		if f.Reset { // the exchange ends when the reset arrives
			timeout = livetest.Timeout
		}
		if servers.exchange(timeout) == nil {
			t.Errorf("%+v does not affect the servers' connection", f)
		}
		if harm := heal(); f.Reset && harm.Broken != 1 {
			t.Errorf("a reset broke %d connections, want 1", harm.Broken)
		}
	}
}

// silence checks that host-down silences a server's port for peers and clients, and no other port.
func silence(t *testing.T, m *sshtest.Machines, s *ssh.Site) {
	if err := s.Provide([]host.Process{{Argv: []string{"true"}, Ports: []int{7001}}}); err != nil {
		t.Fatal(err)
	}
	fromHere := func(address string) connection {
		l := m.Listen(1, address)
		defer l.Close()
		client, err := net.Dial("tcp", address)
		if err != nil {
			t.Fatal(err)
		}
		server, err := l.Accept()
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = errors.Join(client.Close(), server.Close()) })
		return connection{client, server}
	}
	ours, theirs := s.Places()[1].PeerAt("7001"), s.Places()[1].PeerAt("5433")
	servers := map[string]connection{"peer": connect(t, m, ours), "client": fromHere(ours)}
	others := map[string]connection{"peer": connect(t, m, theirs), "client": fromHere(theirs)}
	heal, err := s.Silence("n2")
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range servers {
		if err := errors.Join(c.server.Close(), c.client.SetDeadline(time.Now().Add(300*time.Millisecond))); err != nil {
			t.Fatal(err)
		}
		if _, err := c.client.Read(make([]byte, 1)); !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("the %s of a silent server reads: %v", name, err)
		}
	}
	exchangeOthers := func(when string) {
		for name, c := range others {
			if err := c.exchange(livetest.Timeout); err != nil {
				t.Errorf("%s, another connection from the %s: %v", when, name, err)
			}
		}
	}
	exchangeOthers("during host-down")
	heal()
	exchangeOthers("after host-down")
	peer := servers["peer"].client.(*net.TCPConn)
	_ = errors.Join(peer.SetLinger(0), peer.Close()) // a later reset would otherwise count this connection too
}

// unprivileged checks that servers, including copied binaries, run as the user "nobody" although the
// login is root.
func unprivileged(t *testing.T, m *sshtest.Machines, s *ssh.Site) {
	public := filepath.Join(filepath.Dir(m.Temp(0)), "public")
	if err := errors.Join(os.WriteFile(public, nil, 0o666), os.Chmod(public, 0o666)); err != nil {
		t.Fatal(err)
	}
	run := func(want string, argv ...string) {
		t.Helper()
		var out bytes.Buffer
		r, err := s.Start("n1", host.Process{Argv: argv, Files: map[string]string{"server.conf": ""}, Once: true}, &out)
		if err == nil {
			err = r.Wait()
		}
		if got := strings.Join(strings.Fields(out.String()), " "); err != nil || got != want {
			t.Errorf("%q prints %q, %v; want %q", argv, got, err, want)
		}
	}
	run("65534 65534", "sh", "-c", "id -u; id -G")
	run("CapEff: 0000000000000000", "/bin/sh", "-c", "grep CapEff /proc/self/status") // /bin/sh is copied
	run("65534 65534 65534", "sh", "-c", `cd "$HOME" && mkdir data && echo x >data/log && echo x >>server.conf && test -w data/log && stat -c %u data data/log server.conf`)
	run("", "sh", "-c", `touch "$TMPDIR/a" "$(mktemp -p /tmp)" /dev/shm/c && ! test -w `+public)
	run("", "sh", "-c", "echo $SSH_CONNECTION")
	run("1000", host.AsUser("id", "-u")...)
	if s.Caps()&chaos.CanKill == 0 {
		t.Logf("power loss was not tested: %v", s.Excuse(chaos.CanKill))
		return
	}
	if err := s.Force("n1"); err != nil {
		t.Fatal(err)
	}
	heal, err := s.HurtDisk("n1", chaos.DiskFault{Stall: true}) // keeps the periodic journal commit from making the removal durable
	if err != nil {
		t.Fatal(err)
	}
	run("", "rm", "-r", "data")
	if err := s.Lose("n1"); err != nil {
		t.Fatal(err)
	}
	heal()
	run("65534 65534", "stat", "-c", "%u", "data", "data/log")
}
