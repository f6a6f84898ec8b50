package hashiraft

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"nines/adapters/replica"
)

// serverID returns a member's Raft server ID. Its address is the node name.
func serverID(m replica.Member) raft.ServerID { return raft.ServerID(m.String()) }

// memberOf is the inverse of serverID.
func memberOf(s raft.Server) replica.Member {
	m := replica.Member{Node: string(s.Address)}
	if number, ok := strings.CutPrefix(string(s.ID), m.Node+"#"); ok {
		if n, err := strconv.ParseUint(number, 10, 64); err == nil {
			m.Life = n - 1
		}
	}
	return m
}

// initialConfiguration returns the configuration that the cluster is bootstrapped with.
func (n *node) initialConfiguration() raft.Configuration {
	var c raft.Configuration
	for _, m := range n.env.Members {
		c.Servers = append(c.Servers, raft.Server{ID: raft.ServerID(m), Address: raft.ServerAddress(m)})
	}
	return c
}

// configuration returns the latest configuration in the log, which the library uses even before it is
// committed.
func (n *node) configuration() raft.Configuration { return n.raft.GetConfiguration().Configuration() }

// Reconfigure implements [replica.Reconfigurer]. The library changes one member at a time (Ongaro's
// thesis, section 4.1). Removals must come first, because two members cannot share an address. A leader
// that removes itself cannot finish the change, so the caller continues with the next leader.
//
// It polls instead of waiting on the library's futures, some of which never resolve after a shutdown.
func (n *node) Reconfigure(ctx context.Context, c replica.Change) ([]replica.Member, error) {
	poll := time.NewTicker(catchUpPoll)
	defer poll.Stop()
	var (
		asked raft.ServerID // the member of the last requested change
		again time.Time     // when to repeat the last requested change
	)
	for {
		members := n.fsm.voters()
		m, add := c.Next(members)
		switch id := serverID(m); {
		case c.Done(members):
			return members, nil
		case n.proposals.leads() == nil && asked != "":
			return nil, replica.ErrLost
		case n.proposals.leads() == nil:
			return nil, n.notLeader()
		case id != asked || !time.Now().Before(again):
			n.changeMember(id, m.Node, add)
			asked, again = id, time.Now().Add(n.env.Timing.Election)
		}
		select {
		case <-poll.C:
		case <-ctx.Done():
			return nil, fmt.Errorf("change the configuration: %w", context.Cause(ctx))
		case <-n.stop:
			return nil, replica.ErrLost
		}
	}
}

// changeMember asks the library to add or remove one member. It returns when the library has accepted
// the request, which waits for any change in progress.
func (n *node) changeMember(id raft.ServerID, node string, add bool) {
	if add {
		n.raft.AddVoter(id, raft.ServerAddress(node), 0, n.env.Timing.Election)
	} else {
		n.raft.RemoveServer(id, 0, n.env.Timing.Election)
	}
}

// TransferLeader implements [replica.Transferrer].
func (n *node) TransferLeader(to string) error {
	if n.proposals.leads() == nil {
		return n.notLeader()
	}
	for _, s := range n.configuration().Servers {
		if s.Address == raft.ServerAddress(to) && s.Suffrage == raft.Voter {
			n.raft.LeadershipTransferToServer(s.ID, s.Address)
			return nil
		}
	}
	return fmt.Errorf("%s is not a voter and cannot become leader", to)
}
