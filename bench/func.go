package bench

import "context"

// A Func is a [Cluster] of one node, and the [Client] of all its sessions: any code that performs
// an operation as [Client.Do] does. It is called from many goroutines at once.
type Func func(ctx context.Context, op *Op) (Reply, error)

// Nodes is the one node, n1.
func (Func) Nodes() []string { return []string{"n1"} }

// Dial returns f.
func (f Func) Dial(context.Context, string, uint64) (Client, error) { return f, nil }

// Do calls f.
func (f Func) Do(ctx context.Context, op *Op) (Reply, error) { return f(ctx, op) }

// Close does nothing.
func (Func) Close() error { return nil }
