//go:build linux

package namespace

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// process holds the fields of /proc/PID/stat that this package needs.
type process struct {
	pid, parent int
	command     string // the name of its executable, cut to 15 bytes
	threads     int
	state       byte          // state of the main thread, such as T (stopped) or Z (zombie)
	exiting     bool          // the main thread has begun to exit
	catchesTerm bool          // it has a handler for SIGTERM
	cpu         time.Duration // its own CPU time plus childCPU
	childCPU    time.Duration // CPU time of the children that it has waited for
}

// tick is the unit of times in /proc, 1/USER_HZ. USER_HZ is 100 on all platforms that Go supports.
const tick = 10 * time.Millisecond

// processes returns all visible processes by PID.
func processes() (map[int]process, error) {
	names, err := filepath.Glob("/proc/[0-9]*") // a longer pattern would list the directory of each process
	if err != nil {
		return nil, err
	}
	all := make(map[int]process, len(names))
	for _, name := range names {
		text, err := os.ReadFile(name + "/stat")
		if err != nil {
			continue // the process has exited
		}
		p, err := parseStat(text)
		if err != nil {
			return nil, fmt.Errorf("read %s/stat: %w", name, err)
		}
		all[p.pid] = p
	}
	return all, nil
}

// readProcess returns an error if the process is gone.
func readProcess(pid int) (process, error) {
	text, err := os.ReadFile("/proc/" + strconv.Itoa(pid) + "/stat")
	if err != nil {
		return process{}, err
	}
	return parseStat(text)
}

// parseStat parses a line of proc_pid_stat(5). The command name, in parentheses, may contain any
// character.
func parseStat(text []byte) (p process, err error) {
	id, _, _ := bytes.Cut(text, []byte(" "))
	rest := strings.Fields(string(text[bytes.LastIndexByte(text, ')')+1:]))
	if len(rest) < 18 {
		return p, errors.New("too few fields")
	}
	number := func(s string) (n int) {
		n, e := strconv.Atoi(s)
		err = errors.Join(err, e)
		return n
	}
	ticks := func(i int) time.Duration { return time.Duration(number(rest[i])) * tick }
	p = process{pid: number(string(id)), parent: number(rest[1]), threads: number(rest[17]), state: rest[0][0]}
	if open, end := bytes.IndexByte(text, '('), bytes.LastIndexByte(text, ')'); 0 <= open && open < end {
		p.command = string(text[open+1 : end])
	}
	const flagExiting = 0x4 // PF_EXITING
	p.exiting = number(rest[6])&flagExiting != 0
	if len(rest) > 31 {
		p.catchesTerm = number(rest[31])>>(syscall.SIGTERM-1)&1 != 0
	}
	p.childCPU = ticks(13) + ticks(14)
	p.cpu = ticks(11) + ticks(12) + p.childCPU
	return p, err
}

// commandLine returns the arguments of a process, or nil if it is exiting. A process that has just been
// started has none until its execve has finished, which commandLine waits for.
func commandLine(pid int) []string {
	dir := fmt.Sprintf("/proc/%d/", pid)
	for end := time.Now().Add(signalTimeout); time.Now().Before(end); time.Sleep(time.Millisecond) {
		if text, _ := os.ReadFile(dir + "cmdline"); len(text) > 0 {
			return strings.Split(string(text), "\x00")
		}
		stat, _ := os.ReadFile(dir + "stat") // empty if the process is gone
		if p, err := parseStat(stat); err != nil || p.exiting {
			break
		}
	}
	return nil
}

// ended reports whether the process is a zombie with no other threads. The main thread may exit before
// the others.
func (p process) ended() bool { return strings.ContainsRune("ZX", rune(p.state)) && p.threads <= 1 }

// descendants returns the descendants of a process, sorted by PID.
func descendants(all map[int]process, id int) (list []process) {
	for _, p := range all {
		for up := p; up.parent != 0; up = all[up.parent] {
			if up.parent == id {
				list = append(list, p)
				break
			}
		}
	}
	slices.SortFunc(list, func(a, b process) int { return a.pid - b.pid })
	return list
}

// memory returns the proportional set size (PSS) of a process in bytes.
func memory(pid int) (int64, error) {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/smaps_rollup", pid))
	switch {
	case errors.Is(err, fs.ErrNotExist), err != nil && strings.HasSuffix(err.Error(), "no such process"):
		return 0, nil // the process has exited
	case err != nil:
		return 0, err
	}
	for line := range strings.Lines(string(text)) {
		if f := strings.Fields(line); len(f) == 3 && f[0] == "Pss:" {
			kib, err := strconv.ParseInt(f[1], 10, 64)
			return kib << 10, err
		}
	}
	return 0, nil // the process is exiting
}
