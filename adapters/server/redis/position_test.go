package redis

import (
	"fmt"
	"testing"
)

func TestDivergedOffsetIsNoPosition(t *testing.T) {
	info := func(role, id string, offset int, previous string, next int) map[string]string {
		const format = "role:%s\r\nmaster_replid:%s\r\nmaster_replid2:%s\r\n%[1]s_repl_offset:%[4]d\r\nsecond_repl_offset:%d\r\n"
		return parseInfo(fmt.Sprintf(format, role, id, previous, offset, next))
	}
	var p positions
	for _, step := range []struct {
		about, node, leader string
		info                map[string]string
		want                uint64
	}{
		{"a replica whose leader has not responded yet", "n2", "n1", info("slave", "a", 90, "0", -1), 90},
		{"the first master", "n1", "n1", info("master", "a", 100, "0", -1), 100},
		{"a replica that was polled later than its master", "n2", "n1", info("slave", "a", 120, "0", -1), 120},
		{"a promoted replica", "n2", "n2", info("master", "b", 500, "a", 201), 500},
		{"a replica that has not moved to it yet", "n3", "n2", info("slave", "a", 180, "0", -1), 180},
		{"a replica that has moved", "n3", "n2", info("slave", "b", 490, "a", 201), 490},
		{"a replica that has moved before its Sentinel", "n3", "n1", info("slave", "b", 490, "a", 201), 490},
		{"a deposed master without further writes", "n1", "n2", info("master", "a", 200, "0", -1), 200},
		{"a deposed master with further writes", "n1", "n2", info("master", "a", 201, "0", -1), diverged},
		{"the same as a replica", "n1", "n2", info("slave", "a", 495, "0", -1), diverged},
		{"another replica that was promoted", "n3", "n2", info("master", "c", 495, "a", 151), diverged},
		{"a master that restarted without data", "n2", "n2", info("master", "d", 50, "0", -1), 50},
		{"its replica", "n3", "n2", info("slave", "b", 50, "0", -1), diverged},
		{"a replica without a leader", "n3", "", info("slave", "b", 50, "0", -1), 50},
	} {
		if got, err := p.observe(step.node, step.leader, step.info); got != step.want || err != nil {
			t.Errorf("%s: position %d, error %v; want %d", step.about, got, err, step.want)
		}
	}
}
