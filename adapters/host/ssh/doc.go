// Package ssh is the host that runs each node on its own machine, reached over SSH.
//
// It uses the user's ssh client, with the user's configuration, keys and known hosts, so any machine
// that "ssh HOST" can log in to is usable. It opens one connection per machine and copies this binary
// over it. The copy runs as an agent that starts and stops the node's processes and injects faults. When
// the connection ends, for any reason, everything is removed from the machine.
//
// A binary that uses this package calls [Main] first. [Open] creates the site for a cluster.
//
// This package is an implementation detail of nines.
package ssh
