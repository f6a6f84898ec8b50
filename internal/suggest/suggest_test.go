package suggest

import (
	"strings"
	"testing"
)

func TestName(t *testing.T) {
	known := strings.Fields("omnipaxos paxos name agents stage time lan port n1 ycsb-a ycsb-b sync latency_max latency_p99 " +
		"mongodb mongodb-sharded round-robin retry run duration host hosts")
	for name, want := range map[string]string{
		"multipaxos": "paxos", "Multi-Paxos": "paxos", "mongo": "mongodb", "RoundRobin": "round-robin", "retries": "retry",
		"rnu": "run", "urn": "run", "synk": "sync", "druatoin": "duration", "Hosts": "hosts",
	} {
		if got := Name(name, known); got != want {
			t.Errorf("%q leads to %q, want %q", name, got, want)
		}
	}
	for other := range strings.FieldsSeq("epaxos fastpaxos rate clients target timeout wan password n4 ycsb-g async latency_min latency_p95 ---") {
		if got := Name(other, known); got != "" {
			t.Errorf("%q leads to %q, which is another thing", other, got)
		}
	}
}
