// Package sysfile reads system files, which describe a real server in YAML, and runs them as a
// [server.Server]. docs/system-files.md is the reference of the format.
//
// The recorded scenario contains the text of each system file, so trials and resumed runs never read the file again.
//
// A process with "restart: on-failure" is given up after five successive failures within 10 s of a start. The client
// has a minute for each attempt to create its table. A check of the leader with a whole URL is left out on an existing
// cluster if several endpoints share a host. There, the leader is polled at most ten times per second, except during an
// outage.
//
// This package is an implementation detail of nines.
package sysfile

import (
	"fmt"
	"regexp"
	"slices"
	"time"

	"nines/adapters/server"
	"nines/adapters/server/native"
	"nines/adapters/server/wire"
	"nines/internal/command"
)

// A File is a parsed system file.
type File struct {
	Path string // as it appears in errors
	Dir  string // the absolute path of its directory; "" for a built-in system
	Text []byte

	Name, Description string
	Version           Command          // prints the server's version; may be empty
	Install           string           // how to install a missing binary
	Namesake          command.Namesake // another product whose binaries have the same names
	Settings          []Setting
	Env               map[string]Template // the environment of all commands
	Unprivileged      bool                // commands must not run as root
	Files             []NodeFile
	Init              []Process // run to completion, once per node
	Processes         []Process
	Sequential        bool // each node starts when the previous one is healthy
	StartTimeout      time.Duration
	ProbeRate         float64 // the highest default rate of probes, per node and second; 0 for no limit

	Health     *Check  // nil for the client's ping
	Setup      []Check // run once per cluster
	Ready      *Check  // may be nil
	Leader     *Check  // nil if the system has no leader
	Switchover *Check  // may be nil
	Log        *Check  // reports the log position; may be nil
	CaughtUp   *Check  // may be nil

	Phrases *server.LogPhrases // nil unless the file has state_transfer

	Replace *Replace // nil if nodes cannot be replaced

	Shards  []Shard // nil unless the file declares them
	Routers Nodes   // the nodes that serve the keys of all shards; nil if each shard serves its own

	Client     Client
	Guarantees map[string]Template // by field name, as in scenarios
	Quorum     Template

	used map[string]bool // the values that its templates refer to
}

// A Position is a location in a system file.
type Position struct {
	File         string
	Line, Column int
}

func (p Position) errorf(format string, args ...any) error {
	return fmt.Errorf("%s:%d:%d: %w", p.File, p.Line, p.Column, fmt.Errorf(format, args...))
}

// Nodes selects nodes: either a list of names, or a keyword such as all, rest or leader. Nil selects the
// field's default.
type Nodes []string

// The keywords that select nodes.
const (
	allNodes   = "all"
	otherNodes = "rest" // all but the first
	leaderNode = "leader"
)

// include reports whether the node with this index and name is selected. A nil selection includes all
// nodes.
func (s Nodes) include(index int, name string) bool {
	return s == nil || s[0] == allNodes || s[0] == otherNodes && index > 0 || slices.Contains(s, name)
}

// A Setting is an option that scenarios can override.
type Setting struct {
	Name, Default, Description string
}

// A NodeFile is a file that is written to each node's directory before its first start.
type NodeFile struct {
	Path    string
	Content Template
}

// A Process is a process of a node, or one of its init commands.
type Process struct {
	Name      string
	Command   Command
	Bootstrap Command // additional arguments for the first start of the first node, and of each shard's first node
	Rejoin    Command // additional arguments for a node that is replaced, until it is promoted
	Wrapper   Command // started instead, with the command as its further arguments
	Env       map[string]Template
	Nodes     Nodes
	Ports     []int
	Restart   bool          // restart it when it fails
	Data      []string      // patterns of its data files
	Options   *native.Rules // nil if the scenario's args, env and config are passed on unchanged
	At        Position
}

// A Check is an HTTP request, a query, a command or a line of the log, with the output that makes it pass.
type Check struct {
	Field     string // the name of the check in messages, such as setup
	Method    string // of an HTTP request
	URL, Body Template
	Headers   map[string]Template
	Query     Template
	Command   Command
	Nodes     Nodes // where it runs; the choices depend on Field

	AfterRestart bool // setup only: the step runs again on a node that has restarted

	DoneIf, DoneUnless Template // replace only: regular expressions for an output which shows that the step is done

	Status   []int          // the HTTP status codes that pass; nil for 2xx
	Match    Template       // a regular expression
	Address  *regexp.Regexp // leader only: captures the leader's name or address
	Line     *regexp.Regexp // leader only: selects lines of the node's log, the latest of which is the output
	Term     *regexp.Regexp // leader only: captures the term
	Interval time.Duration  // 0 for the default
	At       Position
}

// Client is the client section.
type Client struct {
	Protocol                       string
	Port, User, Password, Database Template
	Options                        map[string]Template
	Read, Write, CAS, Delete       *wire.Request
	Rejected                       []wire.Response
	Driver                         Command
	At                             Position
}
