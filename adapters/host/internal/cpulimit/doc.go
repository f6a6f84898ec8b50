// Package cpulimit holds a group of processes to a CPU quota, as a container's limit does.
//
// Where this process may create a cgroup, the kernel enforces the quota. Elsewhere the package polls the CPU time of the
// processes, and stops them for the rest of a period once they have used the quota of that period.
package cpulimit
