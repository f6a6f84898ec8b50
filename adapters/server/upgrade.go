package server

// Upgradable reports whether the nodes have a second release. It is an implementation detail of nines.
func (c *Cluster) Upgradable() bool { return c.nodes[c.world.Nodes[0]].upgraded != nil }

// SelectRelease selects the release with which a stopped node starts from now on. It is an implementation detail
// of nines.
func (c *Cluster) SelectRelease(name string, upgraded bool) {
	n := c.nodes[name]
	n.mu.Lock()
	defer n.mu.Unlock()
	n.releaseSelected = true
	n.processes, n.joining = n.original, nil
	if upgraded {
		n.processes = n.upgraded
	}
}
