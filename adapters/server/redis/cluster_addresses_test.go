//go:build unix

package redis_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"nines/adapters/host"
	"nines/adapters/host/endpoints"
	"nines/adapters/server/redis"
	"nines/bench"
	"nines/testbed/support/nodetest"
)

func TestClusterBehindBalancers(t *testing.T) {
	for name, c := range map[string]struct {
		proxies [][]int // the nodes behind each endpoint
		hidden  bool    // node 2 announces an address that refuses connections
		want    string
	}{
		"round robin":           {[][]int{{0, 1, 2}}, false, "node0 node1 node2"},
		"sticky":                {[][]int{{2}}, false, "node0 node1 n1=node2"},
		"one on each host":      {[][]int{{0, 1, 2}, {1, 2, 0}, {2, 0, 1}}, false, "node0 node1 node2"},
		"a proxy for each node": {[][]int{{0}, {1}, {2}}, false, "n1=proxy0 n2=proxy1 n3=proxy2"},
		"a forwarded port":      {[][]int{{2}}, true, "node0 node1 n1=proxy0"},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFakeCluster(t, nil, func(int, string) string { return "" })
			labels := make(map[string]string)
			for i, address := range f.addresses {
				labels[address] = fmt.Sprint("node", i)
			}
			var given []string
			for i, nodes := range c.proxies {
				var targets []string
				for _, node := range nodes {
					targets = append(targets, f.addresses[node])
				}
				given = append(given, nodetest.Balancer(t, targets...))
				labels[given[i]] = fmt.Sprint("proxy", i)
			}
			if c.hidden {
				f.mu.Lock()
				f.addresses[2] = nodetest.Free(t)
				f.mu.Unlock()
			}
			site, err := endpoints.Parse(strings.Join(given, ","))
			if err != nil {
				t.Fatal(err)
			}
			s := attach(t, strings.Join(given, ","), 0, redis.Access{})
			members, err := s.Members(t.Context(), site.Places())
			var got []string
			for _, at := range members {
				label := labels[at.Client]
				if slices.Contains(site.Names(), at.Name) {
					label = at.Name + "=" + label
				}
				got = append(got, label)
			}
			want := strings.Fields(c.want)
			slices.Sort(got)
			slices.Sort(want)
			if err != nil || !slices.Equal(got, want) {
				t.Errorf("got the members %v, %v; want %v", got, err, want)
			}
			err = errors.Join(writeTo(t.Context(), s, 0), writeTo(t.Context(), s, 1))
			f.mu.Lock()
			defer f.mu.Unlock()
			if sent := strings.Join(f.received, ", "); err != nil || sent != "0 set, 2 set" {
				t.Errorf("sent %s: %v", sent, err)
			}
		})
	}
}

// Every other connection fails, starting with the first.
func TestBalancerWithADeadBackend(t *testing.T) {
	f := newFakeCluster(t, nil, func(int, string) string { return "" })
	dead := nodetest.Free(t)
	seeds := []host.Place{{Name: "n1", Client: nodetest.Balancer(t, dead, f.addresses[0], dead, f.addresses[2])}}
	s := redis.NewThere(redis.Config{}, redis.Access{})
	defer s.Close()
	if err := s.DetectSentinels(seeds); err != nil {
		t.Fatal(err)
	}
	if members, err := s.Members(t.Context(), seeds); err != nil || len(members) != len(f.addresses) {
		t.Errorf("got the members %v, %v", members, err)
	}
}

// A key that was never stored must not be reported as left behind.
func TestUnassignedSlotsLeaveNoKeys(t *testing.T) {
	f := newFakeCluster(t, nil, func(_ int, command string) string {
		const refusal = "-CLUSTERDOWN Hash slot not served"
		return map[string]string{"set": refusal, "del": refusal}[command]
	})
	f.mu.Lock()
	f.roles[2] = "- 0 0 2 connected 8192-9000"
	f.mu.Unlock()
	s := attach(t, f.addresses[0], 0, redis.Access{})
	if shards := s.ShardMap().Shards; len(shards) != 3 {
		t.Fatalf("got the shards %v", shards)
	}
	if err := writeTo(t.Context(), s, 2); !errors.Is(err, bench.ErrRejected) {
		t.Errorf("got %v, want a rejection", err)
	}
	if left, err := s.Clean(t.Context(), host.Place{}, "test/"); err != nil {
		t.Errorf("%v remain: %v", left, err)
	}
}
