package mongoclient

import (
	"testing"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"
	"go.mongodb.org/mongo-driver/v2/x/mongo/driver/drivertest"
	"go.mongodb.org/mongo-driver/v2/x/mongo/driver/xoptions"

	"nines/adapters/server/wire"
)

// replying returns a client whose commands get these replies, in JSON.
func replying(t *testing.T, replies ...string) *mongo.Client {
	t.Helper()
	server := drivertest.NewMockDeployment()
	for _, text := range replies {
		var reply bson.D
		if err := bson.UnmarshalExtJSON([]byte(text), false, &reply); err != nil {
			t.Fatal(err)
		}
		server.AddResponses(reply)
	}
	o := options.Client()
	if err := xoptions.SetInternalClientOptions(o, "deployment", server); err != nil {
		t.Fatal(err)
	}
	c, err := mongo.Connect(o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Disconnect(t.Context()) })
	return c
}

func TestOneShardIsNoPartialView(t *testing.T) {
	const member = `{"ok": 1, "shardName": "a"}`
	for name, c := range map[string]struct {
		router, partial bool
		replies         []string
	}{
		"router of one": {true, false, []string{`{"ok": 1, "raw": {"a/h:1": {}}}`}},
		"router of two": {true, true, []string{`{"ok": 1, "raw": {"a/h:1": {}, "b/h:2": {}}}`}},
		"refused":       {true, true, []string{`{"ok": 0, "code": 13}`}},
		"member of one": {false, false, []string{member, `{"ok": 1, "map": {"a": "a/h:1", "config": "c/h:3"}}`}},
		"member of two": {false, true, []string{member, `{"ok": 1, "map": {"a": "a/h:1", "b": "b/h:2"}}`}},
	} {
		s := newCluster(&wire.Existing{ReadOnly: true})
		s.rights.Store(new(rights))
		err := s.identify(t.Context(), replying(t, c.replies...), c.router, false)
		if m := s.ShardMap(); err != nil || (m != nil && m.PartialView != "") != c.partial {
			t.Errorf("%s: the map is %+v (%v), want a partial view: %t", name, m, err, c.partial)
		}
	}
}
