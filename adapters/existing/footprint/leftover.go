package footprint

import (
	"context"
	"io"
	"slices"
	"time"

	"nines/internal/sleep"
)

// Data is what one watch or trial has stored in a cluster.
type Data struct {
	Prefix   string
	Name     string // in the product's terms, such as "table nines_abc"
	Keys     int
	Messages bool   // Keys counts messages
	Version  string // changes with every write
	InUse    bool   // the cluster knows of a client that uses it
	// Remove deletes the data, and nothing else.
	Remove func(context.Context) error
}

// Leftovers finds the data that earlier runs left behind in a cluster. It calls list twice, with a pause
// of length quiet in between, and calls onWait before the pause. Data that changed during the pause, has a
// client, or whose owner runs on this machine, is in use. The rest was left behind.
func Leftovers(ctx context.Context, list func(context.Context) ([]Data, error), quiet time.Duration, onWait func()) (left, inUse []Data, err error) {
	before, err := list(ctx)
	if err != nil || !slices.ContainsFunc(before, func(d Data) bool { return !claimed(d.Prefix) }) {
		return nil, before, err
	}
	onWait()
	if !sleep.For(ctx, quiet) {
		return nil, nil, ctx.Err()
	}
	after, err := list(ctx)
	if err != nil {
		return nil, nil, err
	}
	for _, d := range after {
		same := slices.ContainsFunc(before, func(b Data) bool { return b.Name == d.Name && b.Keys == d.Keys && b.Version == d.Version })
		if same && !d.InUse && !claimed(d.Prefix) {
			left = append(left, d)
		} else {
			inUse = append(inUse, d)
		}
	}
	return left, inUse, nil
}

// A leaver is an existing cluster, whose Close deletes the keys.
type leaver interface {
	Leave() error
}

// Leave closes a cluster without deleting any keys.
func Leave(cluster io.Closer) error {
	if c, ok := cluster.(leaver); ok {
		return c.Leave()
	}
	return cluster.Close()
}
