package recordvalues

import (
	"fmt"
	"slices"
	"strings"

	"nines/internal/base/humanize"
)

// Machine is the machine on which nines ran a trial. Fields that the operating system does not report are empty.
type Machine struct {
	Host       string `json:"host"`
	OS         string `json:"os"`
	Arch       string `json:"arch"`
	Kernel     string `json:"kernel,omitempty"`
	CPU        string `json:"cpu,omitempty"`
	Cores      int    `json:"cores"`
	GoMaxProcs int    `json:"gomaxprocs"`
	Memory     uint64 `json:"memory_bytes,omitempty"`
	Filesystem string `json:"filesystem,omitempty"`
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
