//go:build linux

package namespace

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"
)

// A container normally ends with its command. To crash the command alone, CrashProcess first creates an
// empty hold file. The init then keeps running, and so does any child server. When RestartProcess has
// written to the file, the init removes it and starts the command again.

// Names identify the processes of a container for [Node.CrashProcess].
type Names struct {
	Command string `json:",omitempty"` // the name of the container's command
	// Child is the name of a server that the command supervises, and ChildCommand is its command name in
	// /proc.
	Child        string `json:",omitempty"`
	ChildCommand string `json:",omitempty"`
}

// holdFile returns the hold file of the container with the given usage file.
func (c NodeConfig) holdFile(used string) string {
	return filepath.Join(c.Home, "hold-"+filepath.Base(used))
}

// CrashProcess kills the processes with the given name and waits for them to exit. A container's command
// stays down until [Node.RestartProcess]. Its child server is left for the command to restart.
func (n *Node) CrashProcess(name string) error {
	containers, err := n.containers()
	if err != nil {
		return err
	}
	i := slices.IndexFunc(containers, func(c container) bool { return c.names.Command == name || c.names.Child == name })
	if i < 0 || name == "" {
		return fmt.Errorf("%s is not running", name)
	}
	c := containers[i]
	child := name == c.names.Child
	victims := slices.DeleteFunc(c.processes, func(p process) bool { return p.ended() || (p.command == c.names.ChildCommand) != child })
	if len(victims) == 0 {
		return fmt.Errorf("%s is not running", name)
	}
	if !child {
		if err := os.WriteFile(n.cfg.holdFile(c.used), nil, 0o600); err != nil {
			return err
		}
	}
	for _, p := range victims {
		_ = syscall.Kill(p.pid, syscall.SIGKILL) // the process may have exited already
	}
	err = n.awaitSignals(func() (bool, error) {
		all, err := processes()
		return !slices.ContainsFunc(victims, func(v process) bool {
			p, exists := all[v.pid]
			return exists && !p.ended()
		}), err
	})
	if err != nil {
		return errors.Join(err, n.RestartProcess(name))
	}
	return nil
}

// RestartProcess lets a command that CrashProcess killed start again. It does not wait for that.
func (n *Node) RestartProcess(name string) error {
	containers, err := n.containers()
	for _, c := range containers {
		if _, notHeld := os.Stat(n.cfg.holdFile(c.used)); notHeld == nil && c.names.Command == name {
			return os.WriteFile(n.cfg.holdFile(c.used), []byte("restart"), 0o600)
		}
	}
	return err
}

// holdPoll is how often an init checks whether its hold file has been written to.
const holdPoll = 5 * time.Millisecond

// awaitRestart is called by the init when its command has exited. It reports whether to start the command
// again, and waits while the command is held. A signal ends the container instead.
func (j *spec) awaitRestart(signals <-chan os.Signal) bool {
	for j.Names.Command != "" {
		info, err := os.Stat(j.holdFile(j.Used))
		if err != nil {
			return false
		}
		if info.Size() > 0 {
			return os.Remove(j.holdFile(j.Used)) == nil
		}
		select {
		case <-signals:
			return false
		case <-time.After(holdPoll):
		}
	}
	return false
}
