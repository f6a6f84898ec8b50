package pgpool

import (
	"strings"
	"testing"
)

// Citus is tested with a real server, in the client of system files.
func TestDetectShardsByVersion(t *testing.T) {
	for version, want := range map[string]string{
		"PostgreSQL 15.6 on x86_64-pc-linux-gnu":            "",
		"CockroachDB CCL v23.1.8 (x86_64-pc-linux-gnu)":     "CockroachDB",
		"PostgreSQL 11.2-YB-2.20.2.0-b0 on x86_64-pc-linux": "YugabyteDB",
	} {
		why, err := detectShards(func(string) (string, error) { return version + "\t0", nil })
		if err != nil || (why == "") != (want == "") || !strings.Contains(why, want) {
			t.Errorf("%s: %q (%v), want %q in it", version, why, err, want)
		}
	}
}

func TestOneStorageNodeIsNoPartialView(t *testing.T) {
	for _, version := range []string{"CockroachDB CCL v23.1.8", "PostgreSQL 11.2-YB-2.20.2.0-b0"} {
		why, err := detectShards(func(statement string) (string, error) {
			if strings.Contains(statement, "version()") {
				return version + "\t0", nil
			}
			return "1", nil
		})
		if why != "" || err != nil {
			t.Errorf("%s: %q (%v)", version, why, err)
		}
	}
}
