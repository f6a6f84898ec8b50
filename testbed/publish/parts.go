package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"nines/results"
)

// A kind is the command that measures a part.
type kind int

const (
	runKind       kind = iota // nines run, which alone can be resumed
	scorecardKind             // nines-dragonboat scorecard
	peersKind                 // the program in testbed/peers
)

// These parts share a heat map.
const (
	failoverPart = "failover-table"
	degradedPart = "degraded-leader"
)

// A part is one directory of results/reference.
type part struct {
	name    string
	kind    kind
	args    []string
	servers []string // the checks of nines doctor that must not be missing
	files   []string // patterns of the files to publish; the first is the report
	program string   // a package that is built and put on PATH, or ""
}

func parts() []part {
	products := []string{"etcd", "zookeeper", "nats", "valkey", "patroni", "mongodb", "galera", "mysql"}
	return []part{
		{
			name:  "balance",
			args:  []string{"balance", "--systems", "paxos", "--time", "virtual"},
			files: []string{"tables.md", "manifest.json", "summary.csv"},
		},
		{
			name:  "literature",
			args:  []string{"raft-elections", "raft-wide-area", "perseus-2018"},
			files: []string{"tables.md", results.SeriesFile, "*/manifest.json", "*/summary.csv"},
		},
		{
			name:  simulatedPart,
			args:  []string{fidelityDir + "simulated.yaml"},
			files: []string{injectionsFile, "manifest.json", "summary.csv"},
		},
		{
			name: "scorecard",
			kind: scorecardKind,
			files: []string{
				"scorecard.md", "scorecard.json", "rates.yaml", "*/faults/summary.csv", "*/low-rate/summary.csv",
				"charts/faults-*.svg", "charts/latency-throughput.svg", "charts/throughput-downtime.svg",
			},
		},
		{
			name:  "peers",
			kind:  peersKind,
			files: []string{"tables.md", "manifest.json"},
		},
		{
			name:    realPart,
			args:    []string{fidelityDir + "loss.yaml", fidelityDir + "election.yaml", fidelityDir + "no-election.yaml", "--jobs", "6"},
			servers: []string{"namespaces", "FUSE", "etcd"},
			files:   []string{injectionsFile, results.SeriesFile, "*/manifest.json", "*/summary.csv"},
			program: "./" + fidelityDir + "stockraft",
		},
		{
			name:    "power-loss",
			args:    []string{"power-loss"},
			servers: []string{"namespaces", "FUSE", "etcd", "redis", "zookeeper", "patroni"},
			files:   []string{"tables.md", "manifest.json", "summary.csv"},
		},
		{
			name:    "leases",
			args:    []string{"leases", "--repeat", "6", "--jobs", "auto"},
			servers: []string{"namespaces", "etcd", "zookeeper"},
			files:   []string{"tables.md", "manifest.json", "summary.csv"},
		},
		{
			name:    failoverPart,
			args:    []string{"failover-table", "--jobs", "auto"},
			servers: append([]string{"namespaces"}, products...),
			files:   []string{"tables.md", "manifest.json", "summary.csv"},
		},
		{
			name:    degradedPart,
			args:    []string{"degraded-leader", "--jobs", "auto"},
			servers: append([]string{"namespaces", "FUSE"}, products...),
			files:   []string{"tables.md", "manifest.json", "summary.csv"},
		},
	}
}

// selectParts returns the named parts in the given order, or all if there are no names.
func selectParts(names []string) ([]part, error) {
	all := parts()
	if len(names) == 0 {
		return all, nil
	}
	var known []string
	for _, p := range all {
		known = append(known, p.name)
	}
	var selected []part
	for _, name := range names {
		i := slices.Index(known, name)
		if i < 0 {
			return nil, fmt.Errorf("unknown part %q: want some of PARTS='%s'", name, strings.Join(known, " "))
		}
		selected = append(selected, all[i])
	}
	return selected, nil
}

// publish replaces the part's published files with those of the run in dir, unless one is missing.
// Apart from the charts, a file a/b becomes a.b. Paths within the repository, as of a system file, become relative.
func (p part) publish(dir, root string) error {
	checkout, err := filepath.Abs(root)
	if err != nil {
		return err
	}
	files := map[string][]byte{}
	for _, pattern := range p.files {
		names, _ := fs.Glob(os.DirFS(dir), pattern) // the patterns are valid
		if len(names) == 0 {
			return fmt.Errorf("%s has no %s", dir, pattern)
		}
		for _, name := range names {
			data, err := os.ReadFile(filepath.Join(dir, name))
			if err != nil {
				return err
			}
			if filepath.Dir(name) != results.ChartsDir {
				name = strings.ReplaceAll(name, "/", ".")
			}
			files[name] = bytes.ReplaceAll(data, []byte(checkout+"/"), []byte("./"))
		}
	}
	target := filepath.Join(root, publishedDir, p.name)
	if err := os.RemoveAll(target); err != nil {
		return err
	}
	for name, data := range files {
		if err := writeFile(filepath.Join(target, name), data); err != nil {
			return err
		}
	}
	return nil
}

// An origin has the fields of a manifest or a scorecard that say how a run was made.
type origin struct {
	Command  []string         `json:"command"`
	Versions results.Versions `json:"versions"`
	Machine  results.Machine  `json:"machine"`
}

// readOrigin reads a published directory. A series has its own command, and the rest from its runs.
func readOrigin(dir string) (origin, error) {
	var o origin
	for _, pattern := range []string{"*" + results.ManifestFile, "scorecard.json", results.SeriesFile} {
		names, _ := fs.Glob(os.DirFS(dir), pattern) // the patterns are valid
		for _, name := range names {
			if err := readJSON(filepath.Join(dir, name), &o); err != nil {
				return o, err
			}
		}
	}
	if o.Versions.Revision == "" || o.Versions.Modified {
		return o, errors.New(dir + " records no clean revision")
	}
	return o, nil
}

func (o origin) command() string {
	m := results.Manifest{Command: o.Command}
	return "`" + m.CommandLine() + "`"
}

func (o origin) revision() string { return fmt.Sprintf("`%.8s`", o.Versions.Revision) }

func (o origin) machine() string { return fmt.Sprintf("%d CPUs, %s", o.Machine.Cores, o.Machine.CPU) }

func readJSON(name string, into any) error {
	data, err := os.ReadFile(name)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(data, into); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return nil
}

func writeFile(name string, data []byte) error {
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		return err
	}
	return os.WriteFile(name, data, 0o644)
}

func exists(name string) bool {
	_, err := os.Stat(name)
	return err == nil
}
