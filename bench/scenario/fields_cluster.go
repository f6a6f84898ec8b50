package scenario

import (
	"time"

	yaml "go.yaml.in/yaml/v4"

	"nines/internal/quantity"
	"nines/results"
)

// defaultNodes is the default cluster size.
const defaultNodes = 3

// clusterFields declare the nodes, and their hosts, clocks, links and disks. timing must precede all durations,
// because they may use the unit T.
func clusterFields(s *Scenario, cat *Catalog) []field {
	transport := oneOf(&s.Transport, "transport", results.MessageTransport, results.TCPTransport)
	return []field{{
		name:       "nodes",
		about:      "Number of nodes in each cluster. If it is not stated, a sharded system has its own default size.",
		otherNames: "replicas cluster cluster_size node_count members",
		codec:      count(&s.Nodes, bounds{1, 100}),
		byDefault:  is(&s.Nodes, defaultNodes),
	}, {
		name:      "host",
		about:     "Where the nodes run. With `inproc`, real servers run in `sandbox`.",
		codec:     oneOf(&s.Host, "host", cat.hostNames()...),
		byDefault: is(&s.Host, "inproc"),
		condition: true,
	}, {
		name:  "hosts",
		about: "For the `ssh` host: one machine per node, as you would pass it to ssh.",
		codec: unless(func() bool { return s.Hosts == nil }, listOf(&s.Hosts, machine)),
	}, {
		name:      "sudo",
		about:     "For the `ssh` host: become root with passwordless sudo after the login, as network faults require.",
		codec:     unlessZero(&s.Sudo, onOff(&s.Sudo)),
		byDefault: is(&s.Sudo, false),
	}, {
		name: "time",
		about: "`virtual` simulates the clock and skips idle time. It is much faster, but computation takes no time " +
			"in it, so it does not measure speed. In-process systems only.",
		codec:     oneOf(&s.Time, "time mode", Real, Virtual),
		byDefault: is(&s.Time, Real),
	}, {
		name:  "timing",
		about: "Protocol timeouts. Systems with timeout settings of their own, such as redis, use those instead.",
		codec: timing(&s.Timing),
	}, {
		name: "links",
		about: "Network latency between nodes: a profile, one round-trip time for all links, or a matrix of " +
			"round-trip times with one row per node. A system with more nodes by default, such as `2pc-raft`, " +
			"assigns them to the rows in turn.",
		otherNames: "network latency rtt delay",
		codec:      links(&s.Links, cat),
		byDefault:  is(&s.Links, Links{Profile: "lan"}).or("`none` if all systems are real servers"),
	}, {
		name: "bandwidth",
		about: "How much each in-process node can send to all its peers together, such as `1Gbit/s`. Further messages " +
			"wait. For one link, or for a real server, inject the fault `rate`.",
		codec:     unlessZero(&s.Bandwidth, bandwidth(&s.Bandwidth)),
		byDefault: is(&s.Bandwidth, 0).called("unlimited"),
		condition: true,
	}, {
		name: "transport",
		about: "What network faults do on simulated links. With `messages` they drop whole messages. With `tcp` " +
			"they drop packets, and the link retransmits, backs off and reconnects. Real servers use their own " +
			"connections.",
		codec:     unlessZero(&s.Transport, transport),
		byDefault: zeroMeans(&s.Transport, results.MessageTransport),
		condition: true,
	}, {
		name: "leader",
		about: "The first leader: a node such as `n2`, `central` for the node with the lowest mean round-trip time, " +
			"or `elected` to leave it to the system. It does not apply to an existing cluster.",
		codec:     unlessZero(&s.Leader, label(&s.Leader)),
		byDefault: is(&s.Leader, "").called("`central` if the links are unequal, otherwise `elected`"),
	}, {
		name:       "disk",
		about:      "Storage of in-process systems.",
		otherNames: "storage",
		codec:      section(diskFields(&s.Disk)...),
	}, {
		name:       "cpu",
		about:      "CPU time of the nodes.",
		otherNames: "resources",
		codec:      unlessZero(&s.CPU, section(cpuFields(&s.CPU)...)),
	}, {
		name:  "memory",
		about: "Memory of real servers.",
		codec: unlessZero(&s.Memory, section(memoryFields(&s.Memory)...)),
	}, {
		name:  "batch",
		about: "Batching and snapshots of in-process systems.",
		codec: section(batchFields(&s.Batch)...),
	}}
}

func timingFields(t *Timing) []field {
	return []field{{
		name:       "heartbeat",
		about:      "Interval between the leader's heartbeats.",
		otherNames: "heartbeat_interval",
		codec:      duration(&t.Heartbeat, time.Millisecond),
		byDefault:  is(&t.Heartbeat, 100*time.Millisecond),
		condition:  true,
	}, {
		name: "election",
		about: "Minimum election timeout, at least twice the heartbeat interval. A range such as `150ms..300ms` " +
			"also sets the maximum, on systems that allow it. Other durations can refer to the minimum as `T`.",
		otherNames: "election_timeout",
		codec:      election(&t.Election, &t.ElectionMax),
		byDefault:  is(&t.Election, time.Second),
		condition:  true,
	}}
}

func diskFields(d *Disk) []field {
	return []field{{
		name:       "kind",
		about:      "`files` uses real files and real fsync. `memory` models a disk.",
		otherNames: "type",
		codec:      oneOf(&d.Kind, "kind of disk", Files, Memory),
		byDefault:  is(&d.Kind, Files).or("`memory` in virtual time"),
	}, {
		name:       "sync",
		about:      "Modeled fsync latency, for `memory` only.",
		otherNames: "fsync latency",
		codec:      duration(&d.Sync, 0),
		byDefault:  is(&d.Sync, 0).or("`500us` in virtual time if `disk.kind` is not set"),
	}, {
		name:      "bandwidth",
		about:     "Modeled write bandwidth in bytes per second, for `memory` only.",
		codec:     unlessZero(&d.Bandwidth, bandwidth(&d.Bandwidth)),
		byDefault: is(&d.Bandwidth, 0).called("unlimited"),
		condition: true,
	}}
}

func batchFields(b *Batch) []field {
	return []field{{
		name:      "max_bytes",
		about:     "Maximum size of the log entries in one message or append.",
		codec:     size(&b.MaxBytes, atLeast(1)),
		byDefault: is(&b.MaxBytes, 1<<20),
		condition: true,
	}, {
		name:      "max_entries",
		about:     "Maximum number of log entries in one message or append.",
		codec:     count(&b.MaxEntries, atLeast(1)),
		byDefault: is(&b.MaxEntries, 1024),
		condition: true,
	}, {
		name:      "snapshot_every",
		about:     "Number of applied entries between snapshots.",
		codec:     count(&b.SnapshotEvery, atLeast(1)),
		byDefault: is(&b.SnapshotEvery, 10_000),
		condition: true,
	}, {
		name:      "trailing",
		about:     "Number of log entries kept behind a snapshot for slow followers.",
		codec:     count(&b.Trailing, atLeast(0)),
		byDefault: is(&b.Trailing, 5_000),
		condition: true,
	}}
}

// links is the codec for a profile name, a round-trip time or a table of them.
func links(l *Links, cat *Catalog) codec {
	profile := oneOf(&l.Profile, "link profile", cat.Links...)
	table := listOf(&l.RTT, func(row *[]time.Duration) codec {
		return listOf(row, func(d *time.Duration) codec { return duration(d, 0) })
	})
	return codec{
		read: func(d *decoder, path string, n *yaml.Node) {
			switch n.Kind {
			case yaml.SequenceNode:
				l.Profile = ""
				table.read(d, path, n)
			case yaml.MappingNode:
				d.failf(path, "found a mapping: want a round-trip time such as 20ms, the name of a profile, or a table such as [[0ms, 1ms], [1ms, 0ms]]; "+
					"for jitter and packet loss, inject the faults delay and loss; for the bandwidth of a node, set the field bandwidth")
			default:
				if rtt, err := quantity.Duration(n.Value); err == nil {
					duration(&rtt, 0).read(d, path, n)
					l.Profile = rtt.String()
					return
				}
				if _, err := quantity.Number(n.Value); err == nil {
					d.failf(path, "%s has no unit: want a round-trip time such as %[1]sms", n.Value)
					return
				}
				profile.read(d, path, n)
			}
		},
		write: func() *yaml.Node {
			if l.Profile != "" {
				return profile.write()
			}
			t := table.write()
			for _, row := range t.Content {
				row.Style = yaml.FlowStyle
			}
			return t
		},
		shape: func() shape {
			named, row := profile.shape(), keywords{"type": "array", "items": durationSchema()}
			matrix := keywords{"type": "array", "items": row}
			return shape{name: named.name + ", a duration, or a matrix", schema: anyOf(named.schema, durationSchema(), matrix)}
		},
	}
}
