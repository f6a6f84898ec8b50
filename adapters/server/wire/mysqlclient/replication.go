package mysqlclient

import (
	"context"
	"database/sql"
	"errors"
	"path"
	"regexp"
	"strings"

	"github.com/go-sql-driver/mysql"
)

// This file reads what a server shows of its replication. It sends no statement that the user is known to be denied,
// because denials appear in audit logs.

// A conn is a connection, with what has been read through it once.
type conn struct {
	*sql.Conn
	serverID  string // the server that the rest describes; a proxy may move a connection
	variables map[string]string
	mayShow   bool // the user may see the status of the replication channels
	joined    bool // the server has been online in its replication group; if it leaves, it turns read-only
}

var showPrivilege = regexp.MustCompile(`^GRANT .*\b(ALL PRIVILEGES|SUPER|REPLICATION CLIENT|SLAVE MONITOR)\b.* ON \*\.\* TO `)

// describe reads the settings of the server, and the privileges of the user.
func (c *conn) describe(ctx context.Context, serverID string) (err error) {
	if c.serverID == serverID {
		return nil
	}
	*c = conn{Conn: c.Conn}
	c.variables, err = c.show(ctx, "global variables", "version", "wsrep_on", "wsrep_provider", "server_uuid", "gtid_mode",
		"log_bin_basename", "skip_replica_start",
		"group_replication_group_name", "group_replication_view_change_uuid", "group_replication_single_primary_mode")
	if err != nil {
		return err
	}
	err = c.eachRow(ctx, "show grants", func(_ []string, row []sql.RawBytes) bool {
		c.mayShow = showPrivilege.Match(row[0])
		return !c.mayShow
	})
	if err != nil && !isRefused(err) {
		return err
	}
	c.serverID = serverID
	return nil
}

func (c *conn) isMariaDB() bool { return strings.Contains(c.variables["version"], "MariaDB") }

func (c *conn) isGalera() bool {
	return c.variables["wsrep_on"] == "ON" && c.variables["wsrep_provider"] != "none"
}

func (c *conn) hasGroup() bool { return c.variables["group_replication_group_name"] != "" }

func (c *conn) isMultiPrimary() bool {
	return c.isGalera() || c.hasGroup() && isOff(c.variables["group_replication_single_primary_mode"])
}

// show returns system or status variables by their names in lower case. It leaves out those that the server lacks.
func (c *conn) show(ctx context.Context, what string, names ...string) (map[string]string, error) {
	values := make(map[string]string)
	query := "show " + what + " where variable_name in ('" + strings.Join(names, "', '") + "')"
	return values, c.eachRow(ctx, query, func(_ []string, row []sql.RawBytes) bool {
		values[strings.ToLower(string(row[0]))] = string(row[1])
		return true
	})
}

// isRefused reports whether the server lacks a statement or denies it, as opposed to failing for the moment.
func isRefused(err error) bool {
	server, ok := errors.AsType[*mysql.MySQLError](err)
	return ok && string(server.SQLState[:2]) == "42" || hasNumber(err, errUnknownVariable, errSeveralChannels)
}

// inGroup reports whether a member of Group Replication has joined its group. One that restarts without doing so is
// writable, and cannot join after a write. The table of members needs a privilege, and this function does not.
func (c *conn) inGroup(ctx context.Context) (bool, error) {
	if !c.joined {
		_, err := c.ExecContext(ctx, "do group_replication_get_communication_protocol()")
		if err != nil && !isRefused(err) && !hasNumber(err, errFunctionFailed) {
			return false, err
		}
		c.joined = err == nil || isRefused(err) // MySQL 5.7 lacks the function
	}
	return c.joined, nil
}

// A channel is the state of a server's asynchronous replication from a source. Of several, the highest counts.
type channel int

const (
	noChannel  channel = iota
	stopped            // configured, and not receiving
	connecting         // started, and the source does not respond
	connected

	// The rest is what MySQL shows without REPLICATION CLIENT.

	notApplying // stopped, or removed
	applying    // connecting or connected
	hidden
)

// channel returns the state of the server's replication. sources has the name of each known server's binary log, by
// its UUID.
func (c *conn) channel(ctx context.Context, sources map[string]string) (state channel, err error) {
	if c.mayShow {
		if state, err = c.listedChannel(ctx); !isRefused(err) {
			return state, err
		}
		c.mayShow = false
	}
	if c.isMariaDB() {
		return c.countedChannel(ctx)
	}
	if state, err = c.inferredChannel(ctx, sources); isRefused(err) {
		return hidden, nil
	}
	return state, err
}

// listedChannel needs a privilege.
func (c *conn) listedChannel(ctx context.Context) (state channel, err error) {
	visit := func(names []string, row []sql.RawBytes) bool {
		own := stopped
		for i, name := range names {
			switch value := string(row[i]); {
			case name == "Channel_Name" && strings.HasPrefix(value, "group_replication_"):
				return true
			case !strings.HasSuffix(name, "_IO_Running"), value == "No":
			case value == "Connecting":
				own = connecting
			default:
				own = connected
			}
		}
		state = max(state, own)
		return true
	}
	if c.isMariaDB() {
		err = c.eachRow(ctx, "show all slaves status", visit)
	} else if err = c.eachRow(ctx, "show replica status", visit); hasNumber(err, errSyntax) { // before MySQL 8.0.22
		err = c.eachRow(ctx, "show slave status", visit)
	}
	return state, err
}

// countedChannel uses the status variables of MariaDB, which every user sees. Slaves_running counts the appliers of
// all channels, and the other two describe the default channel.
func (c *conn) countedChannel(ctx context.Context) (channel, error) {
	status, err := c.show(ctx, "status", "Slaves_running", "Slave_running", "Slave_heartbeat_period")
	configured := strings.Trim(status["slave_heartbeat_period"], "0.") != ""
	switch appliers := status["slaves_running"]; {
	case appliers == "":
		return hidden, err
	case appliers == "0" && !configured:
		return noChannel, err
	case appliers == "0":
		return stopped, err
	case appliers == "1" && configured && status["slave_running"] != "ON":
		return connecting, err
	}
	return connected, err
}

// inferredChannel uses what MySQL shows to every user. SOURCE_POS_WAIT is NULL unless the applier is running, but also
// if it is given another name than that of the source's binary log. So NULL is conclusive only if the GTIDs show that
// the server has had no source but the known ones. With named channels, the function fails.
func (c *conn) inferredChannel(ctx context.Context, sources map[string]string) (channel, error) {
	waits, logs := "null", []any(nil)
	for _, log := range sources {
		waits += ", source_pos_wait(?, 4, 0.001)"
		logs = append(logs, path.Base(log)+".000000")
	}
	var (
		running  bool
		executed string
	)
	if err := c.QueryRowContext(ctx, "select coalesce("+waits+") is not null, @@global.gtid_executed", logs...).Scan(&running, &executed); err != nil {
		return hidden, err
	}
	if running {
		return applying, nil
	}
	if c.variables["gtid_mode"] != "ON" {
		return hidden, nil
	}
	state := noChannel
	for set := range strings.SplitSeq(executed, ",") {
		uuid, _, _ := strings.Cut(strings.TrimSpace(set), ":")
		switch _, known := sources[uuid]; {
		case uuid == "", uuid == c.variables["server_uuid"]:
		case strings.EqualFold(uuid, c.variables["group_replication_group_name"]), strings.EqualFold(uuid, c.variables["group_replication_view_change_uuid"]):
		case !known:
			return hidden, nil
		case !c.hasGroup(): // a group's members have the GTIDs of the one that founded it
			state = notApplying
		}
	}
	return state, nil
}

// A promotion is the steps of a promotion that someone has taken since the server started.
type promotion struct {
	madeWritable bool // SET GLOBAL read_only
	stopped      bool // STOP REPLICA or RESET
}

func (c *conn) promotion(ctx context.Context) (p promotion, err error) {
	origin := "performance_schema.variables_info where variable_name = 'read_only' and variable_source = 'DYNAMIC'"
	if c.isMariaDB() {
		origin = "information_schema.system_variables where variable_name = 'read_only' and global_value_origin = 'SQL'"
	}
	if err := c.QueryRowContext(ctx, "select count(*) from "+origin).Scan(&p.madeWritable); err != nil && !isRefused(err) {
		return p, err
	}
	counts, err := c.show(ctx, "global status", "Com_replica_stop", "Com_slave_stop", "Com_stop_slave", "Com_stop_all_slaves", "Com_reset")
	for _, n := range counts {
		p.stopped = p.stopped || n != "0"
	}
	return p, err
}
