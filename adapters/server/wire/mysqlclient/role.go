package mysqlclient

import (
	"context"
	"errors"
	"maps"

	"nines/adapters/server/wire/database"
)

// A standing is what a server was when nines last saw it.
type standing int

const (
	unseen standing = iota
	readOnly
	writableReplica
	primary
	unknown
)

// A history is what nines remembers of a server, also after the server has restarted.
type history struct {
	standing
	galera     bool // it has been a node of a Galera cluster
	replicates bool // it is one of several primaries, and replicates from outside the cluster
}

// The reasons for which a server that accepts writes is not the primary.
const (
	whyReplicates = "it replicates from another server"
	whyUnpromoted = "it is a replica whose replication has not started, and nobody has promoted it"
	whyCluster    = "another node of its cluster replicates from another server"
	whyOutside    = "it has not joined its cluster"
)

// role returns the role of the server of a connection. MySQL has no primary of its own: read_only is off by default,
// and does not survive a restart, so a replica may well accept writes. Writable is therefore false for a server that
// replicates from another.
func (g *guard) role(ctx context.Context, c *conn) (database.Role, error) {
	role, err := queryRole(ctx, c)
	if err != nil {
		return role, err
	}
	id := role.ServerID
	if err := c.describe(ctx, id); err != nil {
		return role, err
	}
	if c.isGalera() {
		status, err := c.show(ctx, "status", "wsrep_ready")
		if err == nil && isOff(status["wsrep_ready"]) {
			err = errors.New("the Galera node is not ready: wsrep_ready is OFF")
		}
		if err != nil {
			return role, err
		}
	}
	if c.isMultiPrimary() {
		role.ServerID = ""
	}
	role.Unelected = !c.isGalera() && !c.hasGroup()
	g.mu.Lock()
	if uuid := c.variables["server_uuid"]; uuid != "" {
		g.binaryLogs[uuid] = c.variables["log_bin_basename"]
	}
	sources, was := maps.Clone(g.binaryLogs), g.servers[id]
	g.mu.Unlock()

	is := history{standing: readOnly, galera: was.galera || c.isGalera()}
	if role.Writable {
		if is.standing, role.Why, err = judge(ctx, c, was, sources); err != nil {
			return role, err
		}
	}
	is.replicates = c.isMultiPrimary() && role.Why == whyReplicates && !g.access.ReadOnly
	if is.standing == unknown && (g.access.AcceptUnknownRole || g.access.ReadOnly) {
		is.standing, role.Why = primary, ""
	}
	if is.standing == unknown {
		role.Unknown = database.UnknownRole(role.Why)
		is.standing = was.standing
	}

	g.mu.Lock()
	defer g.mu.Unlock()
	g.servers[id] = is
	role.Writable = is.standing == primary && role.Unknown == nil
	for _, other := range g.servers {
		if role.Writable && c.isMultiPrimary() && other.replicates { // a write to any node reaches that replica
			role.Writable, role.Why = false, whyCluster
		}
	}
	return role, nil
}

// judge decides what a server is whose read_only is off. why explains any result but primary.
func judge(ctx context.Context, c *conn, was history, sources map[string]string) (_ standing, why string, err error) {
	if was.galera && !c.isGalera() {
		return writableReplica, whyOutside, nil
	}
	if c.hasGroup() {
		if joined, err := c.inGroup(ctx); !joined {
			return writableReplica, whyOutside, err
		}
	}
	state, err := c.channel(ctx, sources)
	idle := state == stopped || state == notApplying
	privilege := "grant the user REPLICATION CLIENT on *.*"
	switch {
	case err != nil:
		return unknown, "", err
	case state == hidden:
		return unknown, privilege, nil
	case state == connected:
		return writableReplica, whyReplicates, nil
	case state == noChannel, idle && was.standing == primary:
		return primary, "", nil
	}

	// A promoted replica may keep its settings, or even keep trying to reach its source. It differs from a replica
	// that has merely restarted in that it has been promoted.
	steps, err := c.promotion(ctx)
	switch {
	case err != nil:
		return unknown, "", err
	case !idle && (!steps.madeWritable || was.standing != readOnly && was.standing != primary):
		return writableReplica, whyReplicates, nil
	case state == applying: // its source may be up
		return unknown, privilege, nil
	case steps.madeWritable, steps.stopped:
		return primary, "", nil
	case state == notApplying && was.standing == unseen && isOff(c.variables["skip_replica_start"]):
		return primary, "", nil // a channel would have started with the server
	case state == notApplying:
		return unknown, privilege, nil
	case was.standing == unseen:
		return unknown, "remove its replication settings with RESET REPLICA ALL if it is the primary", nil
	}
	return writableReplica, whyUnpromoted, nil
}
