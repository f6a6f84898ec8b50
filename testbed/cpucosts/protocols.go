package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"text/tabwriter"
	"time"

	"nines/analysis/stored"
	"nines/results"
)

// A protocolRun is a protocol on some number of nodes, with its real CPU time and its modeled work for each operation.
type protocolRun struct {
	system                 string
	nodes                  int
	cpu                    []float64 // in nanoseconds, by round
	commands, dependencies float64
}

func (r *protocolRun) medianCPU() float64 { return slices.Sorted(slices.Values(r.cpu))[len(r.cpu)/2] }

// measureProtocols fits the costs of a command and of a dependency to the real CPU time of three protocols, and shows how
// well they predict that of the others. In one process, messages and requests cost next to nothing.
func measureProtocols() error {
	dir, err := os.MkdirTemp("", "cpucosts")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	const writes = "workload={name: ycsb-a, reads: 0, keys: 20000, distribution: uniform, preload: false}"
	fitted, err := runProtocols(filepath.Join(dir, "fitted"), "raft,paxos,epaxos", "[3, 5, 9]", writes, "load.policy=leader")
	if err != nil {
		return err
	}
	others, err := runProtocols(filepath.Join(dir, "others"), "omnipaxos,etcdraft,hashiraft", "[3, 5, 9]", writes, "load.policy=leader")
	if err != nil {
		return err
	}
	sharded, err := runProtocols(filepath.Join(dir, "sharded"), "2pc,2pc-raft,calvin,percolator", "[9]", "load.policy=owner",
		"workload={name: transfer-skewed, reads: 0, accounts: 20000, initial: 1000000, distribution: uniform}")
	if err != nil {
		return err
	}
	generator, perCommand, perDependency := fit(fitted)
	fmt.Printf("per_command: %v\nper_dependency: %v\n\n", time.Duration(perCommand), time.Duration(perDependency))
	fmt.Printf("CPU time per operation in µs, of which %.1f are for the load generator and the sessions:\n", generator/1e3)
	table := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintln(table, "system\tnodes\tcommands\tdependencies\treal\tmodeled\tratio\t")
	for _, r := range slices.Concat(fitted, others, sharded) {
		modeled := generator + r.commands*perCommand + r.dependencies*perDependency
		fmt.Fprintf(table, "%s\t%d\t%.1f\t%.1f\t%.1f\t%.1f\t%.2f\t\n", r.system, r.nodes, r.commands, r.dependencies,
			r.medianCPU()/1e3, modeled/1e3, modeled/r.medianCPU())
	}
	return table.Flush()
}

// fit returns the costs in nanoseconds. Without dependencies, further nodes add only commands. What those do not
// explain is the cost of the dependencies.
func fit(runs []*protocolRun) (generator, perCommand, perDependency float64) {
	mean := func(of func(*protocolRun) bool) (cpu, commands, dependencies float64) {
		some := slices.DeleteFunc(slices.Clone(runs), func(r *protocolRun) bool { return !of(r) })
		n := float64(len(some))
		for _, r := range some {
			cpu, commands, dependencies = cpu+r.medianCPU()/n, commands+r.commands/n, dependencies+r.dependencies/n
		}
		return cpu, commands, dependencies
	}
	small, few, _ := mean(func(r *protocolRun) bool { return r.dependencies == 0 && r.nodes == 3 })
	large, many, _ := mean(func(r *protocolRun) bool { return r.dependencies == 0 && r.nodes == 9 })
	perCommand = (large - small) / (many - few)
	generator = small - few*perCommand
	cpu, commands, dependencies := mean(func(r *protocolRun) bool { return r.dependencies > 0 })
	return generator, perCommand, (cpu - generator - commands*perCommand) / dependencies
}

// runProtocols saturates the systems in real time, and then counts their work in virtual time.
func runProtocols(dir, systems, nodes string, sets ...string) (all []*protocolRun, err error) {
	clocks := [][]string{
		{"time=real", "duration=1s", "repeat=3"},
		{"cpu.model=go-tcp", "duration=300ms"},
	}
	for i, clock := range clocks {
		out := filepath.Join(dir, fmt.Sprint(i))
		nines := exec.Command("nines", "run", "scorecard-cost", "--quiet", "--systems", systems, "--out", out)
		for _, set := range slices.Concat(sets, clock, []string{"matrix={nodes: " + nodes + "}", "disk={kind: memory, sync: 1ms}",
			"warmup=300ms", "load.arrivals=closed", "load.rate=", "load.sessions=2048"}) {
			nines.Args = append(nines.Args, "--set", set)
		}
		output, failed := nines.CombinedOutput() // a saturated machine makes a trial invalid, but leaves its CPU time right
		run, err := stored.Read(context.Background(), out)
		if err != nil {
			return nil, fmt.Errorf("%w: %s", cmp.Or(failed, err), output)
		}
		for _, s := range run.Summaries {
			at := slices.IndexFunc(all, func(r *protocolRun) bool { return r.system == s.Facts.Adapter && r.nodes == len(s.Facts.Nodes) })
			if at < 0 {
				at, all = len(all), append(all, &protocolRun{system: s.Facts.Adapter, nodes: len(s.Facts.Nodes)})
			}
			if model := s.Facts.CPUModel; model != nil {
				all[at].count(model, s.Throughput)
			} else {
				all[at].cpu = append(all[at].cpu, s.PerOp.CPU*1e3)
			}
		}
	}
	return all, nil
}

func (r *protocolRun) count(model *results.CPUModel, throughput float64) {
	operations := throughput * model.Period.Seconds()
	for _, n := range model.Nodes {
		r.commands += float64(n.Work.Commands) / operations
		r.dependencies += float64(n.Work.Dependencies) / operations
	}
}
