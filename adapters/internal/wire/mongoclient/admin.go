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

	"nines/adapters/internal/wire/database"
)

// Role implements [database.Pool].
func (p *pool) Role(ctx context.Context) (database.Role, error) {
	var hello struct {
		Writable bool   `bson:"isWritablePrimary"`
		Primary  string `bson:"primary"`
	}
	err := p.with(ctx, func(ctx context.Context, c *mongo.Client) error {
		return c.Database("admin").RunCommand(ctx, bson.D{{Key: "hello", Value: 1}}).Decode(&hello)
	})
	return database.Role{Writable: hello.Writable, NamesPrimary: true, Primary: hello.Primary}, err
}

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

// Create implements [database.Pool].
func (p *pool) Create(ctx context.Context, table string) error {
	return p.with(ctx, func(ctx context.Context, c *mongo.Client) error {
		if err := c.Database(p.database).CreateCollection(ctx, table); !hasCode(err, codeNamespaceExists) {
			return classify(err)
		}
		return nil
	})
}

// Drop implements [database.Pool].
func (p *pool) Drop(ctx context.Context, table string) error {
	return p.with(ctx, func(ctx context.Context, c *mongo.Client) error {
		return c.Database(p.database).Collection(table).Drop(ctx)
	})
}

// local returns a collection whose reads return the node's own latest data.
func (p *pool) local(c *mongo.Client, table string) *mongo.Collection {
	return c.Database(p.database).Collection(table, options.Collection().SetReadConcern(readconcern.Local()))
}

// Tables implements [database.Pool]. It leaves out empty collections, because only its keys show that
// nines created a collection.
func (p *pool) Tables(ctx context.Context) (names []string, err error) {
	err = p.with(ctx, func(ctx context.Context, c *mongo.Client) error {
		all, err := c.Database(p.database).ListCollectionNames(ctx, bson.M{"type": "collection", "name": bson.M{"$regex": "^nines_"}})
		for _, name := range all {
			switch err := p.local(c, name).FindOne(ctx, bson.M{}).Err(); {
			case err == nil:
				names = append(names, name)
			case !errors.Is(err, mongo.ErrNoDocuments):
				return err
			}
		}
		return err
	})
	return names, err
}

// Rows implements [database.Pool]. A document of another form is visited with an empty key.
func (p *pool) Rows(ctx context.Context, table string, visit func(string, database.Row) bool) error {
	return p.with(ctx, func(ctx context.Context, c *mongo.Client) error {
		cursor, err := p.local(c, table).Find(ctx, bson.M{})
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
