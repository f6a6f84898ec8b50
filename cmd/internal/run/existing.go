package run

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"nines/adapters/host/endpoints"
	"nines/bench/run/assembly"
	"nines/bench/run/registry"
	"nines/bench/run/setup"
	"nines/cmd/internal/cmdline"
	"nines/cmd/internal/credentials"
	"nines/cmd/internal/overrides"
	"nines/results"
)

// endpointFlags select an existing cluster as the system under test.
type endpointFlags struct {
	Endpoints          string `type:"endpoints" placeholder:"URLS" group:"Existing cluster:" help:"Comma-separated addresses or a connection string of an existing cluster to measure. Faults are limited to your own commands, run(\"…\"), and pod faults with --selector. The cluster gets probes, and no other load unless you request it. May be repeated."`
	ReadOnly           bool   `group:"Existing cluster:" help:"With --endpoints: send only read probes, and create nothing in the cluster."`
	AcceptUnknownQuota bool   `group:"Existing cluster:" help:"Write even if the cluster's quota cannot be read. The writes may then fill it, and make it evict or reject the application's data."`
	Credentials        string `env:"NINES_CREDENTIALS" placeholder:"FILE" group:"Existing cluster:" help:"File of NAME=VALUE lines for --endpoints or --selector, read like environment variables, such as ETCDCTL_USER=USER:PASSWORD."`
	cmdline.RoleFlags
}

// check validates both flags, and passes the path of the credentials file to trial processes through the
// environment.
func (c *endpointFlags) check(systems []string) error {
	if _, err := credentials.Lookup(c.Credentials); err != nil {
		return err
	}
	if err := os.Setenv(credentials.FileVar, c.Credentials); err != nil {
		return fmt.Errorf("--credentials: %w", err)
	}
	if isURL := len(systems) == 1 && strings.Contains(systems[0], "://"); c.Endpoints == "" && c.ReadOnly && !isURL {
		return errors.New("--read-only is for an existing cluster: add --endpoints, or set read-only: true for the system in the scenario")
	}
	if c.Endpoints == "" && c.AcceptUnknownRole {
		return errors.New("--accept-unknown-role is for an existing cluster: add --endpoints, or set accept-unknown-role: true for the system in the scenario")
	}
	if c.Endpoints == "" {
		return nil
	}
	if len(systems) > 1 {
		return errors.New("--endpoints describes one cluster: name only one system in --systems")
	}
	_, err := endpoints.Parse(c.Endpoints)
	return err
}

// changes returns the scenario overrides for --endpoints.
func (c *endpointFlags) changes(name string, loaded bool) (all []overrides.Change) {
	if c.AcceptUnknownQuota { // also for --selector
		all = append(all, switchOn(setup.AcceptUnknownQuota))
	}
	if c.ReadOnly { // also for a URL
		all = append(all, switchOn(registry.ReadOnly))
	}
	if c.Endpoints == "" {
		return all
	}
	const flag = "--endpoints"
	nodes := "1"
	if site, err := endpoints.Parse(c.Endpoints); err == nil { // endpointFlags.check reports a parse error
		nodes = strconv.Itoa(len(site.Places()))
	}
	all = slices.Concat(all, []overrides.Change{
		{Flag: flag, Path: "systems[0].endpoints", Value: c.Endpoints},
		{Flag: flag, Path: "host", Value: results.Endpoints, Implied: true},
		{Flag: flag, Path: "nodes", Value: nodes, Implied: true},
	}, withoutLoad(flag, name, loaded))
	if c.AcceptUnknownRole {
		all = append(all, switchOn(registry.AcceptUnknownRole))
	}
	return all
}

// switchOn sets a setting of the system to true. It is recorded as --set, because an override needs a value and the
// setting's own flag takes none.
func switchOn(setting string) overrides.Change {
	path := "systems[0]." + setting
	return overrides.Change{Flag: "--set", Path: path, Value: "true", Typed: path + "=true"}
}

// withoutLoad turns off the load of a built-in scenario unless the user requested load, because an
// existing cluster may be serving real traffic.
func withoutLoad(flag, name string, loaded bool) []overrides.Change {
	if !loaded && overrides.IsBuiltin(name) {
		return []overrides.Change{{Flag: flag, Path: "load.rate", Value: "0", Implied: true}}
	}
	return nil
}

// volumeField matches a --set of the whole load, or of a field that says how many requests are sent.
var volumeField = regexp.MustCompile(`^\s*load(\s*=|\.(rate|arrivals|sessions|ramp|burst|diurnal|schedule|knee)\b)`)

// setsLoad reports whether a --set argument requests load. A timeout or a policy does not.
func setsLoad(set string) bool { return volumeField.MatchString(set) }

// PodFlags are the flags of a run whose nodes are pods.
type PodFlags struct {
	cmdline.KubeFlags
	Selector     string `placeholder:"LABEL" group:"Existing cluster:" help:"Label selector for the existing pods that get the scenario's faults, such as app=db. Requests go to --endpoints or, for etcd, to the pods themselves. They get no load unless you request it."`
	LeaderLabel  string `placeholder:"LABEL" group:"Existing cluster:" help:"With --selector and --endpoints: the label that only the leader's pod has, such as role=master. It is read before each fault."`
	IgnoreBudget string `placeholder:"NAME" group:"Existing cluster:" help:"With --selector: a PodDisruptionBudget that delete-pod and force-delete-pod may violate, or all for every budget, even if you may not list them. By default they respect all budgets."`
}

// changes returns the scenario overrides for the flags that select pods. With endpoints, which a leader label
// requires, the pods are only the targets of faults.
func (c *PodFlags) changes(name string, loaded, endpoints bool) (all []overrides.Change) {
	for _, f := range [][2]string{{"selector", c.Selector}, {"leader-label", c.LeaderLabel}, {"ignore-budget", c.IgnoreBudget}} {
		if f[1] != "" {
			all = append(all, overrides.Change{Flag: "--" + f[0], Path: "systems[0]." + f[0], Value: f[1]})
		}
	}
	if c.Selector == "" || endpoints || c.LeaderLabel != "" {
		return all
	}
	const flag = "--selector"
	all = append(all, overrides.Change{Flag: flag, Path: "host", Value: assembly.Kubernetes, Implied: true})
	return append(all, withoutLoad(flag, name, loaded)...)
}
