package results

import (
	"fmt"
	"os"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"nines/internal/humanize"
)

// Machine describes the machine on which a run was made. Fields that the operating system does not
// report are empty.
type Machine struct {
	Host       string     `json:"host"`
	OS         string     `json:"os"`
	Arch       string     `json:"arch"`
	Kernel     string     `json:"kernel,omitempty"`
	CPU        string     `json:"cpu,omitempty"`
	Cores      int        `json:"cores"`
	GoMaxProcs int        `json:"gomaxprocs"`
	Memory     uint64     `json:"memory_bytes,omitempty"`
	Load       [3]float64 `json:"load_average,omitzero"` // over 1, 5 and 15 minutes, before the run; only in the manifest
	Filesystem string     `json:"filesystem,omitempty"`  // type of the file system that holds the results
}

// Traits describes what may affect the speed of a machine. Machines with equal traits are of the same kind. Memory is
// rounded, because the kernels of equal machines reserve slightly different amounts.
func (m Machine) Traits() []string {
	cpus := humanize.Count(m.Cores, "core")
	if m.CPU != "" { // not every architecture names it
		cpus += " of " + m.CPU
	}
	if m.GoMaxProcs > 0 && m.GoMaxProcs != m.Cores {
		cpus += fmt.Sprintf(" (GOMAXPROCS %d)", m.GoMaxProcs)
	}
	memory := ""
	if m.Memory > 0 {
		memory = fmt.Sprintf("%.0f GiB", float64(m.Memory)/(1<<30))
	}
	return []string{cpus, memory, m.Arch, strings.TrimSpace(m.OS + " " + m.Kernel), m.Filesystem}
}

// Kind joins the traits.
func (m Machine) Kind() string {
	return strings.Join(slices.DeleteFunc(m.Traits(), func(trait string) bool { return trait == "" }), ", ")
}

// ThisMachine describes the current machine. dir is the results directory, which need not exist yet.
func ThisMachine(dir string) Machine {
	host, _ := os.Hostname()
	m := Machine{
		Host: host, OS: runtime.GOOS, Arch: runtime.GOARCH,
		Cores: runtime.NumCPU(), GoMaxProcs: runtime.GOMAXPROCS(0),
		Kernel:     firstLine("/proc/sys/kernel/osrelease"),
		CPU:        procField("/proc/cpuinfo", "model name"),
		Filesystem: filesystem(dir),
	}
	if kb, ok := strings.CutSuffix(procField("/proc/meminfo", "MemTotal"), " kB"); ok {
		n, _ := strconv.ParseUint(kb, 10, 64)
		m.Memory = n << 10
	}
	for i, f := range strings.Fields(firstLine("/proc/loadavg")) {
		if i < len(m.Load) {
			m.Load[i], _ = strconv.ParseFloat(f, 64)
		}
	}
	return m
}

func firstLine(path string) string {
	b, err := os.ReadFile(path)
	if err != nil {
		return ""
	}
	line, _, _ := strings.Cut(string(b), "\n")
	return line
}

// procField returns the value of the first "name : value" line in a /proc file.
func procField(path, name string) string {
	b, err := os.ReadFile(path)
	if err != nil {
		return ""
	}
	for line := range strings.Lines(string(b)) {
		if key, value, ok := strings.Cut(line, ":"); ok && strings.TrimSpace(key) == name {
			return strings.TrimSpace(value)
		}
	}
	return ""
}
