package scenario

import (
	"strings"
	"testing"
)

func TestOnlyRecordsMayHaveZerosThatSelectADefault(t *testing.T) {
	for path, text := range map[string]string{
		"disk.bandwidth":     "disk: {bandwidth: 0}",
		"workload.hot_keys":  "workload: {distribution: hotspot, hot_keys: 0}",
		"workload.hot_ops":   "workload: {distribution: hotspot, hot_ops: 0}",
		"faults[0].every":    "faults: [{at: 1s, for: 1s, every: 0s, fault: kill(n1)}]",
		"faults[0].episodes": "faults: [{at: 1s, for: 1s, episodes: 0, fault: kill(n1)}]",
		"faults[0].jitter":   "faults: [{at: 1s, for: 1s, episodes: 2, jitter: 0s, fault: kill(n1)}]",
	} {
		data := []byte("systems: etcdraft\n" + text)
		if _, err := Parse("new", data, builtinCatalog()); err == nil || !strings.Contains(err.Error(), path+": 0 is not allowed") {
			t.Errorf("a file with %s: %v", text, err)
		}
		if _, err := Recall("stored", data, builtinCatalog()); err != nil {
			t.Errorf("a record with %s: %v", text, err)
		}
	}
}
