package trialproc

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"nines/adapters/host"
	"nines/adapters/host/ssh"
	"nines/adapters/server"
	"nines/bench"
	"nines/bench/run/assembly"
	"nines/bench/run/registry"
	"nines/cmd/internal/exit"
)

// A release is a server that nines starts, with one binary and one configuration.
type release struct {
	server   server.Server
	settings map[string]string // the setting version receives what the binary reports
	binary   string
	// installed, if not nil, finds the version on the nodes' machines, which have the binary themselves.
	installed *server.Program
}

// startReleases returns the function that starts a server whose processes nines runs itself, with its upgrade.
func startReleases(x *assembly.Spec) (func(host.World) (bench.Cluster, error), error) {
	original, err := newRelease(x, x.Settings)
	if err != nil {
		return nil, err
	}
	all, start := []*release{original}, server.Start(original.server)
	if x.Upgrade != nil {
		upgraded, err := newRelease(x, x.Upgrade.Settings)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", assembly.UpgradeTo, err)
		}
		all, start = append(all, upgraded), newUpgrade(x, original, upgraded).Start(original.server)
	}
	return func(w host.World) (_ bench.Cluster, err error) {
		for _, r := range all {
			if r.installed == nil {
				continue
			}
			if r.settings["version"], err = r.installed.On(w.Site); err != nil {
				return nil, errors.Join(err, w.Site.Close())
			}
		}
		return start(w)
	}, nil
}

// newRelease finds the binary that the settings select, and describes the server that runs it.
func newRelease(x *assembly.Spec, settings map[string]string) (r *release, err error) {
	r = &release{settings: settings}
	if err := r.locate(x); err != nil {
		return nil, exit.BadInput(fmt.Errorf("system %s: %w", x.Label, err))
	}
	r.server, err = x.Adapter.Launch(registry.Launch{Settings: settings, Binary: r.binary, Secret: x.Secret})
	return r, err
}

// locate finds the binary and, if that is on this machine, its version.
func (r *release) locate(x *assembly.Spec) (err error) {
	r.binary, err = findBinary(x.Trial, &x.Adapter, r.settings)
	switch {
	case err != nil, x.Adapter.FileText() != nil: // a system file has its own version command
	case isInstalled(x.Trial, &x.Adapter, r.settings):
		r.installed = x.Adapter.Program
	default:
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute) // an interpreter starts slowly on a busy machine
		defer cancel()
		r.settings["version"], err = x.Adapter.Program.Version(ctx, r.binary)
	}
	return err
}

// findBinary returns the path of the binary that the settings select, or its name if the nodes have it installed.
func findBinary(p assembly.Trial, sys *registry.System, settings map[string]string) (string, error) {
	switch {
	case sys.FileText() != nil:
		return sys.FindCommands(settings, p.Scenario.Nodes, assembly.HostFor(p).Listed)
	case isInstalled(p, sys, settings):
		return sys.Program.Name, nil
	}
	return sys.Program.Find(settings["binary"], settings["version"])
}

// isInstalled reports whether the nodes find the binary by its name: in a pod's image, or on SSH hosts.
func isInstalled(p assembly.Trial, sys *registry.System, settings map[string]string) bool {
	return assembly.HostFor(p).Name == assembly.Kubernetes || InstalledOnHosts(p, sys, settings)
}

func newUpgrade(x *assembly.Spec, from, to *release) *server.Upgrade {
	u := &server.Upgrade{To: to.server, Overrides: x.Upgrade.Custom.Overrides}
	u.Name = func(upgraded bool) string {
		if upgraded {
			return upgradedName(from, to, x.Upgrade.Reconfigured)
		}
		return from.name(to)
	}
	if neededOnHosts(x.Trial, from.binary, to.binary) {
		u.Installed = to.binary
		if x.Adapter.FileText() == nil {
			to.installed = new(*x.Adapter.Program)
			to.installed.Name = to.binary
		}
	}
	return u
}

// neededOnHosts reports whether SSH hosts must have the binary of an upgrade at the same path as this machine. A
// binary that cannot be copied is otherwise looked up by its name, which would find the original.
func neededOnHosts(p assembly.Trial, original, upgraded string) bool {
	return assembly.HostFor(p).Listed && original != upgraded && !ssh.Copies(upgraded)
}

// name returns the version of a release or, if it is unknown, the name of its binary. It adds the version of
// PostgreSQL if the other release has another.
func (r *release) name(other *release) string {
	name := cmp.Or(r.settings["version"], filepath.Base(r.binary))
	if postgres := r.settings["postgresql"]; postgres != other.settings["postgresql"] {
		name += " with PostgreSQL " + postgres
	}
	return name
}

// upgradedName returns a name for the release to that differs from the name of from.
func upgradedName(from, to *release, reconfigured bool) string {
	name := to.name(from)
	if name == from.name(to) && (!reconfigured || !sameBinary(from.binary, to.binary)) {
		name += " (" + to.binary + ")"
	}
	if reconfigured {
		name += ", new configuration"
	}
	return name
}

// sameBinary reports whether two paths lead to the same file.
func sameBinary(a, b string) bool {
	x, errA := os.Stat(a)
	y, errB := os.Stat(b)
	return a == b || errA == nil && errB == nil && filepath.IsAbs(a) && os.SameFile(x, y)
}

// CheckUpgrade returns an error if an upgrade changes only the binary, and selects the original one. onHosts is the
// path of the new binary if SSH hosts must have it themselves. A binary that is missing is not an error.
func CheckUpgrade(p assembly.Trial, sys *registry.System, to *registry.Release) (onHosts string, err error) {
	original, errA := findBinary(p, sys, sys.Effective(p.System.Settings))
	upgraded, errB := findBinary(p, sys, to.Settings)
	switch {
	case errA != nil || errB != nil:
	case !to.Reconfigured && sameBinary(original, upgraded):
		return "", fmt.Errorf("it changes nothing, because the nodes already start with %s: want another binary", original)
	case neededOnHosts(p, original, upgraded):
		return upgraded, nil
	}
	return "", nil
}
