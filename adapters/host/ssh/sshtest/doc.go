// Package sshtest simulates SSH-reachable machines for tests. Each machine is a network namespace with
// an sshd, and a bridge connects them to each other and to the test. The test must run in a sandbox.
//
// This package is an implementation detail of nines.
package sshtest
