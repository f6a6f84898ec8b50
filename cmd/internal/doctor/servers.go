package doctor

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"strings"
	"sync"
	"time"

	"nines/adapters/server/route"
	"nines/bench/run/registry"
	"nines/internal/command"
	"nines/internal/humanize"
)

// versionTimeout limits how long a server may take to print its version. That of RabbitMQ starts two
// Erlang runtimes.
const versionTimeout = 15 * time.Second

// usualNodes is the size of the cluster whose commands are looked up.
const usualNodes = 3

// servers checks all real servers at the same time, because some take a second to start.
func servers(ctx context.Context) []Check {
	ctx, cancel := context.WithTimeout(ctx, versionTimeout)
	defer cancel()
	all := registry.Servers()
	checks := make([]Check, len(all))
	var wg sync.WaitGroup
	for i := range all {
		wg.Go(func() { checks[i] = server(ctx, &all[i]) })
	}
	wg.Wait()
	return checks
}

// server reports the binary that a run with default settings would use.
func server(ctx context.Context, s *registry.System) Check {
	p := s.Program
	c := Check{Name: s.Name, Status: Missing, Fix: s.Install()}
	path, err := p.Find("", "")
	if err != nil {
		c.Detail = p.Name + " is not on PATH"
		if other, ok := errors.AsType[*command.NamesakeError](err); ok {
			c.Detail += ": " + other.Error()
		}
		if _, err := exec.LookPath("go"); err == nil && p.Module != "" {
			c.Status, c.Detail = Warning, c.Detail+"; the first run will download and build "+p.Usual
		}
		return c
	}
	if s.FileText() != nil {
		if _, err := s.FindCommands(s.Effective(nil), usualNodes, false); err != nil {
			c.Detail = err.Error()
			return c
		}
	}
	version, err := p.Version(ctx, path)
	switch {
	case err != nil && ctx.Err() != nil:
		c.Status, c.Detail = Warning, fmt.Sprintf("%s did not print its version within %s", path, versionTimeout)
		c.Fix = "check that it starts, or choose another with the binary setting"
		return c
	case err != nil:
		c.Detail = err.Error()
		return c
	case p.Check(version) != nil:
		c.Detail = fmt.Sprintf("%s (%s) is older than %s", version, path, p.Oldest)
		c.Fix = humanize.ShellWords("nines", "run", "servers", "--systems", s.Name, "--set", "systems[0].version="+p.Usual)
		return c
	}
	if s.Lacks != nil {
		if err := s.Lacks(s.Effective(nil)); err != nil {
			c.Detail = strings.ReplaceAll(err.Error(), "\n", "; ")
			return c
		}
	}
	return Check{Name: s.Name, Status: OK, Detail: fmt.Sprintf("%s (%s)", version, path)}
}

func proxy(name string) Check {
	path, err := route.Find(name)
	return installed(name, path, err, "the setting route: "+name, "sudo apt-get install "+name)
}

func goToolchain() Check {
	path, err := exec.LookPath("go")
	return installed("Go", path, err, "building etcd and NATS releases (the version setting)", "install Go from https://go.dev/dl/")
}

// installed turns the result of looking up a binary into a check.
func installed(name, path string, err error, neededFor, fix string) Check {
	if err != nil {
		return Check{Name: name, Status: Missing, Detail: "not on PATH", NeededFor: neededFor, Fix: fix}
	}
	return Check{Name: name, Status: OK, Detail: path, NeededFor: neededFor}
}
