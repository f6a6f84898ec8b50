package redis

import (
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	"nines/adapters/host"
	"nines/adapters/server/redis/internal/topology"
	"nines/bench"
	"nines/internal/sleep"
	"nines/results"
	"nines/results/measure/shard"
)

// Open implements [nines/adapters/server.Opener]. It divides the slots evenly, and joins the nodes.
func (s *clusterServer) Open(ctx context.Context, all []host.Place, w *host.World) (bench.Dialer, error) {
	shards := s.Shards(w.Nodes)
	if err := s.form(ctx, shards); err != nil {
		return nil, fmt.Errorf("form the cluster: %w", err)
	}
	if err := sleep.Retry(ctx, refreshInterval, func() error { return s.Ready(ctx) }); err != nil {
		return nil, fmt.Errorf("form the cluster: %w", err)
	}
	s.client.fix(endpointsOf(ctx, all), w.Keys, true)
	return nil, nil
}

// form gives each node its role before it meets the other shards. They would hear of a later change only by gossip,
// which takes up to half the node timeout.
func (s *clusterServer) form(ctx context.Context, shards []results.Shard) error {
	primaries := make(map[int]host.Place)
	for i, at := range s.all {
		index := shard.OfNode(shards, at.Name)
		// A replica sends its primary's epoch. If its own was higher, Valkey can ignore all its messages as stale.
		epoch := len(s.all) - i
		if err := s.node(at).Do(ctx, "cluster", "set-config-epoch", epoch).Err(); err != nil {
			return fmt.Errorf("%s: %w", at.Name, err)
		}
		var err error
		if primary, ok := primaries[index]; ok {
			err = s.replicate(ctx, at, primary)
		} else {
			primaries[index] = at
			first, next := index*topology.Slots/len(shards), (index+1)*topology.Slots/len(shards)
			err = s.node(at).ClusterAddSlotsRange(ctx, first, next-1).Err()
		}
		if err != nil {
			return fmt.Errorf("%s: %w", at.Name, err)
		}
	}
	for i, at := range s.all {
		for _, other := range s.all[:i] {
			if err := s.meet(ctx, at, other); err != nil {
				return fmt.Errorf("%s: %w", at.Name, err)
			}
		}
	}
	return nil
}

func (s *clusterServer) meet(ctx context.Context, at, other host.Place) error {
	ip, port, _ := net.SplitHostPort(other.ClientAt(Port)) // ClientAt returns host:port
	return s.node(at).ClusterMeet(ctx, ip, port).Err()
}

func (s *clusterServer) replicate(ctx context.Context, at, primary host.Place) error {
	id, err := s.node(primary).Do(ctx, "cluster", "myid").Text()
	if err != nil {
		return err
	}
	return sleep.Retry(ctx, refreshInterval, func() error { // the handshake takes a moment, and is abandoned if it takes too long
		err := s.node(at).ClusterReplicate(ctx, id).Err()
		if err != nil {
			return errors.Join(err, s.meet(ctx, at, primary))
		}
		return nil
	})
}

// ReadyInterval returns the pause between two calls of Ready.
func (*clusterServer) ReadyInterval() time.Duration { return 2 * refreshInterval }

// Ready returns nil if the cluster could lose any node: each node serves, has caught up with its primary, and knows
// the role of every other node. A primary votes only for a node that it knows as a replica.
func (s *clusterServer) Ready(ctx context.Context) error {
	var addresses []string
	for _, at := range s.all {
		addresses = append(addresses, at.ClientAt(Port))
	}
	views, errs := s.client.pollAll(ctx, addresses)
	for i, at := range s.all {
		if views[i] == nil {
			return fmt.Errorf("%s does not list the nodes: %w", at.Name, errs[i])
		}
	}
	for i, at := range s.all {
		for j, other := range s.all {
			own := views[j].Self()
			if n, ok := views[i].Find(own.ID); !ok || n.Suspect {
				return fmt.Errorf("%s is not connected to %s", at.Name, other.Name)
			} else if n.Primary != own.Primary {
				return fmt.Errorf("%s does not know the role of %s", at.Name, other.Name)
			}
		}
		if err := s.checkServing(ctx, at); err != nil {
			return fmt.Errorf("%s: %w", at.Name, err)
		}
	}
	return nil
}

func (s *clusterServer) checkServing(ctx context.Context, at host.Place) error {
	ctx, cancel := context.WithTimeout(ctx, nodeTimeout)
	defer cancel()
	pipe := s.node(at).Pipeline()
	state, replication := pipe.ClusterInfo(ctx), pipe.Info(ctx, "replication")
	if _, err := pipe.Exec(ctx); err != nil {
		return err
	}
	info := parseInfo(state.Val() + replication.Val())
	switch {
	case info["cluster_state"] != "ok":
		return fmt.Errorf("cluster_state is %s", info["cluster_state"])
	case info["role"] != master && info["master_link_status"] != "up":
		return fmt.Errorf("master_link_status is %s", info["master_link_status"])
	}
	return nil
}
