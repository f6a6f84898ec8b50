package zookeeper_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"nines/adapters/host"
	"nines/adapters/server"
	"nines/adapters/server/zookeeper"
	"nines/bench"
	"nines/testbed/support/livetest"
	"nines/testbed/support/nodetest"
)

// dump returns all znodes below path with their data.
func dump(t *testing.T, c *zk.Conn, path string) string {
	t.Helper()
	names, stat, err := c.Children(path)
	if err != nil {
		t.Fatal(err)
	}
	data, _, err := c.Get(path)
	if err != nil {
		t.Fatal(err)
	}
	slices.Sort(names)
	out := fmt.Sprintf("%s %x %d\n", path, data, stat.Version)
	for _, n := range names {
		out += dump(t, c, strings.TrimSuffix(path, "/")+"/"+n)
	}
	return out
}

// testExistingCluster checks that an existing ZooKeeper serves the clients of every node and accepts a
// password, and that its data is unchanged afterwards.
func testExistingCluster(t *testing.T, places host.Site, theirs *server.Cluster) {
	site := nodetest.There(t, places, zookeeper.Port)
	c, _, err := zk.Connect([]string{site.Places()[0].Client}, config.Session, zk.WithLogInfo(false))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	livetest.Await(t, "a session", func() error {
		_, _, err := c.Exists("/")
		return err
	})
	if _, err := c.Create("/nines", []byte("theirs"), 0, zk.WorldACL(zk.PermAll)); err != nil {
		t.Fatal(err)
	}
	before := dump(t, c, "/")

	s := zookeeper.New(config)
	s.Access.Auth = "somebody:secret"
	joined, err := server.Join(s, 50*time.Millisecond)(host.World{Nodes: site.Names(), Site: site, Keys: "nines/test/"})
	if err != nil {
		t.Fatal(err)
	}
	livetest.AwaitSameLeader(t, joined.(bench.Inspector), theirs, site.Names())
	nodetest.Registers(t, site.Names(), withBarrierAtLeader(t, theirs, livetest.Definite(t, livetest.Once(t, joined))))
	if !strings.Contains(dump(t, c, "/"), "/nines-test/") {
		t.Error("no key was written, so the cleanup check would prove nothing")
	}
	if err := joined.Close(); err != nil {
		t.Error(err)
	}
	// Unlike a sync, a transaction is ordered after the cleanup even at the leader. This one changes nothing.
	if _, err := c.Multi(&zk.CheckVersionRequest{Path: "/", Version: -1}); err != nil {
		t.Fatal(err)
	}
	if after := dump(t, c, "/"); after != before {
		t.Errorf("before:\n%s\nafter:\n%s", before, after)
	}
}
