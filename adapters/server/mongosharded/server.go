package mongosharded

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"nines/adapters/host"
	"nines/adapters/server"
	"nines/adapters/server/wire"
	"nines/adapters/server/wire/database"
	"nines/adapters/server/wire/mongoclient"
	"nines/bench"
	"nines/results/measure/shard"
)

// Server is the adapter of one cluster. It implements [nines/adapters/server.Server].
type Server struct {
	Config
	client *mongoclient.Client
	// connect returns connections to one process.
	connect func(address string, dial database.DialFunc) database.Pool
	formed  atomic.Bool
	armed   atomic.Bool // a fault waits for the failpoint

	// Set by Attach.
	world          *host.World
	shards         *shard.Map
	members        []*member
	doubts         [shardCount]doubts
	routerPlace    host.Place
	router, config admin
}

// A member is a mongod of a shard.
type member struct {
	host.Place
	shard int
	admin
	// local connects from the node's own network, which no network fault separates from it.
	local admin

	primary   atomic.Bool // according to its latest status
	failpoint failpoint
}

// An admin sends commands to one process.
type admin struct{ database.Pool }

// run sends a command as Extended JSON, and decodes the result unless into is nil.
func (a admin) run(ctx context.Context, into any, format string, args ...any) error {
	text, err := a.Query(ctx, fmt.Sprintf(format, args...))
	if err != nil || into == nil {
		return err
	}
	return json.Unmarshal([]byte(text), into)
}

// New returns the adapter of a cluster, without connecting.
func New(c Config) (*Server, error) {
	client, err := mongoclient.New(wire.Config{
		Options: map[string]string{"w": c.WriteConcern, "readConcernLevel": c.ReadConcern},
	})
	if err != nil {
		return nil, err
	}
	return &Server{Config: c, client: client.(*mongoclient.Client), connect: connect}, nil
}

func connect(address string, dial database.DialFunc) database.Pool {
	const connections = 4
	return mongoclient.Direct(address, database.Dialer(dial), connections)
}

// Attach learns the nodes. It is called before any other method.
func (s *Server) Attach(w *host.World) error {
	places := w.Site.Places()
	if err := Fits(len(places)); err != nil {
		return err
	}
	s.world = w
	s.shards = &shard.Map{Shards: Shards(w.Nodes), Owner: Owner, Routed: true}
	for i, at := range places[:routerIndex] {
		address := at.ClientAt(shardPort)
		s.members = append(s.members, &member{
			Place: at, shard: i / shardSize, admin: admin{s.connect(address, nil)}, local: admin{s.connect(address, at.Dial)},
		})
	}
	s.routerPlace = places[routerIndex]
	s.router = admin{s.connect(s.routerPlace.ClientAt(routerPort), nil)}
	s.config = admin{s.connect(s.routerPlace.ClientAt(configPort), nil)}
	return nil
}

// ShardMap implements [shard.Mapper].
func (s *Server) ShardMap() *shard.Map { return s.shards }

// member returns the member on a node, or nil.
func (s *Server) member(node string) *member {
	for _, m := range s.members {
		if m.Name == node {
			return m
		}
	}
	return nil
}

// Dial implements [nines/adapters/server.Server]. Every session uses mongos.
func (s *Server) Dial(ctx context.Context, _ host.Place, _ string, session uint64) (bench.Client, error) {
	return s.client.Dial(ctx, s.routerPlace, "", session)
}

// ScanReplica visits a digest of each document that one member stores.
func (s *Server) ScanReplica(ctx context.Context, at host.Place, _ string, visit func(string, []byte)) error {
	m := s.member(at.Name)
	if m == nil {
		return errors.ErrUnsupported
	}
	return m.Rows(ctx, database.ClientTable, database.Digests("", visit))
}

// Transfer implements [nines/adapters/server.Transferrer].
func (s *Server) Transfer(ctx context.Context, from, _ host.Place) error {
	m := s.member(from.Name)
	if m == nil {
		return fmt.Errorf("node %s is in no shard", from.Name)
	}
	return m.run(ctx, nil, `{"replSetStepDown": 10, "secondaryCatchUpPeriodSecs": 5}`)
}

// Switchover returns the timeout of a leadership transfer. The old primary chooses its successor.
func (*Server) Switchover() (timeout time.Duration, choosesSuccessor bool) {
	return 30 * time.Second, true
}

// Close implements [nines/adapters/server.Server].
func (s *Server) Close() error {
	var all sync.WaitGroup
	for _, m := range s.members {
		all.Go(m.admin.Close)
		all.Go(m.local.Close)
	}
	if s.world != nil {
		all.Go(s.router.Close)
		all.Go(s.config.Close)
	}
	defer all.Wait()
	return s.client.Close()
}

// LogPhrases is as in [server.ClientFuncs].
func (*Server) LogPhrases() server.LogPhrases {
	return server.LogPhrases{TransferBegins: []string{`"msg":"Starting initial sync attempt"`}}
}
