//go:build linux

package cpulimit

import (
	"cmp"
	"crypto/rand"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"
)

// namePrefix begins the name of every cgroup of nines.
const namePrefix = "nines-"

// A Lease lets a container create cgroups, which outlive their processes. A shell outside the container removes them,
// because nothing inside it survives a SIGKILL of its init.
type Lease struct {
	// Prefix begins the path of each cgroup. It is empty if none may be created.
	Prefix string
	// Hold is a pipe that the container must keep open. The cgroups are removed once every copy is closed.
	Hold  *os.File
	shell *exec.Cmd
}

// removeScript waits for the end of its input. It lifts each quota first, because a killed process needs CPU time to
// exit. In the end it undoes what [newCgroup] has enabled, which the kernel refuses while another trial needs that.
const removeScript = `trap '' HUP INT TERM; read -r line
for dir in "$PREFIX"*; do
	[ -d "$dir" ] || exit
	if [ -e cgroup.controllers ]; then echo max >"$dir/cpu.max"; else echo -1 >"$dir/cpu.cfs_quota_us"; fi
	tries=0
	until rmdir "$dir" || [ ! -d "$dir" ] || [ $((tries += 1)) -gt 600 ]; do sleep 0.1; done
done
[ -e cgroup.type ] && echo -cpu >cgroup.subtree_control`

// NewLease returns a lease, which is empty unless this process can create cgroups and have them removed. outer is the
// prefix of the container that this process runs in, if any, whose end then removes the cgroups at the latest.
func NewLease(outer string) Lease {
	dir := ownCgroup("/", os.Getpid())
	if dir == "" || unix.Access(dir, unix.W_OK) != nil {
		return Lease{}
	}
	prefix := filepath.Join(dir, filepath.Base(cmp.Or(outer, namePrefix))+rand.Text()[:10]+"-")
	input, hold, err := os.Pipe()
	if err != nil {
		return Lease{}
	}
	defer input.Close()
	shell := exec.Command("/bin/sh", "-c", removeScript)
	// No signal to the process group, or to all processes that have nines in their command line, reaches the shell.
	shell.Stdin, shell.Dir, shell.Env = input, dir, append(os.Environ(), "PREFIX="+prefix)
	shell.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if shell.Start() != nil {
		_ = hold.Close() // nothing was written
		return Lease{}
	}
	return Lease{prefix, hold, shell}
}

// End waits until the container has ended and its cgroups are removed.
func (l Lease) End() {
	if l.shell != nil {
		_ = l.Hold.Close() // nothing was written
		_ = l.shell.Wait() // its exit code has no meaning
	}
}

// ownCgroup returns the directory of a process's cgroup that has the CPU controller, or "". /proc and /sys are below root.
func ownCgroup(root string, pid int) string {
	lists := func(dir, file, word string) bool {
		text, _ := os.ReadFile(filepath.Join(dir, file)) // a missing file lists nothing
		return slices.Contains(strings.Fields(string(text)), word)
	}
	groups, _ := os.ReadFile(filepath.Join(root, "proc", strconv.Itoa(pid), "cgroup")) // the kernel may have no cgroups
	for line := range strings.Lines(string(groups)) {
		_, rest, _ := strings.Cut(strings.TrimSpace(line), ":")
		controllers, path, _ := strings.Cut(rest, ":")
		top := filepath.Join(root, "sys/fs/cgroup", controllers)
		dir := filepath.Join(top, path)
		if controllers != "" && !exists(top, path) { // in version 1, a container has only its own cgroup mounted
			dir = top
		}
		// The path may refer to another mount, and a child of any cgroup but the process's own could escape a limit.
		hasCPU := slices.Contains(strings.Split(controllers, ","), "cpu") || lists(dir, "cgroup.controllers", "cpu")
		if hasCPU && lists(dir, "cgroup.procs", strconv.Itoa(pid)) {
			return dir
		}
	}
	return ""
}
