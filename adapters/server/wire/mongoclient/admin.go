package mongoclient

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"
	"go.mongodb.org/mongo-driver/v2/mongo/readconcern"
	"go.mongodb.org/mongo-driver/v2/mongo/readpref"

	"nines/adapters/server/wire/database"
)

// run sends a command, which any member may serve.
func run(ctx context.Context, c *mongo.Client, db, name string, value any, fields ...bson.E) *mongo.SingleResult {
	command := append(bson.D{{Key: name, Value: value}}, fields...)
	return c.Database(db).RunCommand(ctx, command, options.RunCmd().SetReadPreference(readpref.PrimaryPreferred()))
}

// Role implements [database.Pool].
func (p *pool) Role(ctx context.Context) (database.Role, error) {
	var hello struct {
		Writable     bool   `bson:"isWritablePrimary"`
		Primary      string `bson:"primary"`
		Message      string `bson:"msg"`
		ConfigServer int    `bson:"configsvr"`
		Set          string `bson:"setName"`
		Topology     struct {
			Process bson.ObjectID `bson:"processId"`
		} `bson:"topologyVersion"`
	}
	var role database.Role
	err := p.with(ctx, func(ctx context.Context, c *mongo.Client) error {
		if err := run(ctx, c, "admin", "hello", 1).Decode(&hello); err != nil {
			return err
		}
		role = database.Role{Writable: hello.Writable, NamesPrimary: true, Primary: hello.Primary}
		isRouter := hello.Message == "isdbgrid"
		if hello.Writable && hello.Set == "" && !isRouter && p.cluster.existing {
			role.ServerID, role.Unelected = hello.Topology.Process.Hex(), true
			if err := p.judgeStandalone(ctx, c, &role); err != nil {
				return err
			}
		}
		return p.cluster.identify(ctx, c, isRouter, hello.ConfigServer != 0)
	})
	return role, err
}

// judgeStandalone corrects the role of a server that runs without a replica set. A member that is restarted in that way
// for maintenance accepts writes, which bypass the oplog, so that it differs from the other members for good. Only the
// stored configuration of its replica set tells it from an ordinary server.
func (p *pool) judgeStandalone(ctx context.Context, c *mongo.Client, role *database.Role) error {
	if p.cluster.readOnly {
		return nil
	}
	member, known := p.cluster.standalones.Load(role.ServerID)
	if p.cluster.replicated.Load() { // a client that was idle during the restart reconnects without [config.check]
		member, known = true, true
	}
	if !known {
		const db, name = "local", "system.replset"
		r, err := p.cluster.rightsOf(ctx, c)
		if err != nil && !isRefusal(err) {
			return err
		}
		if err == nil && !r.onSystemCollection(db, name, "find") {
			if !p.cluster.acceptUnknownRole {
				role.Writable = false
				role.Unknown = database.UnknownRole("grant the user find on local.system.replset, as the role clusterMonitor does")
			}
			return nil
		}
		err = local(c, db, name).FindOne(ctx, bson.M{}).Err()
		if hasCode(err, codeUnauthorized) || err != nil && !errors.Is(err, mongo.ErrNoDocuments) && !isRefusal(err) {
			return err
		}
		member = err == nil
		p.cluster.standalones.Store(role.ServerID, member)
	}
	if member == true {
		role.Writable, role.Why = false, errStandalone.Error()
	}
	return nil
}

var errStandalone = errors.New("it is a member of a replica set that runs as a standalone server")

// Query implements [database.Pool]. The command and its result are Extended JSON. The command runs in the
// database that its field $db names, or else in admin.
func (p *pool) Query(ctx context.Context, query string) (string, error) {
	var command bson.D
	if err := bson.UnmarshalExtJSON([]byte(query), false, &command); err != nil {
		return "", fmt.Errorf(`want a command as JSON, such as {"hello": 1}: %w`, err)
	}
	db := "admin"
	if i := slices.IndexFunc(command, func(e bson.E) bool { return e.Key == "$db" }); i >= 0 {
		db = fmt.Sprint(command[i].Value)
		command = slices.Delete(command, i, i+1)
	}
	var text []byte
	err := p.with(ctx, func(ctx context.Context, c *mongo.Client) error {
		result, err := c.Database(db).RunCommand(ctx, command, options.RunCmd().SetReadPreference(readpref.PrimaryPreferred())).Raw()
		if err == nil {
			text, err = bson.MarshalExtJSON(result, false, false)
		}
		return err
	})
	return string(text), err
}

// local returns a collection whose reads return the node's own latest data.
func local(c *mongo.Client, db, table string) *mongo.Collection {
	return c.Database(db).Collection(table, options.Collection().SetReadConcern(readconcern.Local()))
}

// Tables implements [database.Pool]. It leaves out empty collections, because only its keys show that
// nines created a collection.
func (p *pool) Tables(ctx context.Context) (names []string, err error) {
	err = p.with(ctx, func(ctx context.Context, c *mongo.Client) error {
		if names, err = p.tablesIn(ctx, c, p.database); err != nil || p.cluster.kind() == unsharded {
			return err
		}
		filter := bson.M{"name": bson.M{"$regex": "^" + Database + "($|_)", "$ne": p.database}}
		own, err := c.ListDatabaseNames(ctx, filter, options.ListDatabases().SetAuthorizedDatabases(true))
		for _, db := range own {
			more, err := p.tablesIn(ctx, c, db)
			if err != nil && !hasCode(err, codeUnauthorized) {
				return err
			}
			names = append(names, more...)
		}
		return err
	})
	return names, err
}

// tablesIn lists the tables of one database, and records where they are.
func (p *pool) tablesIn(ctx context.Context, c *mongo.Client, db string) (names []string, err error) {
	all, err := c.Database(db).ListCollectionNames(ctx, bson.M{"type": "collection", "name": bson.M{"$regex": "^nines_"}})
	for _, name := range all {
		if db != p.database && db != Database && db != name { // nines does not use such a database
			continue
		}
		switch err := local(c, db, name).FindOne(ctx, bson.M{}).Err(); {
		case err == nil:
			if p.cluster.homes.LoadOrStore(name, &home{database: db}); p.databaseOf(name) == db {
				names = append(names, name)
			}
		case !errors.Is(err, mongo.ErrNoDocuments):
			return nil, err
		}
	}
	return names, err
}

// Rows implements [database.Pool]. A document of another form is visited with an empty key.
func (p *pool) Rows(ctx context.Context, table string, visit func(string, database.Row) bool) error {
	return p.with(ctx, func(ctx context.Context, c *mongo.Client) error {
		cursor, err := local(c, p.databaseOf(table), table).Find(ctx, bson.M{})
		if err != nil {
			return err
		}
		defer cursor.Close(ctx)
		for cursor.Next(ctx) {
			var d document
			if cursor.Decode(&d) != nil {
				d = document{}
			}
			if !visit(d.Key, database.Row{ID: d.ID, Data: d.Data}) {
				break
			}
		}
		return cursor.Err()
	})
}
