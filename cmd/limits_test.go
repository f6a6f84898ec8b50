package cmd

import (
	"strings"
	"testing"

	"nines/cmd/internal/capacity"
	"nines/cmd/internal/exit"
	"nines/testbed/support/golden"
)

// A command that asks for more than any machine has is refused before it creates anything.
func TestRefusedAsTooLarge(t *testing.T) {
	messages := golden.Open(t)
	t.Chdir(t.TempDir())
	write(t, "history.csv", "session,node,kind,key,arg,result,outcome,sent_ms,done_ms\n1,n1,write,k,1,,ok,0,1\n")
	const huge = "workload={keys: 4000000000, value_size: 1MiB}"
	for _, args := range [][]string{
		{"run", "steady", "--systems", "etcdraft", "--set", huge},
		{"saturate", "--systems", "etcdraft", "--set", huge},
		{"watch", "--exec", "true", "--rate", "10000", "--for", "100000h"},
	} {
		// These errors state the memory of this machine. Package capacity tests their text.
		if _, errs := exitsWith(t, exit.Usage, append(args, "--out", "out")...); !strings.Contains(errs, capacity.Override) {
			t.Errorf("nines %q is refused for another reason: %s", args, errs)
		}
	}
	for _, args := range [][]string{
		{"run", "steady", "--repeat", "10000", "--set", "matrix={nodes: [3, 5, 7], load.rate: [1, 2, 3, 4]}"},
		{"run", "steady", "--duration", "10000h", "--set", "load.burst={times: 2, every: 100ms, for: 10ms}"},
		{"analyze", "history.csv", "--period", "100000h"},
	} {
		wantUsageError(t, messages, append(args, "--out", "out")...)
	}
	wantOnlyFiles(t, ".", "history.csv")
}
