package cmd

import (
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"

	"nines/adapters"
	"nines/adapters/host/endpoints"
	"nines/bench/scenario"
	"nines/cmd/internal/console"
	"nines/cmd/internal/credentials"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/runner"
	"nines/internal/run/assembly"
	"nines/results"
)

// ciFlags turn the results of a command into a pass or a failure.
type ciFlags struct {
	Threshold []string `sep:"none" placeholder:"EXPR" group:"Thresholds and CI:" help:"Exit with code 1 unless this holds in every trial and fault injection, such as 'write_downtime < 5s', 'error_rate < 1%' or 'lost_writes = 0' (see: nines list metrics). May be repeated."`
	JUnit     string   `name:"junit" predictor:"file" placeholder:"FILE" group:"Thresholds and CI:" help:"Write thresholds, consistency verdicts and validity checks as JUnit XML, even if the command fails."`
	partialViewFlag
}

// partialViewFlag belongs to every command in which a threshold can pass.
type partialViewFlag struct {
	AcceptPartialView bool `group:"Thresholds and CI:" help:"Let a threshold on downtime pass although the probes did not reach every shard. Its result then covers only what they reached."`
}

// hostFlags select where the nodes run.
type hostFlags struct {
	Host  *string  `predictor:"host" placeholder:"NAME" group:"Where the nodes run:" help:"inproc, sandbox, ssh or kubernetes. Default: inproc, and sandbox for real servers."`
	Hosts []string `placeholder:"HOST" group:"Where the nodes run:" help:"One machine per node, as you would pass it to ssh. Implies --host ssh. nines removes everything that it copied or started there when the run ends."`
	Sudo  bool     `group:"Where the nodes run:" help:"With --hosts: become root with passwordless sudo after the login, as network faults require."`
}

func (c *hostFlags) check(endpoints string) error {
	if endpoints != "" && (c.Host != nil || c.Hosts != nil) {
		return errors.New("--endpoints cannot be combined with --host or --hosts: remove one")
	}
	return nil
}

// changes returns the scenario overrides for --host and --hosts.
func (c *hostFlags) changes() (all []change) {
	host := change{flag: "--host", Set: scenario.Set{Path: "host", Value: "ssh"}, implied: c.Host == nil}
	if c.Host != nil {
		host.Value = *c.Host
	}
	if c.Host != nil || c.Hosts != nil {
		all = append(all, host)
	}
	if c.Hosts != nil {
		all = append(all, change{flag: "--hosts", Set: scenario.Set{Path: "hosts", Value: yamlList(c.Hosts)}, typed: strings.Join(c.Hosts, ",")})
	}
	if c.Sudo {
		all = append(all, change{flag: "--sudo", Set: scenario.Set{Path: "sudo", Value: "on"}, bare: true})
	}
	return all
}

// endpointFlags select an existing cluster as the system under test.
type endpointFlags struct {
	Endpoints   string `type:"endpoints" placeholder:"URLS" group:"Existing cluster:" help:"Comma-separated addresses or a connection string of an existing cluster to measure. Faults are limited to your own commands, run(\"…\"), and pod faults with --selector. The cluster gets probes, and no other load unless you request it. May be repeated."`
	ReadOnly    bool   `group:"Existing cluster:" help:"With --endpoints: send only read probes, and create nothing in the cluster."`
	Credentials string `env:"NINES_CREDENTIALS" placeholder:"FILE" group:"Existing cluster:" help:"File of NAME=VALUE lines for --endpoints or --selector, read like environment variables, such as ETCDCTL_USER=USER:PASSWORD."`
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
	if c.Endpoints == "" && c.ReadOnly {
		return errors.New("--read-only is for an existing cluster: add --endpoints, or set read-only: true for the system in the scenario")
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
func (c *endpointFlags) changes(name string, loaded bool) []change {
	if c.Endpoints == "" {
		return nil
	}
	const flag = "--endpoints"
	nodes := "1"
	if site, err := endpoints.Parse(c.Endpoints); err == nil { // endpointFlags.check reports a parse error
		nodes = strconv.Itoa(len(site.Places()))
	}
	all := append([]change{
		{flag: flag, Set: scenario.Set{Path: "systems[0].endpoints", Value: c.Endpoints}},
		{flag: flag, Set: scenario.Set{Path: "host", Value: results.Endpoints}, implied: true},
		{flag: flag, Set: scenario.Set{Path: "nodes", Value: nodes}, implied: true},
	}, withoutLoad(flag, name, loaded)...)
	if c.ReadOnly { // recorded as --set, because an override needs a value and --read-only takes none
		const path = "systems[0]." + adapters.ReadOnly
		all = append(all, change{flag: "--set", Set: scenario.Set{Path: path, Value: "true"}, typed: path + "=true"})
	}
	return all
}

// withoutLoad turns off the load of a built-in scenario unless the user requested load, because an
// existing cluster may be serving real traffic.
func withoutLoad(flag, name string, loaded bool) []change {
	if !loaded && isBuiltin(name) {
		return []change{{flag: flag, Set: scenario.Set{Path: "load.rate", Value: "0"}, implied: true}}
	}
	return nil
}

// setsLoad reports whether a --set argument changes the load.
func setsLoad(set string) bool { return strings.HasPrefix(set, "load") }

// podFlags are the flags of a run whose nodes are pods.
type podFlags struct {
	kubeFlags
	Selector     string `placeholder:"LABEL" group:"Existing cluster:" help:"Label selector for the existing pods that get the scenario's faults, such as app=db. Requests go to --endpoints or, for etcd, to the pods themselves. They get no load unless you request it."`
	LeaderLabel  string `placeholder:"LABEL" group:"Existing cluster:" help:"With --selector and --endpoints: the label that only the leader's pod has, such as role=master. It is read before each fault."`
	IgnoreBudget string `placeholder:"NAME" group:"Existing cluster:" help:"With --selector: a PodDisruptionBudget that delete-pod and force-delete-pod may violate. By default they respect all budgets."`
}

// changes returns the scenario overrides for the flags that select pods. With endpoints, which a leader label
// requires, the pods are only the targets of faults.
func (c *podFlags) changes(name string, loaded, endpoints bool) (all []change) {
	for _, f := range [][2]string{{"selector", c.Selector}, {"leader-label", c.LeaderLabel}, {"ignore-budget", c.IgnoreBudget}} {
		if f[1] != "" {
			all = append(all, change{flag: "--" + f[0], Set: scenario.Set{Path: "systems[0]." + f[0], Value: f[1]}})
		}
	}
	if c.Selector == "" || endpoints || c.LeaderLabel != "" {
		return all
	}
	const flag = "--selector"
	all = append(all, change{flag: flag, Set: scenario.Set{Path: "host", Value: assembly.Kubernetes}, implied: true})
	return append(all, withoutLoad(flag, name, loaded)...)
}

// kubeFlags select a Kubernetes cluster and namespace, for pods and for run("…") commands.
type kubeFlags struct {
	Kubeconfig string `placeholder:"FILE" group:"Kubernetes:" help:"Kubeconfig for pods, and for kubectl in run(\"…\") faults. Default: the one that kubectl uses."`
	Context    string `placeholder:"NAME" group:"Kubernetes:" help:"Kubeconfig context. Default: the current context when the run starts."`
	Namespace  string `placeholder:"NAME" group:"Kubernetes:" help:"The namespace of the pods. Default: the context's namespace."`
}

// checkUsed rejects the flags if the scenario does not use Kubernetes.
func (k kubeFlags) checkUsed(s *scenario.Scenario) error {
	if k != (kubeFlags{}) && assembly.KubernetesUseOf(assembly.List(s)...) == assembly.NoKubernetes {
		return exit.BadInput(errors.New(`--kubeconfig, --context and --namespace are for pods and run("…") commands, and this scenario has neither: add --host kubernetes`))
	}
	return nil
}

// safeguards are the flags of every command that injects faults or generates load.
type safeguards struct {
	DryRun bool `group:"Safety:" help:"Print the target, the trials, the faults and everything that would be started or modified. Change nothing."`
	Yes    bool `short:"y" group:"Safety:" help:"Skip the confirmation before injecting faults into existing pods. nines prompts only on a terminal."`
}

// options collects the flags shared by all commands that run trials.
func (s safeguards) options(out string, k kubeFlags, m metricsFlags, o output) runner.Options {
	return runner.Options{Out: out, Metrics: m.Metrics, Kubernetes: runner.KubeSelection(k), DryRun: s.DryRun, Yes: s.Yes, Output: o.mode()}
}

// output selects how a command prints its results.
type output struct {
	Quiet   bool `short:"q" group:"Output:" help:"Print only errors, and the JSON if requested."`
	JSON    bool `xor:"print,tables,histogram" group:"Output:" help:"Print the results as JSON instead of the summary."`
	Tables  bool `xor:"tables" group:"Output:" help:"Print all tables before the summary. They are also in report.html."`
	Verbose bool `group:"Output:" help:"Add the evidence for each warning and the definitions of the columns to the summary."`

	Histogram bool `xor:"histogram" group:"Output:" help:"Print the latency histogram of each system before the summary."`
}

func (o output) mode() console.Mode {
	return console.Mode{Quiet: o.Quiet, JSON: o.JSON, Tables: o.Tables, Verbose: o.Verbose, Histogram: o.Histogram}
}

// metricsFlags enable the Prometheus endpoint.
type metricsFlags struct {
	Metrics string `placeholder:"ADDRESS" group:"Output:" help:"Serve Prometheus metrics at this address, such as 127.0.0.1:9464. Without a host, nines listens on loopback only."`
}
