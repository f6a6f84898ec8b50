package database

// Values of [Role.Group] that have a meaning.
const (
	CoordinatorGroup = "0"
	UnknownGroup     = "unknown"
)

// inHomeGroup returns a role as it applies to the table, which only the home group stores. A node of another group
// counts as a replica, so its sessions use the home group's primary. The caller holds s.mu.
func (s *nodes) inHomeGroup(role Role) Role {
	if s.isRemote(role) {
		role.remotePrimary = role.Writable
		role.Writable = false
	}
	return role
}

// isRemote reports whether a node belongs to a group that does not store the table. The caller holds s.mu.
func (s *nodes) isRemote(role Role) bool {
	return role.Group != "" && s.homeGroup != "" && role.Group != s.homeGroup
}

// chooseHomeGroup takes a node's latest role. The first group with a primary becomes the home group, but the
// coordinator's replaces it until the table is created. The caller holds s.mu.
func (s *nodes) chooseHomeGroup(role Role) {
	candidate := role.Writable && role.Group != "" && role.Group != s.homeGroup
	preferred := s.homeGroup == "" || role.Group == CoordinatorGroup && s.creator == nil
	if !candidate || !preferred {
		return
	}
	s.homeGroup = role.Group
	for _, n := range s.byName {
		if s.isRemote(n.role) {
			n.role = s.inHomeGroup(n.role)
			s.reigns.Says(n.Name, false)
		}
	}
}

// storesTable reports whether a node has a copy of the table, or will get one.
func (s *nodes) storesTable(n *node) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return !s.isRemote(n.role)
}
