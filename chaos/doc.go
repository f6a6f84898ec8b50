// Package chaos injects faults into a running cluster on a schedule.
//
// A fault is a value with a text form:
//
//	kill(leader)
//	partition(leader | rest)
//	delay(n1 -> {n2, n3}, 50ms ± 10ms) + slow-sync(follower, 20ms)
//	at(prepared, kill(coordinator))
//	host-down(leader) + kill(leader)
//	restart(rolling, 2s)
//	drift(leader, -20%)
//
// [Parse] reads that form, [Check] tests whether a fault is possible in a cluster of a given size, and
// [Kinds] lists the available faults. A fault selects its targets by role, by number or at random.
// Targets are resolved at injection, so kill(leader) hits whichever node is the leader at that moment. A
// fault within at(…) is injected when a node reaches a failpoint in its protocol, a [Point].
//
// Some network faults, such as flaky(leader, 500ms), follow their own timetable. A goroutine changes the
// affected links until the fault is healed.
//
// A schedule is a list of [Step] values. [Run] executes it against a cluster and returns one
// [bench.Interval] per injection, with the affected nodes, the times, what each part of the fault did, and
// evidence that the fault had an effect. Steps may overlap. Their faults are then cumulative, and healing
// one leaves the others active. Run always heals every fault before it returns.
//
// Every random choice depends on the seed and the position in the schedule, never on the system's
// behavior, so all systems of a scenario get the same steps.
//
// If several faults keep a node down, such as a kill and a disk failure, the node restarts when the last
// of them is healed.
//
// A cluster implements only the interfaces of the faults that it supports. [Caps] maps the faults to those
// interfaces: kill, for example, needs [CanKill], which a cluster provides through [Killer]. A cluster
// reports its active faults through [Sufferer].
//
// In a rolling restart or a replacement, order=leader-first stops each new leader too, and a switchover prefers a node
// that was already restarted or replaced.
package chaos

// To add a fault:
//
//  1. Declare it like pause in signals.go. kinds.go explains the fields. The parser, nines list, the reference, the
//     JSON schema, the support checks, the record of its parts and nines explore follow from the declaration.
//     Arguments need Params and a measure. A fault that does more than act on each node and undo that, such as
//     corrupt, has inject instead of onSite, and names capabilities of caps.go in Needs.
//  2. Say what it does to its nodes, because verdicts, projections and searches depend on that. Set class if it
//     restarts a process, stops a node from serving or cuts links. The effect that a trial records follows from the
//     class, and is "degraded" without one. Set effect only if that is wrong, as for corrupt and transfer-leader. If
//     its inject keeps nodes down with a type of its own, add that type to topologyOf.
//  3. Implement its interface for each host below adapters/host that supports it: in local.Nodes for the sandbox and
//     the host agent, in remote.Site for SSH and privileged pods, and in kubernetes.Site. It is n/a on the others.
//     The fake cluster of this package's tests needs it too.
//  4. Give it words in analysis/internal/view/faultphrases.go. Without them, reports show the expression.
//  5. If it loads the machine, tell the checks of machine noise in analysis/internal/validity and bench/explore,
//     which would otherwise blame the machine for its effect.
//  6. Add it to the built-in scenario storm, or to the exceptions in bench/scenario/storm_test.go.
//  7. Run make golden PKG=./chaos, which regenerates the tables in package bench. Some tests fail until those have
//     been compiled. Then run make golden.
