// Package sandbox is the host that runs real servers on this machine, each node in its own network
// namespace. The whole trial, including the load generator, runs in a private set of Linux namespaces.
// Its traffic is invisible from outside, and its processes, mounts and interfaces disappear when it
// exits, for any reason. It does not need root if the system allows unprivileged user namespaces.
//
// A binary that uses this package calls [Main] first. It then calls [Find], starts the trial's process
// with [Door.Confine], and in that process calls [Open] to create the site for a cluster.
//
// This package is an implementation detail of nines.
package sandbox
