//go:build linux

package ssh

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"os/exec"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	"nines/adapters/host/internal/agent"
	"nines/adapters/host/internal/remote"
	"nines/internal/environ"
	"nines/internal/humanize"
)

// options make ssh non-interactive and give it a dedicated connection, which no other session can close
// or slow down.
var options = []string{
	"-T", "-a", "-x",
	"-o", "BatchMode=yes", "-o", "ConnectTimeout=10", "-o", "LogLevel=ERROR",
	"-o", "ControlMaster=no", "-o", "ControlPath=none", "-o", "ClearAllForwardings=yes", "-o", "RemoteCommand=none",
}

const greeting = "nines-machine "

// The scripts that run on a machine. They are passed to sh -c by the account's login shell, whichever
// that is.
const (
	// greetScript prints the machine's platform and the connection's addresses.
	greetScript = `echo "` + greeting + `$(uname -sm) $SSH_CONNECTION"`
	// agentScript creates a private directory, prints the greeting, reads the agent's binary from the
	// start of its input, and runs the agent on the rest. It defaults to /var/tmp because /tmp may be in
	// memory, where fsync takes no time.
	agentScript = `umask 077; d=$(mktemp -d "${TMPDIR:-/var/tmp}/nines-XXXXXX") || exit 1; ` +
		`trap "rm -rf \"$d\" || { sleep 1; rm -rf \"$d\"; }" EXIT; trap "exit 1" HUP INT TERM; ` + greetScript + `; ` +
		`head -c %d | gzip -dc >"$d/` + agent.Name + `" && chmod 700 "$d/` + agent.Name + `" && "$d/` + agent.Name + `" "$d" %v`
)

// sudoScript runs the script in $0 as root. It passes on SSH_CONNECTION and TMPDIR, which sudo would
// drop, and sets LC_ALL=C so that the errors of sudo are not localized.
const sudoScript = `[ "$(id -u)" = 0 ] && exec sh -c "$0"; ` +
	`LC_ALL=C exec sudo -n env SSH_CONNECTION="$SSH_CONNECTION" TMPDIR="$TMPDIR" sh -c "$0"`

// command returns the command line that runs a script. The script must contain no single quotes.
func command(script string, sudo bool) string {
	const mark = "echo " + loginEnd + " >&2; "
	if sudo { // a second loginEnd marker makes stderrTail discard the warnings of sudo
		return "exec sh -c '" + mark + sudoScript + "' '" + mark + script + "'"
	}
	return "exec sh -c '" + mark + script + "'"
}

// stepTimeout limits each step of starting or stopping an agent.
const stepTimeout = 30 * time.Second

// A client is the ssh process that holds the connection to a machine.
type client struct {
	to        string // the destination argument of ssh
	cmd       *exec.Cmd
	in        io.WriteCloser
	out       *bufio.Reader
	stderr    stderrTail
	greeted   bool
	closeOnce func() error // calls end at most once
}

// dial starts ssh to run a command on a machine. ssh exits after idleTimeout without a response. The
// timeout is divided into four keep-alive intervals of whole seconds.
func dial(to, command string, idleTimeout time.Duration) (c *client, err error) {
	c = &client{to: to}
	c.closeOnce = sync.OnceValue(c.end)
	const keepAlives = 4
	c.cmd = exec.Command("ssh", append(options[:len(options):len(options)],
		"-o", fmt.Sprintf("ServerAliveCountMax=%d", keepAlives), "-o", fmt.Sprintf("ServerAliveInterval=%d", int((idleTimeout/keepAlives).Seconds())),
		"--", to, command)...)
	c.cmd.Env = environ.User() // a ProxyCommand may need the user's environment
	c.cmd.Stderr = &c.stderr
	c.cmd.WaitDelay = time.Second // a ProxyCommand may keep the pipe open
	if c.in, err = c.cmd.StdinPipe(); err != nil {
		return nil, err
	}
	out, err := c.cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	c.out = bufio.NewReader(out)
	if err := c.cmd.Start(); err != nil {
		return nil, fmt.Errorf("%w: install the OpenSSH client", err)
	}
	return c, nil
}

// expect reads up to a marker and returns the rest of its line. It skips earlier output, such as that of
// the login shell, which need not end with a newline.
func (c *client) expect(marker string) (string, error) {
	var late atomic.Bool
	limit := time.AfterFunc(stepTimeout, func() {
		late.Store(true)
		_ = c.cmd.Process.Kill()
	})
	defer limit.Stop()
	for {
		line, err := c.out.ReadString('\n')
		if _, rest, ok := strings.Cut(line, marker); ok && err == nil {
			return strings.TrimSpace(rest), nil
		}
		switch {
		case late.Load() && !c.loggedIn():
			return "", fmt.Errorf("no response within %v: the login hangs, or "+startupFiles, stepTimeout, humanize.ShellWord(c.to))
		case late.Load():
			return "", fmt.Errorf("no response within %v", stepTimeout)
		case err != nil:
			return "", c.exitReason()
		}
	}
}

// readGreeting reads the machine's greeting and checks that its platform can run this binary.
func (c *client) readGreeting() (remote.Conn, error) {
	l := remote.Conn{ReadWriteCloser: c, To: c.to}
	text, err := c.expect(greeting)
	if err != nil {
		return l, err
	}
	c.greeted = true
	f := strings.Fields(text) // OS, CPU architecture, and SSH_CONNECTION: client address and port, server address and port
	if len(f) != 6 {
		return l, fmt.Errorf("unexpected greeting %q: want the output of uname -sm and SSH_CONNECTION, which sshd sets", text)
	}
	if theirs, own := f[0]+" "+f[1], platform(); theirs != own {
		return l, fmt.Errorf("the machine is %s, but this one is %s: they must match, because the same binary runs on both", theirs, own)
	}
	var wrong [2]error
	l.From, wrong[0] = netip.ParseAddr(f[2])
	l.At, wrong[1] = netip.ParseAddr(f[4])
	return l, errors.Join(wrong[:]...)
}

// sendAgent sends the agent's binary and waits until the agent is ready.
func (c *client) sendAgent(packed []byte) error {
	if _, err := c.Write(packed); err != nil {
		return c.exitReason()
	}
	_, err := c.expect(agent.Ready)
	return err
}

// Read implements [io.Reader].
func (c *client) Read(b []byte) (int, error) { return c.out.Read(b) }

// Write implements [io.Writer].
func (c *client) Write(b []byte) (int, error) { return c.in.Write(b) }

// Close closes the connection as [remote.Conn] describes. It returns when the machine has been cleaned
// up.
func (c *client) Close() error { return c.closeOnce() }

// platform returns the OS and CPU architecture of this machine, as uname -sm prints them.
func platform() string {
	var u unix.Utsname
	if err := unix.Uname(&u); err != nil {
		return err.Error()
	}
	return unix.ByteSliceToString(u.Sysname[:]) + " " + unix.ByteSliceToString(u.Machine[:])
}

// loggedIn reports whether the login shell has run the command. Its startup files may have redirected
// standard error.
func (c *client) loggedIn() bool { return c.greeted || c.stderr.sawLoginEnd() }

// exitReason closes the connection and returns why it had failed.
func (c *client) exitReason() error {
	_ = c.closeOnce()
	const sshFailed = 255 // any other exit code is the remote shell's
	if code := c.cmd.ProcessState.ExitCode(); code >= 0 && code != sshFailed && !c.loggedIn() {
		return c.stderr.loginFailure(c.to, code)
	}
	return c.stderr.reason(c.to)
}

func (c *client) end() error {
	_ = c.in.Close()
	limit := time.AfterFunc(stepTimeout, func() { _ = c.cmd.Process.Kill() })
	defer limit.Stop()
	if err := c.cmd.Wait(); err != nil {
		return c.stderr.reason(c.to)
	}
	return nil
}
