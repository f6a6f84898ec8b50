//go:build linux

package lan

import (
	"errors"
	"io"
	"net"
	"os"
	"os/exec"
	"testing"
	"time"

	"go.uber.org/goleak"

	"nines/adapters/host/internal/namespace"
	"nines/adapters/link"
	"nines/chaos"
	"nines/internal/testenv"
)

// The tests run in a container if one can be created.
func TestMain(m *testing.M) {
	if code, mine := namespace.Main(os.Args, os.Stderr); mine {
		os.Exit(code)
	}
	if namespace.Confined() {
		goleak.VerifyTestMain(m)
	}
	cmd := exec.Command("/proc/self/exe", os.Args[1:]...)
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	_, err := cmd.StdinPipe()
	var release func()
	if err == nil {
		release, err = namespace.Door{User: os.Geteuid() != 0, Alone: true}.Confine(cmd, time.Second)
	}
	if err == nil {
		err = cmd.Run()
		release()
	}
	if exit := new(exec.ExitError); errors.As(err, &exit) && exit.ExitCode() != namespace.Failed {
		os.Exit(exit.ExitCode())
	}
	if err != nil {
		os.Exit(m.Run()) // tests that need a container check for it
	}
	os.Exit(0)
}

// A connection at full speed loses no packets in the relay, even if the system limits socket buffers.
func TestStream(t *testing.T) {
	testenv.Integration(t)
	if !namespace.Confined() {
		testenv.Require(t, errors.New("user namespaces"))
	}
	for what, minBuffer := range map[string]int{"queue": 0, "ring": 1 << 40} {
		l, err := newLAN(link.Config{Nodes: []string{"n1", "n2"}}, minBuffer)
		if err != nil {
			t.Fatal(err)
		}
		for _, w := range [][]string{{"n1", "n2"}, {"n2", "n1"}} {
			heal, err := l.HurtLink(w[0], w[1], chaos.LinkFault{Delay: time.Millisecond})
			if err != nil {
				t.Fatal(err)
			}
			defer heal()
		}
		const size = 64 << 20
		if n, err := stream(l, size); err != nil || n != size {
			t.Errorf("%s: %d of %d bytes arrived: %v", what, n, size, err)
		}
		if lost := l.Lost(); lost > 0 {
			t.Errorf("%s: %d packets lost", what, lost)
		}
		if err := l.Close(); err != nil {
			t.Error(err)
		}
	}
}

// stream sends size bytes from the first node to the second.
func stream(l *LAN, size int64) (arrived int64, err error) {
	var listener net.Listener
	if err := l.ports[2].ns.Within(func() (err error) {
		listener, err = net.Listen("tcp4", ":7000")
		return err
	}); err != nil {
		return 0, err
	}
	defer listener.Close()
	var from net.Conn
	if err := l.ports[1].ns.Within(func() (err error) {
		from, err = net.Dial("tcp4", l.Address("n2").String()+":7000")
		return err
	}); err != nil {
		return 0, err
	}
	to, err := listener.Accept()
	if err != nil {
		return 0, errors.Join(err, from.Close())
	}
	defer to.Close()
	go func() {
		defer from.Close()
		chunk := make([]byte, 64<<10)
		for range size / int64(len(chunk)) {
			if _, err := from.Write(chunk); err != nil {
				return
			}
		}
	}()
	return io.Copy(io.Discard, to)
}
