//go:build unix

package nodetest

import (
	"context"
	"fmt"
	"maps"
	"testing"
	"time"
)

// Replicas checks that there are n replicas with the given names, and waits until all store the same data,
// with the given number of keys.
func Replicas(t testing.TB, c interface {
	ScanReplica(ctx context.Context, name string, visit func(key string, value []byte)) error
}, names []string, n, keys int,
) {
	t.Helper()
	if len(names) != n {
		t.Fatalf("the replicas are %q, want %d", names, n)
	}
	ctx, cancel := context.WithTimeout(t.Context(), waitTimeout)
	defer cancel()
	compare := func() error {
		var first map[string]string
		for i, name := range names {
			data := make(map[string]string)
			if err := c.ScanReplica(ctx, name, func(key string, value []byte) { data[key] = string(value) }); err != nil {
				return fmt.Errorf("read %s: %w", name, err)
			}
			if i == 0 {
				first = data
			}
			if len(data) != keys || !maps.Equal(data, first) {
				return fmt.Errorf("%s has %q, and %s has %q", name, data, names[0], first)
			}
		}
		return nil
	}
	var last error
	for ; ctx.Err() == nil; time.Sleep(50 * time.Millisecond) { // replication may be asynchronous
		err := compare()
		if err == nil {
			return
		}
		if last == nil || ctx.Err() == nil {
			last = err
		}
	}
	t.Fatalf("%v; want the same %d keys on each replica within %v", last, keys, waitTimeout)
}
