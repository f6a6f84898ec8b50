package registry_test

import (
	"os"
	"path/filepath"
	"testing"

	"nines/bench/run/registry"
	"nines/testbed/support/golden"
)

// A binary named redis-server may be Valkey, and vice versa. Its results must not be attributed to the
// other product.
func TestRedisAndValkeyAreDistinguished(t *testing.T) {
	messages := golden.Open(t)
	const (
		redis  = "Redis server v=8.6.2 sha=00000000:1 malloc=jemalloc-5.3.0 bits=64 build=1"
		valkey = "Valkey server v=9.0.3 sha=00000000:0 malloc=jemalloc-5.3.0 bits=64 build=1"
	)
	for _, c := range []struct{ system, says, want string }{
		{"redis", redis, "v8.6.2"}, {"redis", valkey, ""},
		{"valkey", valkey, "v9.0.3"}, {"valkey", redis, ""},
	} {
		s, err := registry.Lookup(c.system)
		if err != nil {
			t.Fatal(err)
		}
		path := filepath.Join(t.TempDir(), s.Program.Name)
		if err := os.WriteFile(path, []byte("#!/bin/sh\necho '"+c.says+"'\n"), 0o755); err != nil {
			t.Fatal(err)
		}
		v, err := s.Program.Version(t.Context(), path)
		if c.want == "" {
			messages.Error(t, c.system, err)
		} else if v != c.want || err != nil {
			t.Errorf("%s, which says %q: %q, %v; want %q", c.system, c.says, v, err, c.want)
		}
	}
}
