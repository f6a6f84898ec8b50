package mongoclient

import (
	"fmt"
	"testing"

	"go.mongodb.org/mongo-driver/v2/bson"
)

func TestOwnDatabase(t *testing.T) {
	const (
		table     = "nines_abcdefghijkl"
		readWrite = `"find", "insert", "update", "listCollections", "dropCollection"`
		shards    = readWrite + `, "enableSharding"`
		all       = shards + `, "dropDatabase"`
	)
	for _, c := range []struct{ resource, actions, want string }{
		{`{"anyResource": true}`, `"anyAction"`, table},
		{`{"db": "", "collection": ""}`, all, table},
		{`{"db": "", "collection": ""}`, shards, Database}, // it could not remove a new database
		{`{"db": "nines", "collection": ""}`, all, Database},
		{`{"db": "nines", "collection": ""}`, readWrite, ""},
		{`{"db": "shop", "collection": ""}`, all, ""},
		{`{"db": "", "collection": "orders"}`, all, ""},
		{`{"db": "", "system_buckets": ""}`, all, ""},
		{`{"cluster": true}`, all, ""},
	} {
		text := fmt.Sprintf(`{"authenticatedUsers": [{"user": "app"}],
			"authenticatedUserPrivileges": [{"resource": %s, "actions": [%s]}]}`, c.resource, c.actions)
		var r rights
		if err := bson.UnmarshalExtJSON([]byte(text), false, &r); err != nil {
			t.Fatal(err)
		}
		if got := r.ownDatabase(table, "enableSharding"); got != c.want {
			t.Errorf("%s on %s: %q, want %q", c.actions, c.resource, got, c.want)
		}
	}
	if got := new(rights).ownDatabase(table, "enableSharding"); got != table {
		t.Errorf("without authentication: %q, want %q", got, table)
	}
}
