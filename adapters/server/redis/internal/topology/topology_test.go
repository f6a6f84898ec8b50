package topology

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"nines/results"
)

// view returns the view of the node self. Each line is "ID PRIMARY EPOCH SLOTS...", and the ID may be followed by
// flags, as in "1,fail". A node's address ends with its ID.
func view(t *testing.T, self string, lines ...string) View {
	t.Helper()
	var text strings.Builder
	for _, line := range lines {
		f := strings.Fields(line)
		id, flags, _ := strings.Cut(f[0], ",")
		if id == self {
			flags += ",myself"
		}
		fmt.Fprintf(&text, "%s %s@16379 role,%s %s 0 0 %s connected %s\n", id, at(id), flags, f[1], f[2], strings.Join(f[3:], " "))
	}
	v, err := Parse(text.String())
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func at(id string) string { return "10.0.0." + id + ":6379" }

// The keys 0 and 1 are in these slots.
const lowSlot, highSlot = 5061, 12182

func key(k uint64) string { return []string{"bar", "foo"}[k] }

// healthy is two shards of two nodes.
func healthy() []string { return []string{"1 - 1 0-8191", "2 1 1", "3 - 3 8192-16383", "4 3 3"} }

// fixed returns a topology in which the named nodes have sent the same view. The node with the ID 1 is named n1.
func fixed(t *testing.T, lines []string, named ...string) *Topology {
	t.Helper()
	top := new(Topology)
	var endpoints []Endpoint
	for _, id := range named {
		endpoints = append(endpoints, Endpoint{Name: "n" + id, Address: at(id)})
		top.Prefer(at(id))
		top.Merge(at(id), view(t, id, lines...))
	}
	top.Fix(endpoints, key, false)
	return top
}

func TestSlot(t *testing.T) {
	for key, want := range map[string]int{"123456789": 0x31c3, "foo": highSlot, "bar": lowSlot, "a{bar}{foo}": lowSlot} {
		if got := Slot(key); got != want {
			t.Errorf("%s: slot %d, want %d", key, got, want)
		}
	}
	if Slot("{}{bar}") == lowSlot {
		t.Error("a key whose first tag is empty must be hashed whole")
	}
}

const sample = `a ::1:7000@17000,cache1,tls-port=0 myself,master - 0 0 7 connected 0-5 9 [9->-b]
b 10.0.0.2:7001@17001,,shard-id=x slave,fail? a 0 0 7 disconnected
c :0@0 master,fail,noaddr - 0 0 2 disconnected
d 10.0.0.4:7003@17003 handshake - 0 0 0 connected
`

func TestParse(t *testing.T) {
	want := View{
		{ID: "a", IP: "::1", Hostname: "cache1", Port: "7000", Epoch: 7, Slots: []Range{{0, 5}, {9, 9}}, Self: true},
		{ID: "b", IP: "10.0.0.2", Port: "7001", Primary: "a", Epoch: 7, Suspect: true},
	}
	if got, err := Parse(sample); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, %v", got, err)
	}
	for _, text := range []string{"", "a b c", strings.Replace(sample, "0-5", "0-16384", 1), strings.Replace(sample, ":7001", "", 1)} {
		if _, err := Parse(text); err == nil {
			t.Errorf("%q was accepted", text)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add(sample)
	f.Fuzz(func(_ *testing.T, text string) {
		if v, err := Parse(text); err == nil {
			var top Topology
			top.Merge(at("1"), v)
			top.Fix(nil, key, true)
			top.Leader(v)
			top.Routes()
			top.Map().Owner(0)
		}
	})
}

func TestFailover(t *testing.T) {
	top := fixed(t, healthy(), "1", "2", "3", "4")
	before := top.Map()
	want := []results.Shard{{Name: "s1", Nodes: []string{"n1", "n2"}}, {Name: "s2", Nodes: []string{"n3", "n4"}}}
	if !reflect.DeepEqual(before.Shards, want) || before.Owner(0) != 0 || before.Owner(1) != 1 || !before.Routed {
		t.Fatalf("got the map %+v", before)
	}
	failed := view(t, "2", "1,fail - 1 0-8191", "2 1 1", "3 - 3 8192-16383", "4 3 3")
	top.Merge(at("2"), failed)
	if leader, _ := top.Leader(failed); leader != "" {
		t.Errorf("%s leads although it has failed", leader)
	}
	promoted := view(t, "2", "1,fail - 1", "2 - 5 0-8191", "3 - 3 8192-16383", "4 3 3")
	if !top.Merge(at("2"), promoted) {
		t.Error("the failover changed no route")
	}
	isolated := view(t, "1", healthy()...)
	if top.Merge(at("1"), isolated) || top.Owner(lowSlot) != at("2") {
		t.Errorf("the old primary has taken its slots back: %v", top.Routes())
	}
	for want, v := range map[string]View{"n2 5": promoted, "n1 1": isolated} {
		if leader, term := top.Leader(v); fmt.Sprint(leader, " ", term) != want {
			t.Errorf("%s leads in term %d, want %s", leader, term, want)
		}
	}
	if top.Map() != before {
		t.Error("the failover changed the map")
	}
}

func TestMovedSlot(t *testing.T) {
	top := fixed(t, healthy(), "1", "2", "3", "4")
	before := top.Map()
	v := view(t, "3", "1 - 1 0-5060 5062-8191", "2 1 1", "3 - 6 5061 8192-16383", "4 3 6")
	top.Merge(at("3"), v)
	if m := top.Map(); m.Owner(0) != 1 || before.Owner(0) != 0 || m.PartialView != "" {
		t.Errorf("the key moved from shard %d to %d, with the partial view %q", before.Owner(0), m.Owner(0), m.PartialView)
	}
	if leader, term := top.Leader(v); leader != "n3" || term != 3 {
		t.Errorf("%s leads in term %d, although there was no election", leader, term)
	}

	// A node that has missed the move sees the source's later epoch. The source and the target correct that.
	top.Merge(at("4"), view(t, "4", "1 - 9 0-8191", "3 - 3 8192-16383", "4 3 3"))
	top.Merge(at("1"), view(t, "1", "1 - 9 0-5060 5062-8191", "3 - 6 5061 8192-16383"))
	if got := top.Map().Owner(0); got != 1 {
		t.Errorf("the key is in shard %d, want 1", got)
	}
}

func TestChangesOfMembership(t *testing.T) {
	const high = "3 - 3 8192-16383"
	for name, c := range map[string]struct {
		start   []string
		views   [][]string // those of node 5
		shards  int
		owner   int
		partial bool
	}{
		"a new replica is promoted": {
			healthy(), [][]string{{"5 - 0", "1 - 1 0-8191"}, {"5 1 1", "1 - 1 0-8191"}, {"5 - 7 0-8191", "1,fail - 1"}}, 2, 0, false,
		},
		"a new primary gets a slot": {healthy(), [][]string{{"5 - 0"}, {"5 - 7 5061"}}, 2, -1, true},
		"it gives the slot back":    {healthy(), [][]string{{"5 - 7 5061"}, {"5 - 7", "1 - 8 0-8191"}}, 2, 0, true},
		"an empty shard gets one":   {append(healthy(), "5 - 0"), [][]string{{"5 - 7 5061"}}, 3, 2, false},
		"a replaced primary rejoins": {
			append(healthy(), "5,fail - 0"), [][]string{{"5 1 1", "1 - 1 0-8191"}, {"5 - 7 0-8191"}}, 2, 0, false,
		},
		"a replica migrates and is promoted": {
			append(healthy(), "5 3 3"), [][]string{{"5 1 1", "1 - 1 0-8191", high}, {"5 - 7 0-8191", high}}, 2, 0, false,
		},
		"a replica becomes a shard": {append(healthy(), "5 1 1"), [][]string{{"5 1 1"}, {"5 - 0"}, {"5 - 7 5061"}}, 2, -1, true},
	} {
		top := fixed(t, c.start, "3")
		for _, lines := range c.views {
			top.Merge(at("5"), view(t, "5", lines...))
		}
		if m := top.Map(); len(m.Shards) != c.shards || m.Owner(0) != c.owner || (m.PartialView != "") != c.partial {
			t.Errorf("%s: %d shards, the key in shard %d, and the partial view %q", name, len(m.Shards), m.Owner(0), m.PartialView)
		}
	}
}

func TestMigratedReplicaLeavesItsShard(t *testing.T) {
	top := fixed(t, healthy(), "1", "2")
	top.Merge(at("2"), view(t, "2", "1 - 1 0-8191", "2 3 3", "3 - 3 8192-16383"))
	if !top.InShard(at("1")) || top.InShard(at("2")) {
		t.Error("only n1 is still in s1")
	}
}

func TestUnreachableShard(t *testing.T) {
	for _, down := range []bool{false, true} {
		lines := healthy()
		if down {
			lines[2] = "3,fail? - 3 8192-16383"
		}
		var top Topology
		top.Merge(at("1"), view(t, "1", lines...))
		top.Fix(nil, key, true)
		if partial := top.Map().PartialView; (partial == "") != down {
			t.Errorf("with the shard down %t: the partial view is %q", down, partial)
		}
	}
}

func TestMembers(t *testing.T) {
	var top Topology
	top.Prefer("cache:7000")
	top.Merge("cache:7000", view(t, "3", "9,fail - 1", "3 - 3 8192-16383", "10 - 5 0-8191", "2 3 3", "4,fail 10 5"))
	got := top.Members([]Endpoint{{Address: "cache:7000"}, {Address: "down:6379", Aliases: []string{at("4")}}})
	if want := []string{"down:6379", at("10"), at("2"), "cache:7000", at("9")}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	for target, want := range map[string]string{
		at("3"): "cache:7000", at("7"): at("7"), ":7001": "cache:7001", "127.0.0.1:7001": "cache:7001", "fd00::1:7001": "[fd00::1]:7001",
	} {
		if got := top.Redirect("cache:7000", target); got != want {
			t.Errorf("a redirection to %s leads to %s, want %s", target, got, want)
		}
	}
}
