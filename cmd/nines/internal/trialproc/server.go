package trialproc

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"nines/adapters"
	"nines/adapters/host"
	"nines/adapters/server"
	"nines/bench"
	"nines/cmd/nines/internal/contact"
	"nines/cmd/nines/internal/credentials"
	"nines/cmd/nines/internal/exit"
	"nines/internal/run/assembly"
)

// startServer returns the function that starts the real server of a trial.
func startServer(x *assembly.Spec) (func(host.World) (bench.Cluster, error), error) {
	if x.SelectsPods() {
		return joinSelected(x)
	}
	if x.Host().Shared {
		return joinExisting(x)
	}
	sys := x.Adapter
	if sys.FileText() != nil { // a system file names its own binaries and version command
		s, err := sys.Launch(adapters.Launch{Settings: x.Settings, Secret: x.Secret})
		return server.Start(s), err
	}
	if x.Host().Name == assembly.Kubernetes {
		return startInPods(x, sys.Program)
	}
	if InstalledOnHosts(x.Trial, &sys, x.Settings) {
		return startInstalled(x, sys.Program)
	}
	binary, next, err := binariesOf(x, sys.Program)
	if err != nil {
		return nil, exit.BadInput(fmt.Errorf("system %s: %w", x.Label, err))
	}
	s, err := x.Adapter.Launch(adapters.Launch{Settings: x.Settings, Binary: binary, Upgrade: next, Secret: x.Secret})
	if err != nil {
		return nil, err
	}
	return server.Start(s), nil
}

// startInstalled starts a server that is installed on the nodes' machines, and records the version found
// there.
func startInstalled(x *assembly.Spec, p *server.Program) (func(host.World) (bench.Cluster, error), error) {
	s, err := x.Adapter.Launch(adapters.Launch{Settings: x.Settings, Binary: p.Name, Secret: x.Secret})
	if err != nil {
		return nil, err
	}
	return func(w host.World) (bench.Cluster, error) {
		if x.Settings["version"], err = p.On(w.Site); err != nil {
			return nil, errors.Join(err, w.Site.Close())
		}
		return server.Start(s)(w)
	}, nil
}

// binariesOf returns the server binary of a trial and, for a rolling upgrade, the next one. It records
// the version of the first in the effective settings.
func binariesOf(x *assembly.Spec, p *server.Program) (path, next string, err error) {
	if path, err = p.Find(x.Settings["binary"], x.Settings["version"]); err != nil {
		return "", "", err
	}
	if to := x.Settings[UpgradeTo]; to != "" {
		if next, err = p.Find("", to); err != nil {
			return "", "", err
		}
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute) // an interpreter starts slowly on a busy machine
	defer cancel()
	x.Settings["version"], err = p.Version(ctx, path)
	return path, next, err
}

// StatusInterval is how often the nodes of an existing cluster are polled for their status.
const StatusInterval = 100 * time.Millisecond

// joinExisting returns the function that connects to an existing cluster.
func joinExisting(x *assembly.Spec) (func(host.World) (bench.Cluster, error), error) {
	site, err := x.Endpoints()
	if err != nil {
		return nil, exit.BadInput(err)
	}
	get, err := credentials.Lookup(os.Getenv(credentials.FileVar))
	if err != nil {
		return nil, exit.BadInput(err)
	}
	s, err := existingClient(x, adapters.Existing{Settings: x.Settings, TLS: site.TLS, Getenv: get, Timeout: x.Scenario.Load.Abandon})
	if err != nil {
		return nil, exit.BadInput(err)
	}
	return func(w host.World) (bench.Cluster, error) {
		c, err := server.Join(s, StatusInterval)(w)
		if err != nil {
			return nil, err
		}
		return &atEndpoints{c.(*server.Running), contact.Endpoints(x.Adapter.Name, s, site, get)}, nil
	}, nil
}
