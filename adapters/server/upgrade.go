package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"reflect"
	"slices"

	"nines/adapters/host"
	"nines/bench"
)

// An Upgrade is a second release of a server: another binary, another configuration, or both. It is an
// implementation detail of nines.
type Upgrade struct {
	// To describes the release. Only its processes are used: the clients remain those of the original server.
	To Server
	// Overrides replace those of the [host.World].
	Overrides map[string]host.Override
	// Installed is the path of a binary that the nodes' machines have themselves, or "".
	Installed string
	// Name returns the name of either release. It is called after both servers have queried their versions.
	Name func(upgraded bool) string
}

// Start is like the function [Start], for nodes that can be upgraded from s.
func (u *Upgrade) Start(s Server) func(host.World) (bench.Cluster, error) { return starter(s, u) }

// releases holds the two sets of processes that a node can run. The flags are guarded by node.mu.
type releases struct {
	original []host.Process
	upgraded []host.Process // nil if there is no second release

	chosen   bool // a release has been selected, which the node's first graceful stop would otherwise do
	selected bool // the next start uses the upgraded processes
	inUse    bool // the latest start did
}

// upgradedSuffix follows the name of a node when the configuration of its second release is recorded.
const upgradedSuffix = ".upgraded"

// prepareReleases gives the nodes their second release, if there is one, records the configuration of both, and
// prepares the site for them.
func (c *Cluster) prepareReleases() error {
	if c.upgrade == nil {
		return c.provide()
	}
	w := c.world
	w.Overrides = c.upgrade.Overrides
	w.Site = upgradeSite{w.Site, c.site, c.upgrade}
	if err := attach(FuncsOf(c.upgrade.To), &w); err != nil {
		return fmt.Errorf("upgrade-to: %w", err)
	}
	c.setUpgraded(&w)
	err := c.provide()
	if err == nil {
		err = c.upgrade.inspect(c.ctx)
	}
	return errors.Join(err, runWithTimeout("close the clients", c.upgrade.To.Close))
}

func (c *Cluster) setUpgraded(w *host.World) {
	places := w.Site.Places()
	for i, p := range places {
		r := &c.nodes[p.Name].releases
		r.upgraded = c.upgrade.processes(i, places, w)
		for j := range min(len(r.original), len(r.upgraded)) {
			r.upgraded[j].Connect = r.original[j].Connect // the pipes lead to the client that is in use
		}
	}
}

func (u *Upgrade) processes(self int, all []host.Place, w *host.World) []host.Process {
	processes := slices.Clone(u.To.Processes(self, all, w))
	for i, p := range processes {
		processes[i] = u.mark(p)
	}
	return processes
}

// mark keeps the site from replacing the installed binary by a copy, or by another of the same name.
func (u *Upgrade) mark(p host.Process) host.Process {
	p.Installed = p.Installed || p.Argv[0] == u.Installed
	return p
}

// An upgradeSite runs the commands of the second release's server, such as its version command.
type upgradeSite struct {
	host.Site
	shell   host.Shell
	upgrade *Upgrade
}

func (s upgradeSite) Start(node string, p host.Process, out io.Writer) (host.Running, error) {
	return s.shell.Start(node, s.upgrade.mark(p), out)
}

// inspect lets a user-defined server query the version of the release.
func (u *Upgrade) inspect(ctx context.Context) error {
	custom, ok := u.To.(userDefined)
	if !ok {
		return nil
	}
	ctx, cancel := withTimeout(ctx, "start_timeout", cmp.Or(custom.Startup().Timeout, formationTimeout))
	defer cancel()
	if err := custom.Inspect(ctx); err != nil {
		return fmt.Errorf("upgrade-to: %w", err)
	}
	return nil
}

// provide records the processes of both releases, and prepares the site for them.
func (c *Cluster) provide() error {
	record := func(name string, processes []host.Process) error {
		if c.world.Configured == nil || processes == nil {
			return nil
		}
		return c.world.Configured(name, processes)
	}
	var all []host.Process
	for _, name := range c.world.Nodes {
		r := &c.nodes[name].releases
		if err := errors.Join(record(name, r.original), record(name+upgradedSuffix, r.upgraded)); err != nil {
			return err
		}
		all = slices.Concat(all, r.original, r.upgraded)
	}
	if site, ok := c.site.(provider); ok {
		return site.Provide(all)
	}
	return nil
}

// Upgradable reports whether the nodes have a second release. It is an implementation detail of nines.
func (c *Cluster) Upgradable() bool { return c.nodes[c.world.Nodes[0]].releases.upgraded != nil }

// SelectRelease selects the release with which a stopped node starts from now on. It is an implementation detail
// of nines.
func (c *Cluster) SelectRelease(name string, upgraded bool) {
	n := c.nodes[name]
	n.mu.Lock()
	defer n.mu.Unlock()
	n.selectRelease(upgraded)
}

// upgradeByDefault selects the second release of a stopped node, unless a release has been selected before.
func (n *node) upgradeByDefault() {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.releases.upgraded != nil && !n.releases.chosen {
		n.selectRelease(true)
	}
}

// selectRelease requires n.mu.
func (n *node) selectRelease(upgraded bool) {
	n.releases.chosen = true
	n.releases.selected = upgraded
	n.processes = n.releases.of(upgraded)
	n.joining = nil
}

func (r *releases) of(upgraded bool) []host.Process {
	if upgraded {
		return r.upgraded
	}
	return r.original
}

// installRelease prepares a node that is about to start for its selected release, and reports the release if it
// is new to the node.
func (n *node) installRelease(ctx context.Context) error {
	n.mu.Lock()
	r := n.releases
	n.mu.Unlock()
	if n.started && r.selected == r.inUse {
		return nil
	}
	from, to := r.of(r.inUse), r.of(r.selected)
	if !reflect.DeepEqual(staying(from), staying(to)) {
		if err := n.stopPersistent(ctx); err != nil {
			return fmt.Errorf("change the release of node %s: %w", n.place.Name, err)
		}
	}
	if err := n.writeFiles(ctx, changedInitFiles(from, to)); err != nil {
		return fmt.Errorf("change the release of node %s: %w", n.place.Name, err)
	}
	n.mu.Lock()
	n.releases.inUse = r.selected
	n.mu.Unlock()
	if u := n.cluster.upgrade; u != nil {
		n.report(bench.Event{Kind: bench.EventVersion, Detail: u.Name(r.selected)})
	}
	return nil
}

// staying returns the processes that survive a graceful stop.
func staying(all []host.Process) []host.Process {
	return slices.DeleteFunc(slices.Clone(all), func(p host.Process) bool { return !p.Stays })
}

// stopPersistent ends the processes that have survived a graceful stop, so that they start again with the others.
func (n *node) stopPersistent(ctx context.Context) error {
	n.mu.Lock()
	survived := n.persistent != nil
	if survived {
		n.current = new(processGroup) // only a running node can be ended
	}
	n.mu.Unlock()
	if !survived {
		return nil
	}
	ctx, cancel := withRestartTimeout(ctx)
	defer cancel()
	return n.shutDown(ctx)
}

// changedInitFiles returns the files that are written only at a node's first start, and differ in the release to.
// The other ones keep what the server has written into them.
func changedInitFiles(from, to []host.Process) map[string]string {
	before, changed := initFiles(from), initFiles(to)
	maps.DeleteFunc(changed, func(name, text string) bool {
		old, ok := before[name]
		return ok && old == text
	})
	return changed
}

func initFiles(all []host.Process) map[string]string {
	files := make(map[string]string)
	for _, p := range all {
		if p.Init {
			maps.Copy(files, p.Files)
		}
	}
	return files
}

// writeFiles writes files into the node's directory.
func (n *node) writeFiles(ctx context.Context, files map[string]string) error {
	if len(files) == 0 {
		return nil
	}
	write := host.Process{Argv: []string{"true"}, Files: files, Once: true, Installed: true}
	r, err := n.cluster.site.Start(n.place.Name, write, newOutputLog(n.cluster.world.Log(n.place.Name)))
	if err != nil {
		return err
	}
	return host.Await(ctx, r)
}
