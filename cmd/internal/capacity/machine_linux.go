package capacity

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
)

func (m *Machine) detect(dir string) {
	var info syscall.Sysinfo_t
	if syscall.Sysinfo(&info) == nil {
		m.limitMemory(float64(info.Totalram)*float64(info.Unit), "the machine's RAM")
	}
	m.limitMemory(cgroupLimit(os.DirFS("/")), "the memory limit of the cgroup")
	var space syscall.Rlimit
	if syscall.Getrlimit(syscall.RLIMIT_AS, &space) == nil && space.Cur < unlimited {
		mapped, _ := processMemory(os.Getpid()) // the Go runtime reserves a lot of address space at startup
		m.limitMemory(float64(space.Cur)-mapped, "the address space left by ulimit -v")
	}
	var disk syscall.Statfs_t
	dir, _ = filepath.Abs(dir)
	for syscall.Statfs(dir, &disk) != nil && dir != filepath.Dir(dir) {
		dir = filepath.Dir(dir)
	}
	if disk.Blocks > 0 { // some network file systems report no size
		m.Disk = float64(disk.Bavail) * float64(disk.Bsize)
	}
}

// cgroupLimit returns the lowest memory limit of this process's cgroup and its ancestors, in version 1
// or 2, or 0 if there is none.
func cgroupLimit(root fs.FS) (limit float64) {
	groups, _ := fs.ReadFile(root, "proc/self/cgroup")
	for line := range strings.Lines(string(groups)) {
		_, rest, _ := strings.Cut(strings.TrimSpace(line), ":")
		controller, group, _ := strings.Cut(rest, ":")
		file, ok := map[string]string{"": "memory.max", "memory": "memory.limit_in_bytes"}[controller]
		for group = path.Join("/", group); ok; group, ok = path.Dir(group), group != "/" {
			text, _ := fs.ReadFile(root, path.Join("sys/fs/cgroup", controller, group, file))
			if n, err := strconv.ParseFloat(strings.TrimSpace(string(text)), 64); err == nil && (limit == 0 || n < limit) {
				limit = n
			}
		}
	}
	return limit
}

// processMemory returns the mapped and the resident bytes of a process, or zeros if it has ended.
func processMemory(pid int) (mapped, resident float64) {
	text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/statm", pid))
	_, _ = fmt.Sscan(string(text), &mapped, &resident)
	page := float64(os.Getpagesize())
	return mapped * page, resident * page
}

func residentMemory(pid int) float64 {
	_, resident := processMemory(pid)
	return resident
}
