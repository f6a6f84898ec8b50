//go:build linux

package ssh

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"nines/adapters/host/internal/remote"
	"nines/internal/humanize"
)

// remedies maps error output of ssh or the remote shell to advice. %s stands for the machine.
var remedies = []struct{ says, do string }{
	{"sudo: a password is required", needsNoPassword},
	{"interactive authentication is required", needsNoPassword}, // printed by sudo-rs
	{"must have a tty", "sudo must work without a terminal: turn off requiretty for this account in sudoers"},
	{"sudo: not found", "install sudo, or log in as root"},
	{"open failed: administratively prohibited", "the jump host forbids forwarding (AllowTcpForwarding): check with: ssh %s"},
	{"open failed: connect failed", "the jump host cannot reach the machine: check with: ssh %s"},
	{"HAS CHANGED", "its host key has changed: investigate with: ssh %s"},
	{"Host key verification failed", "its host key is unknown: log in once to accept it, with: ssh %s"},
	{"Permission denied (", "ssh must log in non-interactively: add your key to ssh-agent with ssh-add, or authorize it with: ssh-copy-id %s"},
	{"Could not resolve", "check the host name with: ssh %s"},
	{"Connection refused", "check that sshd is running with: ssh %s"},
	{"No route to host", "check the address and that the machine is up with: ssh %s"},
	{"Network is unreachable", "check the address with: ssh %s"},
	{"is not recognized", "nodes need a Linux machine"}, // printed by a Windows shell
	{"timed out", "check the address and that the machine is up with: ssh %s"},
	{"GLIBC_", "nines was built for a newer system: build it with CGO_ENABLED=0"},
	{"nines-agent: not found", "nines was built for systems with glibc: build it with CGO_ENABLED=0"},
	{"No space left", "free disk space on the machine, or set that account's TMPDIR to another directory"},
	{"/nines-agent: Permission denied", "the directory does not allow execution (noexec): set that account's TMPDIR to another directory"},
}

const needsNoPassword = "nines cannot type a password: give the account NOPASSWD: ALL in sudoers or log in as root, and check with: ssh %s sudo -n true"

// startupFiles explains a login that does not run the command. %s stands for the machine.
const startupFiles = "the account's shell does not run commands: make its startup files, such as .bashrc, return early in a non-interactive shell, and check with: ssh %s echo ok"

// loginEnd is printed to standard error when the startup files of the login shell have run.
const loginEnd = "nines-logged-in"

// stderrTail keeps the end of the error output of ssh, which includes that of the remote shell and the
// agent. It drops what the login printed, which explains no later failure.
type stderrTail struct {
	mu       sync.Mutex
	text     string
	loggedIn bool
}

// maxTail is the number of bytes that a stderrTail keeps.
const maxTail = 2000

// Write implements [io.Writer].
func (w *stderrTail) Write(b []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.text += string(b)
	if parts := strings.Split(w.text, loginEnd+"\n"); len(parts) > 1 {
		w.text, w.loggedIn = parts[len(parts)-1], true
	}
	w.text = w.text[max(0, len(w.text)-maxTail):]
	return len(b), nil
}

func (w *stderrTail) sawLoginEnd() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.loggedIn
}

// explain returns the line of the output that has a known remedy, or else the last line.
func (w *stderrTail) explain(machine string) (line, remedy string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	lines := strings.Split(strings.TrimSpace(w.text), "\n")
	line = lines[len(lines)-1]
	for _, r := range remedies {
		if at := slices.IndexFunc(lines, func(l string) bool { return strings.Contains(l, r.says) }); at >= 0 {
			line, remedy = lines[at], strings.ReplaceAll(r.do, "%s", humanize.ShellWord(machine))
			break
		}
	}
	return strings.TrimPrefix(strings.Trim(line, "@ \r"), machine+": "), remedy // the caller adds the machine's name
}

// reason returns why the connection to a machine ended, with a remedy if one is known.
func (w *stderrTail) reason(machine string) error {
	switch line, remedy := w.explain(machine); {
	case line == "":
		return remote.ErrLost
	case remedy == "":
		return errors.New(line)
	default:
		return fmt.Errorf("%s: %s", line, remedy)
	}
}

// loginFailure returns the error for a login shell that exited before it ran the command.
func (w *stderrTail) loginFailure(machine string, code int) error {
	line, remedy := w.explain(machine)
	if line != "" {
		line = fmt.Sprintf(" after printing %q", line)
	}
	return fmt.Errorf("the login shell exited with code %d%s: %s", code, line, cmp.Or(remedy, fmt.Sprintf(startupFiles, humanize.ShellWord(machine))))
}
