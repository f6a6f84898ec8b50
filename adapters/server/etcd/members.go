package etcd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"nines/adapters/host"
)

// The replacement of a member follows https://etcd.io/docs/v3.5/op-guide/runtime-configuration/.

// maintenanceTimeout limits each request of a membership change or health check. etcd itself waits 7 s for a
// proposal that was lost with its leader.
const maintenanceTimeout = 2 * time.Second

// RemoveMember removes a node from the cluster, unless it is no member.
func (s *Server) RemoveMember(ctx context.Context, at host.Place, all []host.Place) error {
	return s.changeMember(ctx, at, all, func(ctx context.Context, c *clientv3.Client, m *pb.Member) error {
		if m == nil {
			return nil
		}
		_, err := c.MemberRemove(ctx, m.ID)
		return err
	})
}

// AddMember adds a node to the cluster, unless it is a member. It returns the processes with which the node joins.
func (s *Server) AddMember(ctx context.Context, at host.Place, all []host.Place, usual []host.Process) ([]host.Process, error) {
	err := s.changeMember(ctx, at, all, func(ctx context.Context, c *clientv3.Client, m *pb.Member) error {
		if m != nil {
			return nil
		}
		add := c.MemberAddAsLearner
		if s.JoinAsVoter {
			add = c.MemberAdd
		}
		_, err := add(ctx, []string{s.scheme() + at.PeerAt(PeerPort)})
		return err
	})
	if err != nil {
		return nil, err
	}
	for _, peer := range otherPlaces(at, all) { // the node exits if the peer that it contacts first does not know it yet
		_, _, _ = s.members(ctx, peer) // the node skips a peer that does not respond
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.DeleteFunc(s.names, func(_ uint64, name string) bool { return name == at.Name }) // the node has a new member ID
	delete(s.memberAt, at.Name)
	return joinExisting(usual), nil
}

// PromoteMember makes a node a voting member, unless it is one.
func (s *Server) PromoteMember(ctx context.Context, at host.Place, all []host.Place) error {
	return s.changeMember(ctx, at, all, func(ctx context.Context, c *clientv3.Client, m *pb.Member) error {
		if m == nil {
			return errors.New(at.Name + " is not a member")
		}
		if !m.IsLearner {
			return nil
		}
		_, err := c.MemberPromote(ctx, m.ID)
		return err
	})
}

// changeMember calls change with a client of another node that has a quorum, and with the member at the given
// place, or nil if there is none.
func (s *Server) changeMember(ctx context.Context, at host.Place, all []host.Place, change func(context.Context, *clientv3.Client, *pb.Member) error) error {
	var first error
	for _, peer := range otherPlaces(at, all) {
		c, members, err := s.members(ctx, peer)
		if err != nil {
			first = cmp.Or(first, fmt.Errorf("list the members through %s: %w", peer.Name, err))
			continue
		}
		ctx, cancel := context.WithTimeout(ctx, maintenanceTimeout)
		err = change(ctx, c, memberAt(at, members))
		cancel()
		return err
	}
	return first
}

// members returns the client of a node, and the members once that node has applied all committed changes.
func (s *Server) members(ctx context.Context, at host.Place) (*clientv3.Client, []*pb.Member, error) {
	ctx, cancel := context.WithTimeout(ctx, maintenanceTimeout)
	defer cancel()
	c, err := s.client(at)
	if err != nil {
		return nil, nil, err
	}
	if _, err := c.Get(ctx, "health"); err != nil { // before etcd 3.5, the list itself is not linearizable
		return nil, nil, err
	}
	list, err := c.MemberList(ctx)
	if err != nil {
		return nil, nil, err
	}
	return c, list.Members, nil
}

// memberAt finds a member by its peer address, because a member that has not started has no name.
func memberAt(at host.Place, members []*pb.Member) *pb.Member {
	for _, m := range members {
		for _, peer := range m.PeerURLs {
			if u, err := url.Parse(peer); err == nil && u.Host == at.PeerAt(PeerPort) {
				return m
			}
		}
	}
	return nil
}

func otherPlaces(at host.Place, all []host.Place) []host.Place {
	return slices.DeleteFunc(slices.Clone(all), func(p host.Place) bool { return p.Name == at.Name })
}

// joinExisting makes the etcd among the processes join the running cluster instead of founding one.
func joinExisting(processes []host.Process) []host.Process {
	processes = slices.Clone(processes)
	for i, p := range processes {
		if flag := slices.Index(p.Argv, "--initial-cluster-state"); flag >= 0 {
			processes[i].Argv = slices.Clone(p.Argv)
			processes[i].Argv[flag+1] = "existing"
		}
	}
	return processes
}

// Transfer implements [server.Transferrer].
func (s *Server) Transfer(ctx context.Context, from, to host.Place) error {
	c, err := s.client(from)
	if err != nil {
		return err
	}
	s.mu.Lock()
	var id uint64
	for member, name := range s.names {
		if name == to.Name {
			id = member
		}
	}
	s.mu.Unlock()
	if id == 0 {
		return fmt.Errorf("the member ID of node %s is not known yet", to.Name)
	}
	_, err = c.MoveLeader(ctx, id)
	return err
}
