//go:build linux

package ssh

import (
	"fmt"
	"io"
	"time"

	"nines/adapters/host"
	"nines/adapters/host/internal/agent"
	"nines/adapters/host/internal/remote"
	"nines/internal/humanize"
)

// Main runs the agent if args show that the process was started as one. In that case mine is true, and
// the caller must exit with code. A binary that uses this host must call Main first.
func Main(args []string, stderr io.Writer) (code int, mine bool) { return agent.Main(args, stderr) }

// A Site runs each node on its own machine. It implements [host.Shell].
type Site = remote.Site

// Open connects to the machines of w concurrently and prepares a node on each.
func Open(w host.World) (*Site, error) { return open(w, remote.IdleTimeout, remote.Compress) }

// open is Open with a given idle timeout for the agents, and a given way to compress their binary.
func open(w host.World, idleTimeout time.Duration, compress func(path string) ([]byte, error)) (*Site, error) {
	if len(w.Machines) < len(w.Nodes) {
		return nil, fmt.Errorf("%s for %s: each node needs its own machine", humanize.Count(len(w.Machines), "machine"), humanize.Count(len(w.Nodes), "node"))
	}
	return remote.Open(w, func(node int, packed []byte) (remote.Conn, error) {
		return connect(w.Machines[node], command(fmt.Sprintf(agentScript, len(packed), idleTimeout), w.Sudo), idleTimeout, func(c *client) error { return c.sendAgent(packed) })
	}, idleTimeout, compress)
}

// Check checks that all machines are reachable and distinct, accept the user's login, allow sudo if it
// is requested, and can run this binary. It leaves nothing on them. The error names the machines that
// fail and suggests a remedy.
func Check(machines []string, sudo bool) error {
	found := make([]remote.Conn, len(machines))
	err := remote.Each(machines, func(i int) (err error) {
		found[i], err = connect(machines[i], command(greetScript, sudo), remote.IdleTimeout, (*client).Close)
		return err
	})
	if err != nil {
		return err
	}
	return remote.CheckDistinct(found)
}

// connect runs a command on a machine, reads its greeting, and passes the connection to the callback.
func connect(to, command string, idleTimeout time.Duration, then func(*client) error) (remote.Conn, error) {
	c, err := dial(to, command, idleTimeout)
	if err != nil {
		return remote.Conn{}, fmt.Errorf("connect to %s: %w", to, err)
	}
	line, err := c.readGreeting()
	if err == nil {
		err = then(c)
	}
	if err != nil {
		_ = c.Close()
		return remote.Conn{}, fmt.Errorf("connect to %s: %w", to, err)
	}
	return line, nil
}
