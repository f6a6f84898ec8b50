//go:build unix

package cmd

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"nines/bench"
	"nines/results"
	"nines/testbed/support/clitest"
)

// TestWatchLost promotes a replica while clients keep writing to the old master, which then becomes a
// replica. Each write has its own key, so the lost writes are the keys that only the old master had.
func TestWatchLost(t *testing.T) {
	clitest.Slow(t)
	old := standaloneRedis(t, "--save", "", "--repl-diskless-sync-delay", "0")
	promoted := standaloneRedis(t, "--save", "", "--repl-diskless-sync-delay", "0", "--replicaof", "127.0.0.1", old.port)
	promoted.await(t, "master_link_status:up", "info", "replication")
	p := startWatch(t, "redis", "--lost", "--endpoints", old.address+","+promoted.address)
	keys := func(s *standalone) []string { return strings.Fields(s.do(t, "keys", "*")) }
	notPromoted := func(all []string) int {
		kept := keys(promoted)
		return len(slices.DeleteFunc(all, func(key string) bool { return !strings.HasPrefix(key, "nines/") || slices.Contains(kept, key) }))
	}
	p.await(t, "30 writes are replicated", func() bool { return len(keys(promoted)) >= 30 })
	promoted.do(t, "replicaof", "no", "one")
	p.await(t, "30 writes are only on the old master", func() bool { return notPromoted(keys(old)) >= 30 })

	// The transaction lists the old master's keys at the instant at which it stops accepting writes.
	demote := exec.CommandContext(t.Context(), old.cli[0], old.cli[1:]...)
	demote.Stdin = strings.NewReader("multi\nkeys *\nreplicaof 127.0.0.1 " + promoted.port + "\nexec\n")
	last, err := demote.CombinedOutput()
	if err != nil {
		t.Fatalf("demote the old master: %v: %s", err, last)
	}
	old.await(t, "master_link_status:up", "info", "replication")
	want, before := notPromoted(strings.Fields(string(last))), len(keys(promoted))
	p.await(t, "the new master gets 30 more writes", func() bool { return len(keys(promoted)) >= before+30 })
	r := p.end(t)

	// A write that was applied without an acknowledgment is not lost. Normally there is none.
	unknown := len(slices.DeleteFunc(r.probes(bench.Write, r.whole()), func(s bench.Sample) bool { return s.Outcome != bench.Unknown }))
	lost := int(readColumn(t, filepath.Join(p.dir, results.SummaryFile), "lost_writes")[0])
	if lost > want || lost < want-unknown {
		t.Errorf("%d lost writes are reported, want the %d keys that only the old master had (%d writes have an unknown outcome)", lost, want, unknown)
	}
	if len(messagesWith(p.out.String(), fmt.Sprintf(" %d ", lost))) == 0 {
		t.Errorf("the summary does not show the %d lost writes", lost)
	}
	if left := keys(promoted); len(left) > 0 {
		t.Errorf("keys %v are left, want none", left)
	}
}
