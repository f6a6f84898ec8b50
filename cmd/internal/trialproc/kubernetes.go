package trialproc

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"nines/adapters/host"
	"nines/adapters/host/kube"
	"nines/adapters/host/kubernetes"
	"nines/adapters/server"
	"nines/bench"
	"nines/bench/run/assembly"
	"nines/bench/run/registry"
	"nines/cmd/internal/credentials"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/kubetarget"
)

// startInPods returns the function that starts the trial's server in pods, and has load agents run in
// pods too.
func startInPods(x *assembly.Spec) (func(host.World) (bench.Cluster, error), error) {
	what, err := x.Pods()
	if err != nil {
		return nil, exit.BadInput(err)
	}
	on, err := ConnectKubernetes(kubetarget.Inherited(os.Getenv))
	if err != nil {
		return nil, exit.BadInput(err)
	}
	if what.Theirs != nil {
		return joinPods(x, on, what)
	}
	x.Settings["image"] = what.Image
	var site *kubernetes.Site
	x.Open = func(w host.World) (host.Site, error) {
		s, err := on.Open(w, what)
		if site = s; err == nil && what.Privileged {
			return s.Machines(w)
		}
		return s, err
	}
	x.Hire = func(ctx context.Context) (io.ReadWriteCloser, error) { return site.Hire(ctx, Executable(), "agent") }
	if what.Privileged {
		return startReleases(x)
	}
	return func(w host.World) (bench.Cluster, error) {
		s, err := x.Adapter.Join(registry.Existing{Settings: x.Settings, Secret: x.Secret, Dial: site.Dial})
		if err := cmp.Or(err, recordPods(&w, what)); err != nil {
			return nil, errors.Join(err, site.Close())
		}
		return server.Host(s)(w)
	}, nil
}

// recordPods records the command line and the variables that the server in each pod gets.
func recordPods(w *host.World, what kubernetes.Workload) error {
	var hosts []string
	for _, place := range w.Site.Places() {
		hosts = append(hosts, place.Peer)
	}
	argv := what.Args(hosts)
	for i, arg := range argv {
		argv[i] = kube.Unescape(arg)
	}
	process := host.Process{Argv: argv}.With(host.Override{Env: what.Env})
	for _, node := range w.Nodes {
		if err := w.Configured(node, []host.Process{process}); err != nil {
			return err
		}
	}
	return nil
}

// noCredentials is the lookup for a client that gets none of the user's credentials.
func noCredentials(string) string { return "" }

// joinPods is like startInPods for existing pods.
func joinPods(x *assembly.Spec, on *kubernetes.Cluster, what kubernetes.Workload) (func(host.World) (bench.Cluster, error), error) {
	get, err := credentials.Lookup(os.Getenv(credentials.FileVar))
	if err != nil {
		return nil, exit.BadInput(err)
	}
	var site *kubernetes.Guest
	x.Open = func(w host.World) (host.Site, error) {
		s, err := on.Visit(w, what)
		site = s
		return s, err
	}
	x.Hire = func(ctx context.Context) (io.ReadWriteCloser, error) { return site.Hire(ctx, Executable(), "agent") }
	return func(w host.World) (bench.Cluster, error) {
		s, err := existingPodsClient(x, site, get)
		if err != nil {
			return nil, errors.Join(err, site.Close())
		}
		c, err := server.Visit(s, StatusInterval)(w)
		if err != nil {
			return nil, fmt.Errorf("%w: if the server requires authentication, see --credentials", err)
		}
		return c, nil
	}, nil
}

// existingPodsClient returns the client for a server in existing pods, with the user's credentials.
func existingPodsClient(x *assembly.Spec, site *kubernetes.Guest, get func(string) string) (server.Server, error) {
	secure, err := site.Secure(context.Background())
	if err != nil {
		return nil, err
	}
	if x.Scenario.Load.Agents > 0 && (secure || get("ETCDCTL_USER") != "") {
		return nil, errors.New("load.agents: load agents run in pods without secrets, so they cannot use a cluster that requires TLS or a password: remove load.agents")
	}
	return existingClient(x, registry.Existing{Settings: x.Settings, TLS: secure, Getenv: get, Dial: site.Dial})
}
