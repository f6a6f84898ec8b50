package mysqlclient

import (
	"context"
	"database/sql/driver"
	"errors"
	"io"
	"strings"
	"testing"

	"nines/adapters/existing/refusal"
	"nines/adapters/server/wire"
	"nines/adapters/server/wire/database"
)

// answers maps a word of a statement to its result, in the format of [pool.Query].
type answers = map[string]string

// A mockServer is a database/sql driver that fails the test at any statement without an answer.
type mockServer struct {
	driver.Conn
	driver.Connector
	t       *testing.T
	answers answers
}

func (s mockServer) Connect(context.Context) (driver.Conn, error) { return s, nil }

func (mockServer) Close() error { return nil }

func (s mockServer) QueryContext(_ context.Context, statement string, _ []driver.NamedValue) (driver.Rows, error) {
	for word, answer := range s.answers {
		if strings.Contains(statement, word) {
			return &mockRows{strings.Split(answer, "\n")}, nil
		}
	}
	s.t.Errorf("%v: unexpected statement %q", s.answers, statement)
	return nil, errors.ErrUnsupported
}

func (s mockServer) ExecContext(ctx context.Context, statement string, _ []driver.NamedValue) (driver.Result, error) {
	_, err := s.QueryContext(ctx, statement, nil)
	return driver.ResultNoRows, err
}

type mockRows struct{ lines []string }

func (r *mockRows) Columns() []string { return strings.Split(r.lines[0], "\t") }

func (*mockRows) Close() error { return nil }

func (r *mockRows) Next(into []driver.Value) error {
	if len(r.lines) == 0 {
		return io.EOF
	}
	for i, value := range r.Columns() {
		into[i] = value
	}
	r.lines = r.lines[1:]
	return nil
}

func (mockServer) ResetSession(context.Context) error { return nil }

func mockPool(t *testing.T, a answers) *pool {
	a["@@read_only"] = "0\t0\t0 host:4000" // every tidb-server, and the primary of every Vitess shard, has its own address
	p := &pool{guard: newGuard(new(wire.Existing)), products: &database.Products{Detect: detectProduct}}
	p.open(mockServer{t: t, answers: a}, 1)
	t.Cleanup(p.Close)
	return p
}

const shardedUsers = "shop/0\nusers/-80\nusers/80-"

// The sources of the answers are cited in product.go.
func TestRoleOfEachProduct(t *testing.T) {
	for _, c := range []struct {
		answers answers
		peer    bool
		partial string
	}{
		{answers{"version()": "8.0.36", "global variables": "gtid_mode\tON", "grants": "GRANT USAGE", "gtid_executed": "0\t"}, false, ""},
		{answers{"version()": "10.11.7-MariaDB-log", "global variables": "version\t10.11.7-MariaDB", "grants": "GRANT USAGE", "Slaves_running": "Slaves_running\t0"}, false, ""},
		{answers{"version()": "8.0.11-TiDB-v8.5.1", "tikv_store_status": "3"}, true, "TiDB"},
		{answers{"version()": "8.0.11-TiDB-v8.5.1", "tikv_store_status": "1"}, true, ""},
		{answers{"version()": "8.0.36\tTiDB Server (Apache License 2.0) Community Edition", "tikv_store_status": "3"}, true, "TiDB"},
		{answers{"version()": "8.0.30-Vitess", "vitess_shards": "shop/0\nusers/-"}, true, ""},
		{answers{"version()": "8.0.30-Vitess", "vitess_shards": shardedUsers}, true, "users"},
	} {
		p := mockPool(t, c.answers)
		role, err := p.Role(t.Context())
		if err != nil || !role.Writable || role.Peer != c.peer || (role.ServerID == "") != c.peer {
			t.Errorf("%v: %+v (%v), want peer %t", c.answers, role, err, c.peer)
		}
		if m := p.products.ShardMap(); (m == nil) != (c.partial == "") || m != nil && !strings.Contains(m.PartialView, c.partial) {
			t.Errorf("%v: the map %+v, want a partial view with %q", c.answers, m, c.partial)
		}
	}
}

func TestNoTableIsCreatedInAShardedKeyspace(t *testing.T) {
	for keyspace, want := range map[string]error{"shop": nil, "users": refusal.ErrUnsuitable, "users@primary": refusal.ErrUnsuitable} {
		a := answers{"version()": "8.0.30-Vitess", "vitess_shards": shardedUsers}
		if want == nil {
			a["create table"] = ""
		}
		p := mockPool(t, a)
		p.selected = keyspace
		if err := p.Create(t.Context(), "t"); !errors.Is(err, want) {
			t.Errorf("%s: %v, want %v", keyspace, err, want)
		}
	}
}
