// Package sim is a deterministic simulator that runs a whole cluster of step machines in one goroutine,
// without real time. Any order of events can be tested, and the same seed gives the same history on
// every machine.
//
// # Scripted runs
//
// A [Cluster] does nothing by itself. Sent messages, fsyncs and snapshots become numbered, pending
// [Action] values, which take effect only through [Cluster.Do]. A message that is never delivered is
// lost. The machines' activity is traced line by line for [Cluster.Log]. This is meant for golden
// scripts that pin a protocol's behavior in a specific situation. [Cluster.Exec] runs a script given as
// text, such as the input of a datadriven test:
//
//	func TestScripts(t *testing.T) {
//		datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
//			var c *sim.Cluster
//			datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
//				if d.Cmd == "cluster" {
//					var err error
//					if c, err = sim.New(sim.ClusterConfig{Nodes: 3, New: paxos.New(cfg)}); err != nil {
//						return err.Error()
//					}
//					return c.Log()
//				}
//				return c.Exec(d.Input) // one command per line
//			})
//		})
//	}
//
// # Randomized runs
//
// [Run] executes actions at random times on a virtual clock. Messages are delayed, lost, duplicated and
// reordered. Nodes crash and restart at random, at a given time, or at a protocol point. Meanwhile,
// clients submit and retry operations like the sessions of package replica. Run returns a [History] for
// the checkers.
//
// A crash can lose unsynced writes, and an fsync takes time. Input that arrives while a node is taking a
// step is batched into its next step.
//
// This package is an implementation detail of nines.
package sim
