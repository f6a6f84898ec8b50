package mysqlclient

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"net"
	"strings"
	"sync/atomic"
	"time"

	"github.com/go-sql-driver/mysql"

	"nines/adapters/server/internal/connpool"
	"nines/adapters/server/wire/database"
)

// A pool implements [database.Pool].
type pool struct {
	db       *sql.DB // opens and closes the connections, and keeps none
	conns    *connpool.Pool[*conn]
	schema   string // the database of the tables, if the connections select none
	guard    *guard // set for an existing cluster
	node     string
	selected string // the database that the connections select
	products *database.Products
}

// newPool sets up p to connect to an address. It overrides the user's timeouts and error handling,
// because those would change what is measured.
func newPool(base *mysql.Config, address string, dial database.DialFunc, size int, p *pool) (database.Pool, error) {
	cfg := base.Clone()
	cfg.Addr, cfg.Logger = address, new(mysql.NopLogger)
	cfg.ReadTimeout, cfg.WriteTimeout = 0, 0
	cfg.InterpolateParams = true // one round trip per statement, and no prepared statements for a proxy to lose
	cfg.ClientFoundRows, cfg.RejectReadOnly, cfg.AllowAllFiles = true, false, false
	_ = cfg.Apply(mysql.AddParam("autocommit", "1")) // AddParam cannot fail
	if _, err := mysql.NewConnector(cfg); err != nil {
		return nil, err
	}
	p.selected = cfg.DBName
	p.open(connector{cfg, dial}, size)
	return p, nil
}

// open prepares the connections of p. It does not connect yet.
func (p *pool) open(c driver.Connector, size int) {
	p.db = sql.OpenDB(c)
	p.db.SetMaxIdleConns(0)
	var maxIdle time.Duration
	if p.guard != nil { // the application of an existing cluster needs its share of max_connections
		maxIdle = database.MaxIdle
	}
	p.conns = connpool.New(connpool.Config[*conn]{
		Size: size, MaxIdle: maxIdle, Usable: usable,
		Open: func(ctx context.Context) (*conn, error) {
			c, err := p.db.Conn(ctx)
			return &conn{Conn: c}, err
		},
		Close: func(c *conn) { _ = c.Close() }, // an error means that it was already broken
	})
}

// usable makes the check with which [sql.DB] reuses a connection. It sends nothing.
func usable(c *conn) bool {
	return c.Raw(func(conn any) error { return conn.(driver.SessionResetter).ResetSession(context.Background()) }) == nil
}

// A connector opens the connections of a pool.
type connector struct {
	cfg  *mysql.Config
	dial database.DialFunc
}

func (connector) Driver() driver.Driver { return mysql.MySQLDriver{} }

// Connect logs in. A login that is abandoned ends with a TCP reset, so that a server that was hung discards
// it from its backlog. The server counts a closed one toward max_connect_errors, and then blocks this host.
func (c connector) Connect(ctx context.Context) (driver.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, c.cfg.Timeout)
	defer cancel()
	var socket *net.TCPConn
	cfg, logged := c.cfg.Clone(), new(lastError)
	cfg.Logger = logged
	cfg.DialFunc = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := c.dial(ctx, network, address)
		if socket, _ = conn.(*net.TCPConn); socket != nil {
			_ = socket.SetLinger(0) // makes Close send a TCP reset; best effort
		}
		return conn, err
	}
	login, err := mysql.NewConnector(cfg)
	if err != nil {
		return nil, err
	}
	conn, err := login.Connect(ctx)
	if err == nil && socket != nil {
		_ = socket.SetLinger(-1)
	}
	if cause := logged.Load(); cause != nil && errors.Is(err, mysql.ErrInvalidConn) && strings.Contains((*cause).Error(), "tls: ") {
		err = *cause
	}
	return conn, err
}

// lastError is a [mysql.Logger] that prints nothing. It keeps the latest error, because the library logs
// a TLS alert and then returns only [mysql.ErrInvalidConn].
type lastError struct{ atomic.Pointer[error] }

func (l *lastError) Print(values ...any) {
	for _, v := range values {
		if err, ok := v.(error); ok {
			l.Store(&err)
		}
	}
}

// with invokes the callback with one connection, because [sql.DB] may retry a statement and [sql.Conn]
// never does.
func (p *pool) with(ctx context.Context, use func(*conn) error) error {
	c, err := p.conns.Acquire(ctx)
	if err != nil {
		return database.Rejected(explain(err))
	}
	defer p.conns.Release(c)
	return explain(use(c))
}

// Role implements [database.Pool].
func (p *pool) Role(ctx context.Context) (role database.Role, err error) {
	_, known := p.products.Known(p.node)
	ask := func(c *conn) error {
		role, err = p.roleOf(ctx, c)
		return err
	}
	if known {
		err = p.with(ctx, ask)
		return role, err
	}
	if err := p.with(ctx, func(*conn) error { return nil }); err != nil { // only a node that responds can be inspected
		return role, err
	}
	if _, err = p.products.Inspect(ctx, p.node, p); err == nil {
		err = p.with(ctx, ask)
	}
	return role, err
}

// roleOf returns the role of the server of a connection.
func (p *pool) roleOf(ctx context.Context, c *conn) (database.Role, error) {
	product, _ := p.products.Known(p.node)
	if p.guard != nil && !product.Peer {
		return p.guard.role(ctx, c)
	}
	role, err := queryRole(ctx, c)
	if p.guard != nil {
		role.Peer, role.ServerID = true, ""
	}
	return role, err
}

// queryRole asks whether a server is writable.
func queryRole(ctx context.Context, c *conn) (role database.Role, err error) {
	var flags readOnlyFlags
	err = c.QueryRowContext(ctx, "select "+readOnlyColumns+", concat(@@server_id, ' ', @@hostname, ':', @@port)").Scan(&flags.server, &flags.engine, &role.ServerID)
	role.Writable = flags.writable()
	return role, err
}

// readOnlyColumns selects the [readOnlyFlags]. Aurora's readers set only innodb_read_only. TiDB has both
// variables and server_id, without any effect (pkg/sessionctx/variable/noop.go in pingcap/tidb).
const readOnlyColumns = "@@read_only, @@innodb_read_only"

type readOnlyFlags struct{ server, engine string }

func (f readOnlyFlags) writable() bool { return isOff(f.server) && isOff(f.engine) }

func isOff(value string) bool { return value == "0" || value == "OFF" }

// Query implements [database.Pool]. The result has one line per row, with tabs between the columns.
func (p *pool) Query(ctx context.Context, query string) (string, error) {
	var lines []string
	err := p.eachRow(ctx, query, func(columns []sql.RawBytes) bool {
		texts := make([]string, len(columns))
		for i, column := range columns {
			texts[i] = string(column)
		}
		lines = append(lines, strings.Join(texts, "\t"))
		return true
	})
	return strings.Join(lines, "\n"), err
}

// eachRow visits the rows of a query's result until visit returns false.
func (p *pool) eachRow(ctx context.Context, query string, visit func([]sql.RawBytes) bool) error {
	return p.with(ctx, func(c *conn) error {
		return c.eachRow(ctx, query, func(_ []string, row []sql.RawBytes) bool { return visit(row) })
	})
}

// eachRow is [pool.eachRow] for one connection. It also passes the names of the columns.
func (c *conn) eachRow(ctx context.Context, query string, visit func(names []string, row []sql.RawBytes) bool) error {
	rows, err := c.QueryContext(ctx, query)
	if err != nil {
		return err
	}
	defer rows.Close()
	names, err := rows.Columns()
	columns, into := make([]sql.RawBytes, len(names)), make([]any, len(names))
	for i := range columns {
		into[i] = &columns[i]
	}
	for err == nil && rows.Next() {
		if err = rows.Scan(into...); err == nil && !visit(names, columns) {
			return nil
		}
	}
	return errors.Join(err, rows.Err())
}

// Close implements [database.Pool].
func (p *pool) Close() {
	p.conns.Close()
	_ = p.db.Close() // an error means that a connection was already broken
}
