package mongoclient

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"
	"go.mongodb.org/mongo-driver/v2/mongo/readconcern"
	"go.mongodb.org/mongo-driver/v2/mongo/readpref"

	"nines/adapters/server/wire/database"
	"nines/bench"
)

// A document holds one key.
type document struct {
	Key  string `bson:"_id"`
	ID   int64  `bson:"id"`
	Data []byte `bson:"data"`
}

// Do implements [database.Pool].
func (p *pool) Do(ctx context.Context, t database.Table, op *bench.Op) (r bench.Reply, err error) {
	err = p.with(ctx, func(ctx context.Context, client *mongo.Client) error {
		o := options.Collection()
		if !t.ReplicaReads {
			o.SetReadPreference(readpref.Primary())
		}
		h, err := p.homeOf(ctx, client, t.Name)
		if err != nil {
			return database.Rejected(err)
		}
		c := collection{client.Database(h.database).Collection(t.Name, o), t}
		var row database.Row
		switch op.Kind {
		case bench.Read:
			row, err = c.Get(ctx, op.Key)
		case bench.Write:
			err = c.Put(ctx, op.Key, database.Value(op.Arg, op.Size))
		case bench.CAS:
			row, err = c.compareAndSwap(ctx, op)
		default:
			r, err = p.transact(ctx, c, op)
		}
		r.Value = row.ValueID()
		if p.cluster.kind() == router {
			return classifyRouted(err)
		}
		return classify(err)
	})
	return r, err
}

// A collection runs commands on the documents of a table. It implements [database.Tx].
type collection struct {
	docs *mongo.Collection
	database.Table
}

func (c collection) filter(key uint64) bson.M { return bson.M{"_id": c.Key(key)} }

func decode(result *mongo.SingleResult) (database.Row, error) {
	var d document
	if err := result.Decode(&d); err != nil && !errors.Is(err, mongo.ErrNoDocuments) {
		return database.Row{}, err
	}
	return database.Row{ID: d.ID, Data: d.Data}, nil
}

func (c collection) Get(ctx context.Context, key uint64) (database.Row, error) {
	return decode(c.docs.FindOne(ctx, c.filter(key)))
}

// GetForUpdate needs no lock, because the later write conflicts with any write since the snapshot.
func (c collection) GetForUpdate(ctx context.Context, key uint64) (database.Row, error) {
	return c.Get(ctx, key)
}

func (c collection) Put(ctx context.Context, key uint64, r database.Row) error {
	_, err := c.docs.ReplaceOne(ctx, c.filter(key), document{c.Key(key), r.ID, r.Data}, options.Replace().SetUpsert(true))
	return err
}

func (c collection) Scan(ctx context.Context, from, limit uint64) (ids []uint64, err error) {
	filter := bson.M{"_id": bson.M{"$gte": c.Key(from), "$lte": c.Key(math.MaxUint64)}, "id": bson.M{"$ne": 0}}
	cursor, err := c.docs.Find(ctx, filter, options.Find().SetSort(bson.M{"_id": 1}).SetLimit(int64(limit)))
	if err != nil {
		return nil, err
	}
	var found []document
	err = cursor.All(ctx, &found)
	for _, d := range found {
		ids = append(ids, database.Row{ID: d.ID, Data: d.Data}.ValueID())
	}
	return ids, err
}

// compareAndSwap returns the row that it compared. It changes the field "compared" even if the values differ,
// because a deposed primary can acknowledge an update that changes nothing, at any write concern.
func (c collection) compareAndSwap(ctx context.Context, op *bench.Op) (database.Row, error) {
	next, current := database.Value(op.Arg, op.Size), bson.M{"$ifNull": bson.A{"$id", int64(bench.IdleValue)}}
	matches := bson.M{"$eq": bson.A{current, int64(op.Expect)}}
	update := bson.A{bson.M{"$set": bson.M{
		"id":       bson.M{"$cond": bson.A{matches, next.ID, current}},
		"data":     bson.M{"$cond": bson.A{matches, next.Data, "$data"}},
		"compared": next.ID,
	}}}
	return decode(c.docs.FindOneAndUpdate(ctx, c.filter(op.Key), update, options.FindOneAndUpdate().SetUpsert(true)))
}

// transact runs a transaction with snapshot reads.
func (p *pool) transact(ctx context.Context, c collection, op *bench.Op) (r bench.Reply, err error) {
	session, err := c.docs.Database().Client().StartSession()
	if err != nil {
		return r, database.Rejected(err)
	}
	defer p.endSession(ctx, session)
	err = session.StartTransaction(options.Transaction().
		SetReadConcern(readconcern.Snapshot()).SetWriteConcern(p.given.WriteConcern).SetReadPreference(readpref.Primary()))
	if err == nil {
		r, err = database.Transact(mongo.NewSessionContext(ctx, session), c, op)
	}
	if err != nil {
		err = database.Rejected(err)
	} else if err = session.CommitTransaction(ctx); err != nil && !commitFailed(err) {
		// The driver retries a commit after a write concern error. A refused retry says nothing about the
		// first attempt, so the outcome is unknown.
		return bench.Reply{}, errors.New(cmp.Or(context.Cause(ctx), err).Error())
	}
	if hasCode(err, codeWriteConflict, codeNoSuchTransaction) {
		err = fmt.Errorf("%w: %w", err, bench.ErrAborted)
	}
	return r, err
}

// endSession aborts the session's transaction if it is still open. It does so even after a client timeout,
// because the server would otherwise keep the transaction's keys locked for a minute.
func (p *pool) endSession(ctx context.Context, session *mongo.Session) {
	if ctx.Err() == nil {
		session.EndSession(ctx)
		return
	}
	p.background(disconnectTimeout, func(ctx context.Context) {
		ctx, cancel := context.WithCancelCause(ctx)
		defer cancel(nil)
		session.EndSession(context.WithValue(ctx, requestKey{}, &request{cancel: cancel}))
	})
}
