package server

// To add a built-in server in Go, begin with a copy of package etcd.
//
//  1. Write the settings and the processes of a node. Configure the server as its users do. What a scenario
//     says for all systems, such as timing, is in host.World, and so are the user's args, env and config. Listen only
//     on the node's own address, list the ports in Process.Ports, and keep the data in the working directory.
//  2. Implement the rest of Server with the official client library. Pin each session to one node,
//     and turn off the library's retries, because the first attempt may have taken effect. Wrap bench.ErrRejected only
//     if the operation certainly had no effect. Status is polled about once per probe period, and must take the leader
//     and the term from the server itself. route.Reigns helps where a node says only whether it is the leader.
//  3. Add the optional methods that apply: those of ClientFuncs, Opener and Transferrer. Without ScanReplica, the
//     replicas are not compared, and without LogPhrases no state transfers are counted. A client for nines watch
//     implements Cleaner, Stored for nines cleanup, and Meter if the product has a quota.
//  4. Register the server with a row in registry.Servers, like that in its etcd.go. Commands, lists and
//     completions follow from the row, and make docs adds it to the reference.
//  5. Test it with nodetest.New: every operation on every node while the leader crashes, and the error of a server
//     that does not start. List its client library in conventions/libraries_test.go, add its clients to the conformance
//     test in testbed/support/outcometest, and install its package in .ci/run.
//
// A new wire protocol for system files is a package below adapters/server/wire that implements wire.Client. It needs
// a case in sysfile.NewClient, and a row in the same conformance test.
