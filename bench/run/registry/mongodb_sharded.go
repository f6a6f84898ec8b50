package registry

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"nines/adapters/server"
	"nines/adapters/server/mongosharded"
	"nines/chaos"
)

// mongodbShardedServer describes sharded MongoDB. Its settings, its guarantees and the rules for the user's options
// are those of the replica set, which must be among the given servers.
func mongodbShardedServer(servers []System) System {
	set := servers[slices.IndexFunc(servers, func(s System) bool { return s.Name == "mongodb" })]
	file := set.driver.file
	program := *set.Program
	s := System{
		Name:   "mongodb-sharded",
		About:  "Sharded MongoDB with two replicated shards. They are n1-n3 and n4-n6, and n7 runs the config server and mongos",
		Nodes:  mongosharded.Nodes,
		Caps:   serverCaps() | chaos.CanTransfer | chaos.CanPoint,
		Points: []string{mongosharded.Voted},
		Settings: []Setting{
			{Name: "binary", Default: "", About: "Path to the mongod binary or its directory. Defaults to the one on PATH. mongos must be beside it or on PATH"},
		},
		Program: &program,
		driver:  driver{format: set.driver.format, weaken: set.driver.weaken, install: set.Install()},
	}
	for _, setting := range set.Settings {
		if slices.Contains([]string{"write_concern", "read_concern", "election_timeout_ms"}, setting.Name) {
			s.Settings = append(s.Settings, setting)
		}
	}
	s.Prepare = func(settings map[string]string) (Prepared, error) {
		c, err := parseMongoDBSharded(settings)
		if err != nil {
			return Prepared{}, err
		}
		p, err := prepareFile(file, set.Effective(settings))
		g := p.Guarantees
		g.Partitioned = true
		g.Replicated = false
		g.ReportsOutcomes = true
		return Prepared{
			Guarantees: g, Fits: mongosharded.Fits, Shards: mongosharded.Shards,
			Owner:   func(key uint64, _ int) int { return mongosharded.Owner(key) },
			Notices: time.Duration(c.ElectionTimeoutMS) * time.Millisecond,
		}, err
	}
	s.Lacks = func(settings map[string]string) error {
		mongod, err := program.Find(settings["binary"], "")
		if err != nil && settings["binary"] == "" {
			return fmt.Errorf("mongod is not on the PATH: install it (%s), or set binary to its path", s.Install())
		} else if err != nil {
			return err
		}
		if _, err := findMongos(mongod); err != nil {
			return fmt.Errorf("%w: install it (%s)", err, s.Install())
		}
		return nil
	}
	s.driver.launch = func(l Launch) (server.Server, error) {
		c, err := parseMongoDBSharded(l.Settings)
		if err == nil && l.Binary != "" {
			c.Mongod = l.Binary
			c.Mongos, err = findMongos(l.Binary)
		}
		if err != nil {
			return nil, err
		}
		c.Option = file.Rules()["mongod"].Value
		return mongosharded.New(c)
	}
	return s
}

func parseMongoDBSharded(settings map[string]string) (mongosharded.Config, error) {
	c := mongosharded.Config{WriteConcern: settings["write_concern"], ReadConcern: settings["read_concern"]}
	timeout, err := strconv.ParseInt(settings["election_timeout_ms"], 10, 32)
	if err != nil || timeout < 1 {
		return c, fmt.Errorf("election_timeout_ms: %q: want milliseconds, such as 10000", settings["election_timeout_ms"])
	}
	c.ElectionTimeoutMS = int(timeout)
	if !slices.Contains([]string{"majority", "1", "2", "3"}, c.WriteConcern) {
		return c, fmt.Errorf("write_concern: %q: want majority, or 1 to 3 members of a shard", c.WriteConcern)
	}
	return c, nil
}

// findMongos prefers the binary beside mongod, which has the same version.
func findMongos(mongod string) (string, error) {
	for _, name := range []string{filepath.Join(filepath.Dir(mongod), "mongos"), "mongos"} {
		if path, err := exec.LookPath(name); err == nil {
			return filepath.Abs(path)
		}
	}
	return "", fmt.Errorf("mongos is neither beside %s nor on the PATH: %w", mongod, os.ErrNotExist)
}
