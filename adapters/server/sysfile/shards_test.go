package sysfile

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	"nines/adapters/host"
	"nines/adapters/host/endpoints"
	"nines/adapters/server"
	"nines/adapters/server/wire"
	"nines/adapters/server/wire/sharded"
	"nines/bench"
	"nines/testbed/support/golden"
)

// twoShards are lines 4 to 6 of a valid file.
const twoShards = "shards:\n  - {name: a, nodes: [n1, n2], key: '{a}{{.Key}}'}\n  - {name: b, nodes: [n4, n3], key: '{b}{{.Key}}'}\n"

// withShard returns a file whose second shard, at line 6, has the given fields.
func withShard(fields string) string {
	return minimal + "shards:\n  - {name: a, nodes: [n1, n2], key: 'a/{{.Key}}'}\n  - {" + fields + "}\n"
}

func TestTemplatesKnowTheShard(t *testing.T) {
	f := mustParse(t, minimal+twoShards+"routers: n5\nprocesses:\n  - bootstrap: --new\n    command: >-\n"+
		"      db {{.Shard}} {{.Shard.ID}} {{.Shard.First.Name}} {{range .Shard.Peers}} {{.Name}} {{end}}\n"+
		"      {{range .Shards}} {{.Name}}={{join .Names \",\"}} {{end}}\n")
	var got []string
	for _, v := range f.sampleValues(nil, f.Size()) {
		all, err := f.layout(v, nil)
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, strings.Join(slices.Concat(all[0].Argv[1:], all[0].Bootstrap), " "))
	}
	want := []string{
		"a 1 n1 n2 a=n1,n2 b=n4,n3 --new", "a 1 n1 n1 a=n1,n2 b=n4,n3",
		"b 2 n4 n4 a=n1,n2 b=n4,n3", "b 2 n4 n3 a=n1,n2 b=n4,n3 --new", "0 a=n1,n2 b=n4,n3",
	}
	if !slices.Equal(got, want) {
		t.Errorf("commands %q, want %q", got, want)
	}
}

func TestTheNodesMustFitTheShards(t *testing.T) {
	messages := golden.Open(t)
	f := mustParse(t, minimal+twoShards)
	for name, err := range map[string]error{
		"too many nodes":    f.Validate(nil, 5),
		"too few nodes":     f.Validate(nil, 3),
		"too few endpoints": f.CheckEndpoints([]string{"n1", "n2", "n3"}),
		"other names":       f.CheckEndpoints([]string{"db1", "db2", "db3", "db4"}),
		"a further one":     f.CheckEndpoints([]string{"n1", "n2", "n3", "n4", "n5"}),
	} {
		if messages.Error(t, name, err); !strings.Contains(fmt.Sprint(err), "db.yaml:") {
			t.Errorf("%s: %v, want an error with a position", name, err)
		}
	}
	proxied := mustParse(t, minimal+"shards: [{name: a, key: 'a{{.Key}}'}, {name: b}]\nrouters: all\n")
	if err := proxied.CheckEndpoints([]string{"proxy"}); err != nil || proxied.Size() != 0 {
		t.Errorf("shards behind routers: %v, size %d; want any number of nodes", err, proxied.Size())
	}
}

// A store is an HTTP server whose role is a key of its own.
type store struct {
	mu   sync.Mutex
	data map[string]string
}

func (s *store) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	key := strings.TrimPrefix(r.URL.Path, "/")
	switch value, found := s.data[key]; {
	case r.Method == http.MethodPut:
		body, _ := io.ReadAll(r.Body)
		s.data[key] = string(body)
	case r.Method == http.MethodDelete:
		delete(s.data, key)
	case found:
		fmt.Fprint(w, value)
	default:
		w.WriteHeader(http.StatusNotFound)
	}
}

// join connects to stores with the given roles.
func join(t *testing.T, text string, roles ...string) (server.Server, []host.Place, []*store) {
	t.Helper()
	var stores []*store
	var addresses []string
	for _, role := range roles {
		s := &store{data: map[string]string{"role": role}}
		listener := httptest.NewServer(s)
		t.Cleanup(listener.Close)
		stores = append(stores, s)
		addresses = append(addresses, listener.URL)
	}
	site, err := endpoints.Parse(strings.Join(addresses, ","))
	if err != nil {
		t.Fatal(err)
	}
	const file = "format: 1\nname: db\nleader: {get: /role, match: leader}\nclient:\n  protocol: http\n" +
		"  read: {get: '/{{.Key}}', absent: 404}\n  write: {put: '/{{.Key}}', body: '{{.Value}}'}\n  delete: {delete: '/{{.Key}}'}\n"
	s, err := mustParse(t, file+text).Join(nil, wire.Existing{Getenv: func(string) string { return "" }})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() })
	if err := s.(existing).Attach(&host.World{Site: site, Keys: "nines/X/"}); err != nil {
		t.Fatal(err)
	}
	return s, site.Places(), stores
}

func TestEachShardHasItsOwnLeaderAndTerms(t *testing.T) {
	s, nodes, stores := join(t, twoShards+"routers: n5\n", "leader", "follower", "follower", "leader", "leader")
	want := func(want string) {
		t.Helper()
		var got []string
		for range 2 { // a follower learns of its leader from that node's check
			got = nil
			for _, at := range nodes {
				status, err := s.Status(t.Context(), at)
				if err != nil || !status.Up {
					t.Fatalf("%s is down: %v", at.Name, err)
				}
				got = append(got, fmt.Sprint(status.Leader, "/", status.Term))
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("leaders and terms %v, want %s", got, want)
		}
	}
	want("n1/1 n1/1 n4/1 n4/1 /0")
	stores[2].data["role"] = "leader"
	stores[3].data["role"] = "follower"
	want("n1/1 n1/1 n3/2 n3/2 /0")
}

func TestKeysOfShardsAreWrittenAndRemoved(t *testing.T) {
	s, nodes, stores := join(t, "shards: [{name: a, nodes: n1, key: '{{.Shard}}/{{.Key}}'}, {name: b, nodes: n2, key: '{b}{{.Key}}'}]\n", "leader", "leader")
	session, err := s.Dial(t.Context(), nodes[0], "nines/X/", 1)
	if err != nil {
		t.Fatal(err)
	}
	for key := range uint64(20) {
		if _, err := session.Do(t.Context(), &bench.Op{Kind: bench.Write, Key: key, Arg: 1}); err != nil {
			t.Fatal(err)
		}
		owner := sharded.Owner(key, 2)
		if name := fmt.Sprintf("%snines-X-%016x", []string{"a/", "{b}"}[owner], key); stores[owner].data[name] == "" {
			t.Errorf("node %d has no key %s: %v", owner, name, stores[owner].data)
		}
	}
	left, err := s.(server.Cleaner).Clean(t.Context(), nodes[0], "nines/X/")
	if err != nil || left != nil || len(stores[0].data) != 1 || len(stores[1].data) != 1 {
		t.Errorf("left %v (%v); the stores have %v and %v, want only their roles", left, err, stores[0].data, stores[1].data)
	}
}
