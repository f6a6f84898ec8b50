package capacity

import (
	"context"
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"nines/testbed/support/golden"
)

func TestCgroupLimit(t *testing.T) {
	for want, files := range map[float64]map[string]string{
		0:    {"proc/self/cgroup": "0::/a\n", "sys/fs/cgroup/a/memory.max": "max\n"},
		1000: {"proc/self/cgroup": "0::/a/b\n", "sys/fs/cgroup/a/b/memory.max": "5000\n", "sys/fs/cgroup/a/memory.max": "1000\n"},
		2000: {"proc/self/cgroup": "0::/\n", "sys/fs/cgroup/memory.max": "2000\n"},
		3000: {"proc/self/cgroup": "5:cpu:/x\n4:memory:/docker/1\n", "sys/fs/cgroup/memory/memory.limit_in_bytes": "3000\n"},
	} {
		root := fstest.MapFS{}
		for name, text := range files {
			root[name] = &fstest.MapFile{Data: []byte(text)}
		}
		if got := cgroupLimit(root); got != want {
			t.Errorf("%v: %v, want %v", files, got, want)
		}
	}
}

func TestWatchProcess(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), 2*pollInterval)
	defer cancel()
	if err := laptop().WatchProcess(ctx, os.Getpid()); err != nil {
		t.Error(err)
	}
	tiny := Machine{Memory: 1e6, MemoryLimit: "a test"}
	err := tiny.WatchProcess(t.Context(), os.Getpid())
	if err == nil || !strings.Contains(err.Error(), " 1 MB") {
		t.Fatalf("got %v, want an error with the limit", err)
	}
	golden.Open(t).Check(t, "over the limit", golden.Words(err.Error()))
}
