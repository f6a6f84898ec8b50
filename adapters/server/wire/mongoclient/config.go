// Package mongoclient accesses MongoDB through its Go driver.
//
// This package is an implementation detail of nines.
package mongoclient

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"go.mongodb.org/mongo-driver/v2/event"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"nines/adapters/existing/connstring"
	"nines/adapters/existing/refusal"
	"nines/adapters/host"
	"nines/adapters/host/endpoints"
	"nines/adapters/server/wire"
	"nines/adapters/server/wire/database"
	"nines/internal/suggest"
)

// Database holds the collection if the user names no database.
const Database = "nines"

// fileOptions are the options of a system file. All but reads are parameters of a connection string.
var fileOptions = []string{"w", "journal", "readConcernLevel", "authSource", "authMechanism", "compressors", "tls", "tlsInsecure", "reads"}

// New returns the client for a system file.
func New(c wire.Config) (wire.Client, error) {
	if c.Existing != nil {
		return Join(c)
	}
	replicaReads, err := database.ParseReads(c.Options["reads"])
	if err != nil {
		return nil, err
	}
	cfg, err := newConfig("", c)
	if err != nil {
		return nil, err
	}
	cfg.cluster = newCluster(nil)
	open := func(at host.Place, dial database.DialFunc, size int) (database.Pool, error) {
		return newPool(cfg, c.Address(at, connstring.MongoDBPort), dial, size), nil
	}
	return &Client{database.NewClient(open, replicaReads), cfg.cluster}, nil
}

// Client is the client of a cluster that nines has started.
type Client struct {
	*database.Client
	database.Sharding
}

// Direct returns at most size connections to one server of a cluster that nines has started.
func Direct(address string, dial database.DialFunc, size int) database.Pool {
	cfg := &config{
		given: options.Client(), database: Database, loginTimeout: new(wire.Config).LoginTimeout(), cluster: newCluster(nil),
	}
	return newPool(cfg, address, dial, size)
}

// variablePrefix starts the names of the environment variables. mongosh has none for credentials.
const variablePrefix = "NINES_MONGODB_"

// Join returns the client of an existing cluster. A node's connection string overrides the environment,
// which overrides c.
func Join(c wire.Config) (*database.Existing, error) {
	get := c.Existing.Getenv
	replicaReads, err := database.ParseReads(c.Options["reads"])
	if err != nil {
		return nil, err
	}
	certificates, err := endpoints.RootedTLS(variablePrefix, get)
	if err != nil {
		return nil, err
	}
	secure := c.Existing.TLS || certificates.RootCAs != nil || certificates.Certificates != nil
	c.User, c.Password = cmp.Or(get(variablePrefix+"USER"), c.User), cmp.Or(get(variablePrefix+"PASSWORD"), c.Password)
	seeds := len(c.Endpoints())
	shared := newCluster(c.Existing)
	var (
		mu      sync.Mutex
		configs = make(map[string]*config) // by connection string, whose parser may read files and query DNS
	)
	configOf := func(at host.Place) (*config, error) {
		mu.Lock()
		defer mu.Unlock()
		if configs[at.ConnString] == nil {
			cfg, err := newConfig(at.ConnString, c)
			if err != nil {
				return nil, err
			}
			if direct := cfg.given.Direct; direct == nil || !*direct {
				cfg.seeds = seeds
			}
			if secure || cfg.tls != nil {
				cfg.addTLS(certificates)
			}
			cfg.maxIdle = database.MaxIdle
			cfg.cluster = shared
			configs[at.ConnString] = cfg
		}
		return configs[at.ConnString], nil
	}
	tlsOf := func(at host.Place) *tls.Config {
		if cfg, err := configOf(at); err == nil {
			return cfg.tls
		}
		return nil
	}
	return database.NewExisting(func(at host.Place, dial database.DialFunc, size int) (database.Pool, error) {
		cfg, err := configOf(at)
		if err != nil {
			return nil, err
		}
		address := at.Client
		if !strings.HasSuffix(address, ".sock") {
			address = c.Address(at, connstring.MongoDBPort)
		}
		return newPool(cfg, address, dial, size), nil
	}, database.Access{
		ReadOnly: c.Existing.ReadOnly, ReplicaReads: replicaReads, Noun: "collection", TLS: tlsOf, Sharding: shared,
	}), nil
}

// A config is what the pools of a cluster share.
type config struct {
	given        *options.ClientOptions
	auth         *options.Credential
	tls          *tls.Config
	database     string
	loginTimeout time.Duration
	maxIdle      time.Duration // 0 for no limit
	cluster      *cluster

	// seeds is the number of endpoints, if an application with this connection string would discover
	// further members. It is compared with the cluster's members until one node passes that check.
	seeds   int
	checked atomic.Bool
}

// readConcerns are the read concern levels that apply to a read outside a transaction.
var readConcerns = []string{"local", "available", "majority", "linearizable", "snapshot"}

// newConfig parses a connection string, which may be empty. c supplies what the string lacks.
func newConfig(text string, c wire.Config) (*config, error) {
	params := make(url.Values)
	for _, name := range slices.Sorted(maps.Keys(c.Options)) {
		if !slices.Contains(fileOptions, name) {
			return nil, suggest.Unknown("option", name, fileOptions)
		}
		if name != "reads" && c.Options[name] != "" {
			params.Set(name, c.Options[name])
		}
	}
	text, own, _ := strings.Cut(cmp.Or(text, "mongodb://node/?directConnection=true"), "?")
	if c.User != "" && !strings.Contains(text, "@") {
		text = strings.Replace(text, "://", "://"+url.User(c.User).String()+"@", 1)
	}
	parsed, err := connstring.ParseMongoDB(text + "?" + strings.Trim(params.Encode()+"&"+own, "&")) // the last of a parameter's values counts
	if err != nil {
		return nil, err
	}
	o := parsed.Options
	if o.LoadBalanced != nil && *o.LoadBalanced {
		return nil, errors.New("loadBalanced=true is not supported: list the mongos routers instead")
	}
	if o.WriteConcern != nil && !o.WriteConcern.Acknowledged() {
		return nil, errors.New("with w=0 the server acknowledges no write, so there is nothing to measure: want w=1 or more")
	}
	if o.ReadConcern != nil && !slices.Contains(readConcerns, o.ReadConcern.Level) {
		return nil, suggest.Unknown("read concern", o.ReadConcern.Level, readConcerns)
	}
	cfg := &config{given: o, auth: o.Auth, tls: o.TLSConfig, loginTimeout: c.LoginTimeout(), database: cmp.Or(parsed.Database, c.Database, Database)}
	if slices.Contains([]string{"admin", "local", "config"}, cfg.database) { // a system database in the URL only says where the user is defined
		cfg.database = Database
	}
	if cfg.auth != nil {
		cfg.auth.Password, cfg.auth.PasswordSet = c.Password, c.Password != ""
	}
	return cfg, nil
}

// addTLS turns TLS on, with the certificates that the connection string does not name.
func (c *config) addTLS(certificates *tls.Config) {
	if c.tls == nil {
		c.tls = certificates
		return
	}
	c.tls.RootCAs = cmp.Or(c.tls.RootCAs, certificates.RootCAs)
	c.tls.InsecureSkipVerify = c.tls.InsecureSkipVerify || certificates.InsecureSkipVerify
	if c.tls.Certificates == nil {
		c.tls.Certificates = certificates.Certificates
	}
}

// check returns an error if a node does not belong to the cluster that the connection string describes.
func (c *config) check(node event.ServerDescription) error {
	if want := c.given.ReplicaSet; want != nil && *want != node.SetName {
		return fmt.Errorf("the node's replica set is %q, not %q", node.SetName, *want)
	}
	if node.SetName != "" {
		c.cluster.replicated.Store(true)
	} else if node.Kind == standaloneKind && c.cluster.existing && c.cluster.replicated.Load() {
		return errStandalone // before any request of this client, and whatever the user may read
	}
	if c.seeds > 0 && !c.checked.Load() && len(node.Hosts) > c.seeds {
		return refusal.Unsuitable(fmt.Errorf("any of %s can become the primary, and nines connects only to the hosts that you name: "+
			"list them all, or add directConnection=true to watch only this address", strings.Join(node.Hosts, ",")))
	}
	c.checked.Store(true)
	return nil
}
