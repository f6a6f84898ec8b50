// Package cpulimit enforces a CPU quota without cgroups. It polls the CPU time of a group of processes, and stops them
// for the rest of a period once they have used the quota of that period.
package cpulimit
