package redis

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	goredis "github.com/redis/go-redis/v9"

	"nines/adapters/host"
)

// NodeReady returns nil once a node has loaded its data.
func (s *Server) NodeReady(ctx context.Context, at host.Place) error {
	return checkLoaded(ctx, s.node(at).server, at)
}

func checkLoaded(ctx context.Context, c *goredis.Client, at host.Place) error {
	text, err := c.Info(ctx, "persistence").Result()
	if err != nil {
		return fmt.Errorf("%s: %w", at.Name, err)
	}
	if parseInfo(text)["loading"] != "0" {
		return errors.New(at.Name + " is loading its data")
	}
	return nil
}

// NodeCaughtUp returns nil if a node is the master that the Sentinels name, or a synchronized replica that each of
// them could promote.
func (s *Server) NodeCaughtUp(ctx context.Context, at host.Place, all []host.Place) error {
	views := s.sentinelViews(ctx, all)
	current, err := agreedMaster(views, all)
	if err != nil {
		return err
	}
	if err := s.checkRole(ctx, at, current); err != nil {
		return err
	}
	for _, v := range views {
		if err := v.checkConnected(at, current); err != nil {
			return err
		}
	}
	return nil
}

// checkRole returns nil if a node has the role that follows from the current master.
func (s *Server) checkRole(ctx context.Context, at, current host.Place) error {
	text, err := s.node(at).server.Info(ctx, "replication").Result()
	if err != nil {
		return fmt.Errorf("%s: %w", at.Name, err)
	}
	switch info := parseInfo(text); {
	case at.Name == current.Name && info["role"] == master:
		return nil
	case at.Name == current.Name:
		return fmt.Errorf("the Sentinels name %s as the master, but it is a replica", at.Name)
	case net.JoinHostPort(info["master_host"], info["master_port"]) != current.ClientAt(Port):
		return fmt.Errorf("%s is not a replica of %s (role:%s)", at.Name, current.Name, info["role"])
	case info["master_sync_in_progress"] != "0":
		return fmt.Errorf("%s is receiving the data of %s", at.Name, current.Name)
	case info["master_link_status"] != "up":
		return fmt.Errorf("%s has master_link_status:%s", at.Name, info["master_link_status"])
	}
	return nil
}

// A sentinelView is what the Sentinel of a node knows of the servers and of the other Sentinels.
type sentinelView struct {
	node                host.Place
	master              instance
	replicas, sentinels []instance
}

// An instance is a Sentinel's record of a server or of another Sentinel.
type instance map[string]string

func (i instance) address() string { return net.JoinHostPort(i["ip"], i["port"]) }

// healthy reports whether the instance is known, connected and not in a failover.
func (i instance) healthy() bool {
	hasFlag := func(flag string) bool { return strings.Contains(i["flags"], flag) }
	return i != nil && !slices.ContainsFunc([]string{"_down", "disconnected", "failover"}, hasFlag)
}

// instanceAt returns the instance with an address, or nil.
func instanceAt(all []instance, address string) instance {
	if i := slices.IndexFunc(all, func(i instance) bool { return i.address() == address }); i >= 0 {
		return all[i]
	}
	return nil
}

// sentinelViews returns the views of the Sentinels that respond. Another fault may hold the others down.
func (s *Server) sentinelViews(ctx context.Context, all []host.Place) (views []sentinelView) {
	for _, at := range all {
		if v, err := s.sentinelView(ctx, at); err == nil {
			views = append(views, v)
		}
	}
	return views
}

func (s *Server) sentinelView(ctx context.Context, at host.Place) (v sentinelView, err error) {
	c := s.node(at).sentinel
	v.node = at
	if v.master, err = c.Master(ctx, Master).Result(); err != nil {
		return v, err
	}
	if v.replicas, err = instances(c.Replicas(ctx, Master)); err != nil {
		return v, err
	}
	v.sentinels, err = instances(c.Sentinels(ctx, Master))
	return v, err
}

func instances(reply *goredis.MapStringStringSliceCmd) (all []instance, err error) {
	for _, fields := range reply.Val() {
		all = append(all, fields)
	}
	return all, reply.Err()
}

// agreedMaster returns the master if all views name the same one, and consider it healthy.
func agreedMaster(views []sentinelView, all []host.Place) (host.Place, error) {
	if len(views) == 0 {
		return host.Place{}, errors.New("no Sentinel responds")
	}
	address := views[0].master.address()
	i := slices.IndexFunc(all, func(p host.Place) bool { return p.ClientAt(Port) == address })
	if i < 0 {
		return host.Place{}, fmt.Errorf("the Sentinel of %s names the unknown master %s", views[0].node.Name, address)
	}
	for _, v := range views {
		switch {
		case v.master.address() != address:
			return host.Place{}, fmt.Errorf("the Sentinels of %s and %s name different masters", views[0].node.Name, v.node.Name)
		case !v.master.healthy():
			return host.Place{}, fmt.Errorf("the Sentinel of %s lists the master %s as %s", v.node.Name, all[i].Name, v.master["flags"])
		}
	}
	return all[i], nil
}

// checkConnected returns nil if the Sentinel could get a node's vote, and could promote the node unless it is the
// current master.
func (v sentinelView) checkConnected(at, current host.Place) error {
	if v.node.Name != at.Name && !instanceAt(v.sentinels, at.ClientAt(SentinelPort)).healthy() {
		return fmt.Errorf("the Sentinel of %s is not connected to the Sentinel of %s", v.node.Name, at.Name)
	}
	replica := instanceAt(v.replicas, at.ClientAt(Port))
	if at.Name != current.Name && (!replica.healthy() || replica["master-link-status"] != "ok") {
		return fmt.Errorf("the Sentinel of %s does not list %s as a healthy replica", v.node.Name, at.Name)
	}
	return nil
}

// Transfer implements [nines/adapters/server.Transferrer] with SENTINEL FAILOVER. Valkey 9 can coordinate
// that with the master, which then accepts no write that its successor lacks.
func (s *Server) Transfer(ctx context.Context, from, _ host.Place) error {
	sentinel := s.node(from).sentinel
	if s.Valkey {
		err := sentinel.Process(ctx, goredis.NewStatusCmd(ctx, "sentinel", "failover", Master, "coordinated"))
		if err == nil || !strings.Contains(strings.ToLower(err.Error()), "wrong number of arguments") {
			return err
		}
	}
	return sentinel.Failover(ctx, Master).Err()
}

// Switchover returns the timeout of a transfer, and true because the Sentinel selects the replica.
func (*Server) Switchover() (timeout time.Duration, choosesSuccessor bool) {
	return 15 * time.Second, true
}
